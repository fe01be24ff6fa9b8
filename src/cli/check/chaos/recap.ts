/** What the failing server of a chaos test did up to the red line. */
import {
  type CheckResult,
  isAboutTest,
  isFoundByPlan,
  type Recap,
} from "../../../../trace-check/index.ts";
import { DeedReader } from "./deeds.ts";
import { hasSteps, readRun, readTime } from "./files.ts";
import { Rows } from "./rows.ts";

type Failure = CheckResult["divergences"][number];

/** Each of these replaces the cuts before it, so it concerns all servers. */
const OF_NETWORK = /^(cut|heal|let|release|end) /;

/**
 * Undefined for a trace of another test, and for a mistake of the test itself.
 *
 * @param mapping the entries of `--mapping` and `--read`
 * @param count the most rows
 */
export function readRecap(
  failure: Failure,
  mapping: readonly string[],
  count: number,
): Recap | undefined {
  const { file, line: red, subject } = failure;
  if (isAboutTest(failure) || !hasSteps(file)) return undefined;
  const server = subject === undefined ? failure.server : findLastServer(failure);
  const evidence = listEvidence(failure);

  const rows = new Rows();
  let reader: DeedReader | undefined;
  let redTime: number | undefined;
  for (const { line, logged, faults } of readRun(file, Math.max(red, ...evidence.keys()))) {
    if (reader === undefined) {
      reader = new DeedReader(logged, mapping);
      continue;
    }
    const place = { line, time: readTime(logged) };
    const [deeds, shown] = [reader.read(logged, server), evidence.get(line)];
    const own = faults.filter((fault) => line <= red && concerns(fault, server));
    for (const fault of own) rows.addFault(fault, place);
    if (line === red) {
      redTime = place.time;
      rows.separate();
    }
    // A restart ends what folds, so it is always a deed.
    if (shown !== undefined && deeds[0]?.kind !== "restart")
      rows.addEvidence(
        shown.startsWith(`${server} `) ? shown.slice(server.length + 1) : shown,
        place,
      );
    else if (line <= red) for (const deed of deeds) rows.add(deed, place);
  }
  return { server, isGuessed: subject !== undefined, time: redTime, rows: rows.choose(count) };
}

/** By their lines. For a stall or an error, the check has only the server's last messages. */
function listEvidence(failure: Failure): ReadonlyMap<number, string> {
  const lines = isFoundByPlan(failure) ? [] : failure.before;
  return new Map(lines.map(({ line, text }) => [line, text]));
}

/** The plan's own lines do not count. */
function findLastServer({ file, line, server }: Failure): string {
  return readRun(file, line)
    .filter(({ logged }) => logged.server !== undefined && logged.chaos === undefined)
    .reduce((_, { logged }) => String(logged.server), server);
}

function concerns(fault: string, server: string): boolean {
  return OF_NETWORK.test(fault) || ` ${fault.replaceAll(">", " ")} `.includes(` ${server} `);
}
