/** The summary of a checker at the end of an execution. */

import { Len, record, recordShape, tuple } from "../../../src/tla/engine/runtime.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { type Basis, CORE_VARIABLES } from "../../read/basis.ts";
import type { Note, TypedNote } from "../../read/files/note.ts";
import type { Notices } from "../../read/files/notices.ts";
import { invalid, QuietTrace, WHOLE_FILE } from "../../read/files/traces.ts";
import type { Server } from "../safe-raft/cluster.ts";
import type { Message } from "../safe-raft/state.ts";
import type { SafeRun } from "../steps/engine.ts";
import type { CallChecker } from "./checker.ts";

/** Whether the lines of a server have let the check compare a variable. */
function shows(server: Server, name: (typeof CORE_VARIABLES)[number]): boolean {
  // A vote is compared only where its term is known.
  if (name === "votedFor" && server.lastLogged.currentTerm === undefined) return false;
  return name === "log" ? server.hasLoggedLog : server.lastLogged[name] !== undefined;
}

/** What the trace adds to a result. */
export function countsOf(checker: CallChecker) {
  const { events, coverage, rules, cluster } = checker;
  const differences = cluster.notes.all;
  const allowed = cluster.allowed.all;
  return { events, coverage, rules, basis: basisOf(checker), differences, allowed };
}

/** What the verdict rests on: what the trace logs, and for a pass what it does not log. */
export function basisOf(checker: CallChecker): Basis {
  const { cluster, invariants, undecided, coverage, failure } = checker;
  const active = cluster.servers.filter(({ calls }) => calls > 0);
  const { undecidedEntries } = invariants;
  const unlogged = CORE_VARIABLES.filter((name) => !active.every((server) => shows(server, name)));
  return {
    servers: active.map(({ name }) => name),
    highestTerm: Math.max(0, ...active.map(({ term }) => term)),
    leaders: cluster.leaders,
    committed: Len(cluster.spec.state.committed as Value),
    restarts: coverage.Restart,
    // These three fields say what a pass leaves open, so a failure has none of them.
    notCompared: failure === null ? unlogged : [],
    ...(failure === null && undecided.count > 0 && { undecided: undecided.count }),
    ...(failure === null && undecidedEntries > 0 && { undecidedEntries }),
  };
}

/**
 * Ends an execution, and returns the notices of its readers together with the checker's notes.
 *
 * @throws TraceFormatError if the execution shows nothing to compare
 */
export function notesAtEnd(file: string, checker: CallChecker, notices: Notices): Note[] {
  // This may still set `failure`, so it comes before that is read.
  checker.end();
  const { name, cluster, indexing, failure } = checker;
  if (failure === null) requireEvidence(file, checker, notices);
  const { servers, header } = cluster;
  const about = (some: readonly Server[], kind: TypedNote["kind"]) =>
    some.length > 0 && { kind, names: some.map((server) => server.name) };
  const silent = servers.filter(
    (server) => server.calls === 0 && header.voters.includes(server.name),
  );
  // `Cluster` adds the header's servers first, and any other when a line names it.
  const unlisted = servers.slice(header.servers.length);
  const own: readonly (TypedNote | false)[] = [
    indexing.shift > 0 && { kind: "indexesFromZero" },
    indexing.shift < 0 && { kind: "placeholderEntry" },
    failure === null && about(silent, "silentServers"),
    about(unlisted, "unlistedServers"),
  ];
  const ofPreVotes = [...checker.brokenPreVotes.values()].map(({ file, line, rule, text }) => ({
    kind: "brokenPreVote",
    subject: rule,
    place: `${file}:${line}`,
    text: `${rule} of RaftPreVote.tla is broken: ${text}. That is safe, but it can cause needless elections`,
  }));
  return [
    ...notices.notes,
    ...own.flatMap((note) => (note ? { ...note, place: name } : [])),
    ...ofPreVotes,
  ];
}

const NOTHING_TO_COMPARE =
  "nothing in it can be compared: it has no vote, role, log, commit index or message of Raft";

/**
 * Throws if a trace has no calls, or no variable or message of Raft. An execution must not pass
 * because nothing could be compared.
 *
 * @throws TraceFormatError
 */
function requireEvidence(file: string, checker: CallChecker, notices: Notices): void {
  checker.begin();
  const losses = notices.listLosses();
  const lacks = (problem: string, remedy: string) =>
    invalid(
      { file, line: WHOLE_FILE },
      "",
      problem,
      [...[...notices].slice(0, 1), remedy].join(". "),
    );
  if (checker.calls === 0 && losses.length === 0)
    throw new QuietTrace(file, WHOLE_FILE, "it has no calls", "Log at least one call");
  if (checker.calls === 0) lacks("it has no calls", "Log at least one call");
  // A term alone is too little if the rest was logged under names that the check does not know.
  const names = CORE_VARIABLES.filter((name) => name !== "currentTerm" || notices.size === 0);
  const showsState = checker.cluster.servers.some((server) =>
    names.some((name) => shows(server, name)),
  );
  if (showsState || checker.messages > 0) return;
  if (losses.length === 0 && notices.list("claimsNothing").length > 0)
    throw new QuietTrace(
      file,
      WHOLE_FILE,
      NOTHING_TO_COMPARE,
      "Check a run in which servers elect a leader",
    );
  lacks(NOTHING_TO_COMPARE, "Use the names of docs/reference/trace-fields.md");
}

const HEADER = recordShape(["dialect", "start"]);

/** The steps that were taken, and the one that was not enabled, for TraceSafeRaft.tla. */
export function runOf({ name, cluster: { spec, servers }, failure }: CallChecker): SafeRun {
  const taken = spec.behavior.filter((each) => "action" in each);
  const notEnabled =
    failure?.fault.kind === "notEnabled"
      ? [{ ...failure.fault.step, waived: failure.fault.waived ?? [], sent: null }]
      : [];
  const all = [...taken, ...notEnabled];
  // A step names its message by the number of the step that sent it. TLC drops it after its last
  // use.
  const sentAt = new Map<Message | null, number>(
    all.map(({ sent }, position) => [sent, position + 1]),
  );
  const lastUse = new Map(all.map(({ message }, position) => [message, position]));
  // Null stands for no message. Without it, such a step gets 0 and false below.
  sentAt.delete(null);
  lastUse.delete(null);
  return {
    name,
    servers: servers.length,
    header: record(HEADER, [spec.dialect, spec.start]),
    allowed: taken.length,
    waived: [...new Set(all.flatMap(({ waived = [] }) => waived))],
    // In the order of STEP_FIELDS.
    steps: all.map(({ action, server, args, message, sent, waived = [] }, position) => [
      action,
      server,
      tuple(args),
      sentAt.get(message) ?? 0,
      lastUse.get(message) === position,
      lastUse.has(sent),
      tuple(waived),
    ]),
  };
}
