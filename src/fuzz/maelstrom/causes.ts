/** Groups the failures of runs of nodes by their cause. A broken rule does not end such a run. */
import { faultInAllowed } from "../../../trace-check/index.ts";
import {
  foldConsequences,
  type Group,
  Groups,
  maskValues,
  type Sighting,
} from "../engine/groups.ts";
import {
  type CauseKind,
  type CauseRow,
  compareRows,
  isHarm,
  rankRule,
  summarize,
} from "../engine/table.ts";
import { type CheckedRun, isBadInput } from "./campaign.ts";
import { checkMessages } from "./checkers.ts";
import type { InterfaceCause } from "./nodes.ts";

/** The service above the Raft sees what is applied wrongly. */
const SEEN_BY_SERVICE: readonly InterfaceCause[] = ["startedIndex", "applied", "restored"];

/** One failure of a run. */
export interface NodeFailure extends Sighting {
  readonly kind: CauseKind;
  readonly summary: string;
  /** For a broken rule, its `messages` have that rule. */
  readonly run: CheckedRun;
}

/** A row, before it has a schedule. */
export interface NodeCause {
  readonly row: Omit<CauseRow, "schedule" | "replay">;
  readonly example: NodeFailure;
  /** The harm that the row names. It may be of another run. */
  readonly harm: NodeFailure | undefined;
}

/** All failures of a run. Its trace is checked again with each rule waived that it breaks. */
export async function listRunFailures(
  run: CheckedRun,
  allow: readonly string[],
): Promise<NodeFailure[]> {
  if (isBadInput(run)) return [];
  const failures: NodeFailure[] = [];
  const broken: string[] = [];
  const describe = (kind: CauseKind, property: string, summary: string): NodeFailure => {
    return {
      kind,
      key: property,
      property,
      summary,
      after: [...broken],
      length: run.schedule.length,
      run,
    };
  };

  for (let { messages } = run; messages.rule !== null && !broken.includes(messages.rule);) {
    const { rule, explanation, did = explanation } = messages;
    const own = broken.length === 0 ? run : { ...run, messages, ruleBrokenAt: null };
    failures.push({ ...describe(isHarm(rule) ? "harm" : "rule", rule, did), run: own });

    if (!isHarm(rule)) broken.push(rule);
    if (faultInAllowed([rule]) !== null) break;
    messages = await checkMessages(run.traceFile, run.reading, [...allow, ...broken]);
  }

  const { answers, progress, nodeFault } = run;
  if (answers.verdict === "violated")
    failures.push(describe("harm", "Linearizable", answers.explanation));
  if (progress.verdict === "violated")
    failures.push(describe("stall", "Progress", progress.explanation));
  if (nodeFault === null) return failures;

  const kind = classifyFault(nodeFault);
  const error = nodeFault.kind === "NeverExits" ? findErrorLine(nodeFault.stderr) : undefined;
  const summary = error === undefined ? nodeFault.message : `${nodeFault.message}: ${error}`;
  const key = `${nodeFault.kind} ${maskValues(summary)}`;
  // A crash or a race needs a correction of its own, whatever came before it.
  const after = kind === "harm" ? broken : [];
  return [...failures, { ...describe(kind, nodeFault.kind, summary), key, after }];
}

function classifyFault({ kind, cause }: NonNullable<CheckedRun["nodeFault"]>): CauseKind {
  if (kind === "NeverExits" || kind === "KeepsProtocol") return "crash";
  if (kind === "NeverFloods") return "stall";
  return cause !== undefined && SEEN_BY_SERVICE.includes(cause) ? "harm" : "rule";
}

/** The line of a node's last output that names its exception. */
function findErrorLine(stderr: string): string | undefined {
  return stderr
    .split("\n")
    .findLast((line) => /^(?!\s).*(panic\w*[: ]|error:|exception\b)/i.test(line));
}

/** The rows for the failures of so many runs, in the order of the table. */
export function groupFailures(
  failures: readonly NodeFailure[],
  runs: number,
): readonly NodeCause[] {
  const groups = new Groups<NodeFailure>();
  for (const failure of failures) groups.add(failure);
  const rows = foldConsequences(
    groups.all,
    ({ kind }, { count }) => kind === "harm" || count < runs,
  );

  // Harm with a row of its own occurs without any broken rule, so no rule is blamed for it.
  const harms = failures
    .filter(({ kind, key }) => kind === "harm" && !rows.some(({ example }) => example.key === key))
    .sort((one, other) => one.after.length - other.after.length);
  const listed = rows
    .filter(({ example }) => example.after.length === 0)
    .map(({ example }) => example.property);
  return rows
    .map((row) => describeGroup(row, harms, listed))
    .sort((a, b) => compareRows(a.row, b.row));
}

function describeGroup(
  { example, count, consequences }: Group<NodeFailure>,
  harms: readonly NodeFailure[],
  listed: readonly string[],
): NodeCause {
  const { kind, property, summary } = example;
  const seen = harms.find(({ after }) => after.includes(property));
  const harm = seen?.property ?? null;
  const alsoBroken = (seen ?? example).after.filter((rule) => rule !== property);
  const later = new Set(consequences.map((each) => each.property));

  const row = {
    kind: kind === "rule" ? rankRule({ harm, alsoBroken }, listed) : kind,
    property,
    count,
    summary: summarize(summary),
    harm,
    alsoBroken,
    followedBy: [...later].filter((each) => each !== harm),
  };
  return { row, example, harm: seen };
}
