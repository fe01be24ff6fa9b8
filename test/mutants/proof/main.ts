/** `npm run test:code-proof`: measures what the proof of the code says of changed cores. */
import { parseArgs } from "node:util";
import { tuneV8 } from "../../../src/cli/tune-v8.ts";
import { DEFAULT_CODE_ATTEMPTS } from "../../../src/prove/code-proof/prove-code.ts";
import { DEFECTS } from "../defects/index.ts";
import { observe } from "../observe.ts";
import { nameOf, parseMutationArguments } from "../random/arguments.ts";
import { Workshop } from "../workshop.ts";
import { type Change, CORE, startProver, type Verdict } from "./prover.ts";
import { REWRITES } from "./rewrites.ts";

const USAGE = `Usage: npm run test:code-proof -- [rewrites] [defects] [random] [--count N] [--seed N] [--skip N]
test/mutants/README.md explains it.
`;

/** How many events of a core that stays proved go through the trace check. */
const EVENTS = 30_000;

/** Advice about unsupported code says what to write, or names the contract that is missing. */
const ADVICE = /: (use|give|make|move|remove|count|compare|write) |without an @invariant/;

interface Outcome extends Verdict {
  /** What is wrong with this verdict. */
  readonly fault?: string | undefined;
}

const PARTS = { rewrites, defects, random };

const { parts, drawn } = argumentsOrExit();
tuneV8();
process.stdout.write("proving the unchanged core\n");
const prover = await startProver();
const summary: string[] = [];
try {
  for (const part of parts) await PARTS[part]();
} finally {
  await prover.close();
}
process.stdout.write(`\n${summary.join("\n")}\n`);

/** Each stays proved, with the attempts of the command, or is unsupported and gets advice. */
function rewrites(): Promise<void> {
  return measure("harmless rewrites", REWRITES, async (change) => {
    const verdict = await prover.prove(change, { attempts: DEFAULT_CODE_ATTEMPTS });
    if (verdict.kind === "unsupported" && ADVICE.test(verdict.why)) return verdict;
    if (verdict.kind === "proved" && verdict.why === "") return verdict;
    return { ...verdict, fault: "it is neither proved nor reported as unsupported, with advice" };
  });
}

/** None stays proved. */
function defects(): Promise<void> {
  const inCore = DEFECTS.filter(
    ({ kind, planted }) => kind === "safety" && planted.some(({ file }) => file.startsWith(CORE)),
  );
  return measure("safety defects", inCore, async (change) => {
    const verdict = await prover.prove(change);
    return verdict.kind === "proved" ? { ...verdict, fault: "a defect is proved" } : verdict;
  });
}

/** Each that stays proved passes the trace check. */
async function random(): Promise<void> {
  const workshop = new Workshop();
  const changes = drawn.map((each) => ({ name: nameOf(each), planted: each.planted }));
  try {
    await measure("random changes", changes, async (change) => {
      const verdict = await prover.prove(change);
      if (verdict.kind !== "proved") return verdict;
      const defect = { ...change, name: "Random" };
      const look = await observe(workshop, { defect, observer: "trace check", events: EVENTS });
      const fault = look.seen && `the trace check finds ${look.seen.step} ${look.seen.finding}`;
      const why = `${look.events} events in ${look.runs} runs ${verdict.why}`.trim();
      return { kind: "proved", why, fault: fault ?? undefined };
    });
  } finally {
    workshop.remove();
  }
}

async function measure(
  what: string,
  changes: readonly Change[],
  check: (change: Change) => Promise<Outcome>,
): Promise<void> {
  const counts = { proved: 0, lost: 0, unsupported: 0, faults: 0 };
  for (const change of changes) {
    const { kind, why, fault } = await check(change);
    counts[kind]++;
    process.stdout.write(`${kind.padEnd(7)}  ${change.name}  ${why}\n`);
    if (fault === undefined) continue;
    process.stdout.write(`FAULT    ${fault}\n`);
    counts.faults++;
    process.exitCode = 1;
  }
  const { proved, lost, unsupported, faults } = counts;
  summary.push(
    `${changes.length} ${what}: ${proved} proved, ${lost} lost, ${unsupported} unsupported; ${faults} faults`,
  );
}

function argumentsOrExit() {
  try {
    const text = { type: "string" } as const;
    const { values, positionals } = parseArgs({
      options: { count: text, seed: text, skip: text, help: { type: "boolean" } },
      allowPositionals: true,
    });
    const { count = "200", seed = "1", skip = "0", help } = values;
    if (help) {
      process.stdout.write(USAGE);
      process.exit(0);
    }
    const unknown = positionals.find((name) => !Object.hasOwn(PARTS, name));
    if (unknown !== undefined) throw new Error(`There is no part ${unknown}.`);
    const names = positionals.length > 0 ? positionals : Object.keys(PARTS);
    const flags = ["--in", CORE, "--count", count, "--seed", seed, "--skip", skip];
    return { parts: names as (keyof typeof PARTS)[], drawn: parseMutationArguments(flags).drawn };
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${USAGE}`);
    process.exit(2);
  }
}
