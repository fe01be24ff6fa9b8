/** Laws of the verdict. Each compares a trace with a changed copy, so none needs an oracle. */
import type { Random } from "../../../src/support/random.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf } from "../handlers/lines.ts";
import { findVerdict } from "../rates/verdict.ts";

export const LAWS = {
  removing: "removing an optional field never fails a certified trace",
  addingKeepsFailure: "adding a true field never ends a failure",
  addingKeepsCertificate: "adding a true field never costs a certificate",
  renaming: "renaming the servers keeps the verdict",
  splitting: "one file for each server never fails a certified trace",
  cutting: "cutting off the end never fails a certified trace",
} as const;

export interface Trial {
  readonly law: keyof typeof LAWS;
  /** Null if the law holds. */
  readonly violation: string | null;
}

const toList = (value: Line | Line[] | undefined): Line[] => [value ?? []].flat();

const omit = (fields: Line | undefined, names: readonly string[]) =>
  fields && Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name)));

const inState =
  (...names: string[]) =>
  (line: Line) => ({ ...line, state: omit(line.state, names) });

const inLine =
  (...names: string[]) =>
  (line: Line) =>
    omit(line, names) as Line;

const inMessages = (name: string) => (line: Line) => {
  const edit = (it: Line) =>
    Array.isArray(it) ? it.map((each) => omit(each, [name])) : omit(it, [name]);
  return { ...line, sent: edit(line.sent), received: edit(line.received) };
};

const listAcks = ({ sent }: Line) => toList(sent).filter(({ success }) => success);

/** Otherwise the manual demands matchIndex. */
function acksWholeRequests(calls: readonly Line[]): boolean {
  return calls.every((call) =>
    listAcks(call).every(({ matchIndex }) => {
      const { lastIncludedIndex, prevLogIndex, entries = [] } = call.received ?? {};
      const end = lastIncludedIndex ?? prevLogIndex + entries.length;
      return call.received && (matchIndex ?? end) === end;
    }),
  );
}

const hasIndexInAcks = (calls: readonly Line[]) =>
  calls.flatMap(listAcks).every((ack) => "matchIndex" in ack);

type Removal = readonly [
  remove: (call: Line) => Line,
  isOptional?: (calls: readonly Line[]) => boolean,
];

/** By field: how to remove it, and whether the manual permits that. */
const OPTIONAL: Readonly<Record<string, Removal>> = {
  currentTerm: [inState("currentTerm")],
  votedFor: [inState("votedFor")],
  role: [inState("role")],
  log: [inState("log")],
  commitIndex: [inState("commitIndex")],
  votesGranted: [inState("votesGranted")],
  stateDigest: [inState("stateDigest")],
  lastApplied: [inState("lastApplied", "stateDigest")],
  lastLogIndex: [inState("lastLogIndex", "lastLogTerm")],
  snapshotTerm: [inState("snapshotTerm")],
  snapshotIndex: [
    inState("snapshotIndex", "snapshotTerm"),
    (all) => !all.some((it) => it.state?.log),
  ],
  progress: [inState("nextIndex", "matchIndex")],
  state: [inLine("state")],
  applied: [inLine("applied")],
  clients: [inLine("asked", "answered")],
  id: [inMessages("id"), (calls) => acksWholeRequests(calls) || hasIndexInAcks(calls)],
  matchIndex: [inMessages("matchIndex"), acksWholeRequests],
};

/** The copies with one field less. An initial state stays whole. */
function listSparser(trace: readonly Line[]): (readonly [field: string, lines: Line[]])[] {
  const [header = {}, ...calls] = trace;
  const whole = JSON.stringify(trace);
  const copies = Object.entries(OPTIONAL)
    .filter(([, [, isOptional]]) => isOptional?.(calls) ?? true)
    .map(
      ([field, [remove]]) =>
        [field, [header, ...calls.map((it) => (it.initial ? it : remove(it)))]] as const,
    );
  return [...copies, ["firstIndex", [omit(header, ["firstIndex"]), ...calls]] as const]
    .map(([field, lines]) => [field, JSON.stringify(lines)] as const)
    .flatMap(([field, text]) => (text === whole ? [] : [[field, JSON.parse(text)] as const]));
}

/** Other names, in another order. Null if numbers are the names, because other fields have them too. */
function rename([header = {}, ...calls]: readonly Line[]): Line[] | null {
  const { servers } = header;
  if (servers.some((name: unknown) => /^\d+$/.test(`${name}`))) return null;
  let text = JSON.stringify([{ ...header, servers: servers.toReversed() }, ...calls]);
  for (const [position, name] of servers.entries())
    text = text.replaceAll(JSON.stringify(name), `"10.0.0.${12 - position}:7000"`);
  return JSON.parse(text);
}

/**
 * @param trace one execution, in the format's own names
 * @param fields how many of its optional fields are removed, each by itself
 * @param untrue a field that the trace logs in another form than the manual demands
 */
export async function* tryLaws(
  trace: readonly Line[],
  random: Random,
  fields: number,
  untrue?: string,
): AsyncGenerator<Trial> {
  const check = (lines: readonly Line[]) => findVerdict([{ lines }]);
  const whole = await check(trace);
  const isCertified = whole.verdict === "PASSED";
  const conclude = (law: Trial["law"], holds: boolean, change: string, other: typeof whole) => {
    const violation = `${change}: ${whole.verdict} ${whole.why} becomes ${other.verdict} ${other.why}`;
    return { law, violation: holds ? null : violation };
  };

  const copies = listSparser(trace);
  for (let left = fields; left > 0 && copies.length > 0; left--) {
    const [[field, lines] = ["", []]] = copies.splice(copies.indexOf(random.pick(copies)), 1);
    const [less, change] = [await check(lines), `without ${field}`];
    if (isCertified) yield conclude("removing", less.verdict !== "FAILED", change, less);
    if (less.verdict === "FAILED")
      yield conclude("addingKeepsFailure", whole.verdict === "FAILED", change, less);
    // A further field may show a real fault.
    if (less.verdict === "PASSED" && whole.verdict !== "FAILED" && field !== untrue)
      yield conclude("addingKeepsCertificate", isCertified, change, less);
  }

  const renamed = rename(trace);
  const other = renamed && (await check(renamed));
  if (other) yield conclude("renaming", other.verdict === whole.verdict, "renamed", other);
  if (!isCertified) return;

  const split = await findVerdict(filesOf(trace));
  yield conclude("splitting", split.verdict !== "FAILED", "split", split);
  const length = random.pick([...trace.keys()].slice(1)) + 1;
  const cut = await check(trace.slice(0, length));
  yield conclude("cutting", cut.verdict !== "FAILED", `the first ${length} lines`, cut);
}
