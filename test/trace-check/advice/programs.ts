/** Draws a program with a test suite: its design, its way of logging, a known fault, and the next bug. */
import { Random, scatter } from "../../../src/support/random.ts";
import type { Line } from "../damage/correct-runs.ts";
import { reconcile } from "../rates/draw.ts";
import { logCalls } from "../rates/logging.ts";
import { writeFiles } from "../rates/names.ts";
import { simulate } from "../rates/raft/simulation.ts";
import {
  BUGS,
  type Bug,
  DESIGNS,
  FORMATS,
  type Format,
  NAMES,
  STYLES,
  type Switch,
  type Switches,
  WORKLOADS,
} from "../rates/switches.ts";

/** One test's trace. Its header does not say what only the program's author knows. */
export interface Recording {
  readonly lines: readonly Line[];
  readonly trueSettings: readonly string[];
  readonly trueHeader: Line;
}

export interface Program {
  readonly name: string;
  readonly knownFault: Bug | undefined;
  readonly nextBug: Bug;
  record(schedule: number, bug: Bug | undefined, calls: number): Recording;
}

export function drawProgram(seed: number): Program {
  const random = new Random(seed);
  const bugs = Object.keys(BUGS) as Bug[];
  const nextBug = random.pick(bugs);
  const others = bugs.filter((it) => it !== nextBug);
  const knownFault = random.happens(600) ? random.pick(others) : undefined;
  const format = random.pickWeighted(Object.keys(FORMATS) as Format[], (it) => FORMATS[it]);

  const on: Switches = {};
  for (const [name, share] of Object.entries({ ...WORKLOADS, ...DESIGNS, ...STYLES }))
    on[name as Switch] = random.happens(share);
  if (random.happens(400)) on[random.pick(NAMES)] = true;
  Object.assign(on, knownFault && BUGS[knownFault], BUGS[nextBug], { fileEach: false });
  reconcile(on, format);
  const digest = on.digests ? random.pick(["checksum", "crc", "hash"]) : undefined;

  const record = (schedule: number, bug: Bug | undefined, calls: number): Recording => {
    const run = simulate(scatter(seed, schedule), on, bug, { isRare: false });
    const logged = logCalls(run.calls.slice(0, calls), format, on);
    const text = JSON.stringify(writeFiles(run, logged, format, on)[0]?.lines);
    const [{ read = [], commitQuorum, ...header }, ...lines] = JSON.parse(
      text.replaceAll('"stateDigest"', `"${digest}"`),
    );
    const ofDigest = `${format === "wire" ? "applied" : "state"}.stateDigest=${digest}`;
    return {
      lines: [header, ...lines],
      trueSettings: [...read, ...listImplied(read), ...(digest === undefined ? [] : [ofDigest])],
      trueHeader: { commitQuorum, firstIndex: on.zeroBased ? 0 : 1 },
    };
  };
  const name = `program ${seed}: ${format}, ${knownFault ?? "no fault"}, then ${nextBug}`;
  return { name, knownFault, nextBug, record };
}

/** A command that is null makes its entry empty. */
function listImplied(settings: readonly string[]): readonly string[] {
  const commands = settings.filter((it) => it.startsWith("entry.command="));
  return commands.map((it) => it.replace("command=", "empty=!"));
}
