/** What against-tlc.costly.test.ts and its long cases share. */
import { expect } from "vitest";
import { discharge } from "../../../src/prove/prover/discharge.ts";
import { Syntax } from "../../../src/prove/prover/syntax.ts";
import { FALSE } from "../../../src/prove/prover/terms.ts";
import { Translator } from "../../../src/prove/prover/translator.ts";
import { type Data, FAMILIES, type Fields, NUMBERS, SERVERS, show } from "./interpretation.ts";
import { type Sample, Sampler } from "./samples.ts";
import { outputOfTlc, treeOf, Z3 } from "./tools.ts";

export const Command = new Set(["c1"]);

export async function compare(
  name: string,
  choices: readonly Fields[],
  { forgotten, takesEveryBranch = true }: { forgotten?: string; takesEveryBranch?: boolean } = {},
): Promise<void> {
  const translator = new Translator(new Syntax(await treeOf(name), forgotten));
  const samplers = choices.map(
    (constants, k) => new Sampler(translator, constants, k + 1, choices),
  );
  for (const sampler of samplers) for (let walk = 0; walk < 4; walk++) sampler.walk(100, true);
  if (takesEveryBranch) await coverBranches(samplers);
  for (const [k, sampler] of samplers.entries()) {
    const { samples } = sampler;
    const ours = new Set(
      samples.flatMap(({ successors, verdicts }, id) =>
        [...successors, ...Object.entries(verdicts)].map((each) => show([id, each])),
      ),
    );
    const theirs = await askTlc(translator, choices[k] ?? {}, samples);
    expect(
      [...ours].find((each) => !theirs.has(each)),
      "a result that TLC lacks",
    ).toBeUndefined();
    expect(
      [...theirs].find((each) => !ours.has(each)),
      "a result of TLC alone",
    ).toBeUndefined();
    const refuted = (isReachable: boolean) =>
      samples
        .filter((sample) => sample.isReachable === isReachable)
        .flatMap(({ verdicts }) => Object.keys(verdicts).filter((claim) => !verdicts[claim]));
    expect(refuted(true)).toEqual([]);
    expect(new Set(refuted(false)).size).toBeGreaterThan(5);
  }
}

/** Walks until the samples take every branch, except those whose guard z3 shows to be false. */
async function coverBranches(samplers: readonly Sampler[]): Promise<void> {
  const branches = samplers[0]?.branches ?? [];
  const isTaken = (k: number) => samplers.some((each) => each.branches[k]?.isTaken);
  const impossible = branches.map(({ action, arms, guard }, k) => ({
    lemma: "FALSE",
    action,
    arms,
    given: [guard],
    goals: isTaken(k) ? [] : [FALSE],
  }));
  const outcomes = await discharge(impossible.values(), { ...Z3, attempts: 1 });
  const missed = () => outcomes.filter(({ provedBy }, k) => provedBy === null && !isTaken(k));
  for (let walk = 0; walk < 300 && missed().length > 0; walk++) {
    samplers[walk % samplers.length]?.walk(150, false);
  }
  expect(missed()).toEqual([]);
}

async function askTlc(
  { syntax, state, ghosts }: Translator,
  given: Fields,
  samples: readonly Sample[],
) {
  const constants = Object.entries({
    ...given,
    Server: new Set(SERVERS),
    Terms: new Set(NUMBERS),
    Indexes: new Set(NUMBERS),
    ...(syntax.byName.has("MiddleSets") && { MiddleSets: new Set(FAMILIES) }),
    ...(syntax.byName.has("Requests") && { Requests: new Set(NUMBERS) }),
  });
  const next = [...state.keys()]
    .filter((name) => !ghosts.has(name))
    .map((name) => `${name} |-> ${name}'`);
  const cases = samples.map((sample, id) => {
    const claims = Object.keys(sample.verdicts).map((name) => `Say(<<"${name}", ${name}>>)`);
    const values = Object.entries(sample.state).map(
      ([name, data]) => `${name} = ${ghosts.has(name) && claims.length === 0 ? 0 : show(data)}`,
    );
    return `  \\/ /\\ ${[`sampleId = ${id}`, ...values, ...claims].join("\n     /\\ ")}`;
  });
  const parametersOf = (name: string) => (syntax.byName.get(name)?.parameters.length ? "(s)" : "");
  const output = await outputOfTlc(
    `EXTENDS ${syntax.tree.rootModule}, TLC
CONSTANT c1
VARIABLE sampleId
FromZero(values) == [k \\in 0 .. Len(values) - 1 |-> values[k + 1]]
Say(what) == PrintT(ToString(<<sampleId, what>>))
${constants.map(([name, data]) => `Given${name}${parametersOf(name)} == ${show(data)}`).join("\n")}
Samples ==\n${cases.join("\n")}
SaySuccessors == ProofNext /\\ Say([${next}]) /\\ FALSE`,
    [
      'INIT Samples NEXT SaySuccessors CONSTANTS c1 = c1 Nil = "Nil"',
      "Dialect" in given ? "" : "NoOp = NoOp",
      ...constants.map(([name]) => `${name} <- Given${name}`),
      ...[...syntax.byName.keys()].flatMap(
        (name) => /^(.*(?<!By))Instead$/.exec(name)?.reverse().join(" <- ") ?? [],
      ),
    ].join("\n"),
  );
  return new Set(
    [...new Set(output.match(/^"<<.*/gm))].map((line) => show(parse(JSON.parse(line)))),
  );
}

const JSON_OF: Readonly<Record<string, string>> = {
  "{": '{"$set":[',
  "}": "]}",
  "[": "{",
  "]": "}",
  "<<": "[",
  ">>": "]",
  TRUE: "true",
  FALSE: "false",
  c1: '"c1"',
  NoOp: '"NoOp"',
};

function parse(text: string): Data {
  const json = text.replace(/"\w*"|(\w+) \|->|\w+|<<|>>|[{}[\]]/g, (token, field) =>
    field === undefined ? (JSON_OF[token] ?? token) : `"${field}":`,
  );
  return JSON.parse(json, (_, value) => (value.$set === undefined ? value : new Set(value.$set)));
}
