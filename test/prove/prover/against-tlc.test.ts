/** The translation is trusted, so TLC must agree with it: on all successors, and on every lemma. */
import { expect, test } from "vitest";
import { discharge } from "../../../src/prove/prover/discharge.ts";
import { Syntax } from "../../../src/prove/prover/syntax.ts";
import { FALSE } from "../../../src/prove/prover/terms.ts";
import { Translator } from "../../../src/prove/prover/translator.ts";
import { nightly } from "../../nightly.ts";
import {
  type Data,
  FAMILIES,
  type Fields,
  NUMBERS,
  SERVERS,
  SUBSETS,
  show,
} from "./interpretation.ts";
import { type Sample, Sampler } from "./samples.ts";
import { outputOfTlc, treeOf, Z3 } from "./tools.ts";

const Command = new Set(["c1"]);
const NOBODY = new Set<Data>();
const Configurations = new Set(
  SUBSETS.slice(1).flatMap((voters) =>
    SUBSETS.map((newVoters) => ({ voters, newVoters, learners: NOBODY })),
  ),
);
const CHANGING = {
  Configurations,
  Command: new Set([...Command, ...Configurations]),
  InitialVoters: new Set(["a", "b"]),
  MembersChange: true,
  GoesByApplied: false,
};

test("TLC agrees with the translation on every branch of Raft", async () => {
  await compare("Raft", [{ Command }]);
});

nightly(
  "TLC agrees with the translation on every branch of RaftComplete",
  { timeout: 1_800_000 },
  async () => {
    const fixed = { ...CHANGING, MembersChange: false, InitialVoters: new Set(SERVERS) };
    await compare("RaftComplete", [CHANGING, { ...CHANGING, GoesByApplied: true }, fixed]);
  },
);

nightly(
  "TLC agrees with the translation on every branch of SafeRaft",
  { timeout: 1_800_000 },
  async () => {
    const each = (data: Data) => Object.fromEntries(SERVERS.map((s) => [s, data]));
    const voters = new Set(["a", "b"]);
    const configuration = { index: 0, voters, newVoters: NOBODY, middleSets: NOBODY };
    const entries = (...terms: number[]) =>
      terms.map((term) => ({ term, command: "c1", configuration }));
    const Start = {
      currentTerm: each(3),
      votedFor: { a: "a", b: "a", c: "Nil" },
      log: { a: entries(1, 2), b: entries(1, 1), c: [] },
      commitIndex: { a: 1, b: 0, c: 0 },
      committed: entries(1),
      firstTerm: 3,
      leader: "Nil",
    };
    const dialect = { voters, witnesses: new Set(["c"]), electionQuorum: 0, commitQuorum: 0 };
    await compare(
      "SafeRaft",
      [false, true].map((goesByApplied) => ({
        Command,
        Start,
        Dialect: { ...dialect, goesByApplied },
      })),
    );
  },
);

nightly.each(["VoteIsFree", "PreviousTermMatches", "MayApply"])(
  "TLC disagrees with a translation that lacks %s",
  async (rule) => {
    await expect(compare("Raft", [{ Command }], rule)).rejects.toThrow(/^a result .*TLC/);
  },
);

async function compare(
  name: string,
  choices: readonly Fields[],
  forgotten?: string,
): Promise<void> {
  const translator = new Translator(new Syntax(await treeOf(name), forgotten));
  const samplers = choices.map(
    (constants, k) => new Sampler(translator, constants, k + 1, choices),
  );
  await coverBranches(samplers);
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
  for (const sampler of samplers) for (let walk = 0; walk < 4; walk++) sampler.walk(100, true);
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
