/** The steps that make a server's log what a line shows. */
import { setOf } from "../../src/engine/runtime.ts";
import { withCommas } from "../../src/trace/counted.ts";
import { FormFault } from "../../src/trace/error.ts";
import {
  type Call,
  type LoggedEntry,
  type LoggedLog,
  type LoggedState,
  MAX_UNSHOWN_ENTRIES,
} from "../handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import { entryJson } from "./commands.ts";
import { commitUpTo } from "./commits.ts";
import { mismatch } from "./faults.ts";
import { indexOf, type Message, voterSets } from "./state.ts";
import { stepDown } from "./terms.ts";

const NONE: readonly LoggedEntry[] = [];

/** The last index of the log that a line shows; undefined if it shows none. */
export function shownEnd({
  log,
  lastLogIndex,
  snapshotIndex = 0,
}: LoggedState): number | undefined {
  const end = log === undefined ? lastLogIndex : log.from + log.entries.length - 1;
  return end === undefined ? undefined : Math.max(end, snapshotIndex);
}

/**
 * Installs, drops and takes entries until the log is as the line shows it.
 *
 * @param request what the line received, in the spec
 * @returns the entries at its end that no message brought
 * @throws LineFails
 */
export function followLog(
  cluster: Cluster,
  s: Server,
  call: Call,
  request: Message | null,
): readonly LoggedEntry[] {
  const { log, lastLogTerm, snapshotIndex = 0, commitIndex = 0 } = call.state;
  const end = shownEnd(call.state);
  const editor = new LogEditor(cluster, s, call);
  let own = NONE;
  if (log !== undefined) {
    if (s.commits.length > 0)
      editor.install((snapshot) => isShownInstalled(s, call, snapshot, request));
    // The call may have compacted entries that it received.
    if (request?.type === "Entries") editor.takeUpTo(Math.min(snapshotIndex, request.last));
    own = editor.write(log);
  } else {
    const used = Math.max(snapshotIndex, commitIndex, acceptedBy(s, call, request));
    const isOldLog =
      end !== undefined && end <= s.lastIndex && (lastLogTerm ?? s.termAt(end)) === s.termAt(end);
    // Without the last term, a log of the old length may be the leader's.
    const reach = end === undefined ? used : isOldLog ? Math.min(used, end) : end;
    editor.install(({ index }) => index <= reach);
    editor.takeUpTo(reach);
    own = unshownEntries(s, call, end);
  }
  if (end !== undefined) editor.drop(end);
  const { heard, agreed } = s;
  if (editor.hasTaken) heard.requests = heard.requests.filter(({ last }) => last > agreed);
  return own;
}

/** Whether a line that shows a log has the snapshot in the place of the old entries. */
function isShownInstalled(
  s: Server,
  { state }: Call,
  snapshot: Message,
  request: Message | null,
): boolean {
  const { from, entries } = state.log as LoggedLog;
  const { index } = snapshot;
  if (from <= s.confirmed + 1 && entries[index - from]?.term === snapshot.indexTerm) return true;
  if (state.snapshotIndex !== undefined) return index <= state.snapshotIndex;
  return from === index + 1 && (index > s.lastIndex || snapshot === request);
}

/** Up to which index the replies of a line say that the server has the leader's log. */
function acceptedBy(s: Server, { sent }: Call, request: Message | null): number {
  const offered = request?.type === "Entries" || request?.type === "Commit" ? request.last : 0;
  const replies = sent.filter(({ type }) => type === "AppendEntriesResponse");
  if (replies.length === 0) return s.showsLog ? 0 : offered;
  return replies.reduce(
    (most, { success, matchIndex }) =>
      success === false ? most : Math.max(most, matchIndex ?? offered),
    0,
  );
}

/** What a leader has appended, by the end of its log or else by what it sends. */
function unshownEntries(
  s: Server,
  { sent }: Call,
  end: number | undefined,
): readonly LoggedEntry[] {
  const requests = sent.filter(
    ({ type, term }) => type === "AppendEntriesRequest" && term === s.term,
  );
  const last =
    end ??
    requests.reduce(
      (most, { prevLogIndex = 0, entries = NONE }) => Math.max(most, prevLogIndex + entries.length),
      0,
    );
  if (last <= s.lastIndex) return NONE;
  if (last - s.lastIndex > MAX_UNSHOWN_ENTRIES) {
    const problem = `the log grows by more than ${withCommas(MAX_UNSHOWN_ENTRIES)} entries in one call`;
    throw new FormFault("state.lastLogIndex", problem, "Check the index, or log an initial state");
  }
  return Array.from({ length: last - s.lastIndex }, (_, place) => {
    const shown = requests.map(
      ({ prevLogIndex = 0, entries }) => entries?.[s.lastIndex + place - prevLogIndex],
    );
    return { configuration: shown.find((entry) => entry !== undefined)?.configuration };
  });
}

class LogEditor {
  hasTaken = false;
  readonly #cluster: Cluster;
  readonly #s: Server;
  readonly #call: Call;

  constructor(cluster: Cluster, s: Server, call: Call) {
    this.#cluster = cluster;
    this.#s = s;
    this.#call = call;
  }

  /** Installs the highest of the received snapshots that the line shows. */
  install(isShown: (snapshot: Message) => boolean): void {
    const s = this.#s;
    const [snapshot] = s.commits
      .filter((each) => each.count > 0 && s.termAt(each.index) !== each.indexTerm && isShown(each))
      .sort((a, b) => b.index - a.index);
    if (snapshot === undefined) return;
    this.#follow();
    this.#cluster.spec.use("InstallSnapshot", s.id, snapshot);
    s.snapshotInstalled = snapshot.index;
  }

  /** Takes received entries that the line does not show one by one. */
  takeUpTo(end: number): void {
    const s = this.#s;
    for (let index = s.confirmed + 1; index <= end; index++) {
      const request = this.#carrierOf(index);
      if (request === undefined) return;
      if (s.termAt(index) === request.termAt(index))
        this.#cluster.spec.use("Agree", s.id, request, index);
      else this.#take(index, request);
    }
  }

  write({ from, entries }: LoggedLog): readonly LoggedEntry[] {
    const s = this.#s;
    const { commands, spec } = this.#cluster;
    if (from === 0) {
      const actual = entryJson(entries[0] ?? {});
      mismatch({ name: "log", part: "the placeholder", expected: "of term 0", actual });
    }
    if (from > s.lastIndex + 1) {
      // A leader that is the only voter can append, commit and compact in one call.
      if (
        s.role !== "Follower" &&
        this.#call.state.role === "Leader" &&
        from - 1 === this.#call.state.snapshotIndex
      )
        return [...unshownEntries(s, this.#call, from - 1), ...entries];
      spec.take("ClaimCommit", s.id, this.#call.state.snapshotIndex ?? 0);
      mismatch({
        name: "log",
        part: "the index after its old entries",
        expected: s.lastIndex + 1,
        actual: from,
      });
    }
    for (let place = 0, index = from; place < entries.length; place++, index++) {
      const entry = entries[place] as LoggedEntry;
      if (index <= s.lastIndex && commands.shows(s.entryAt(index), entry, true)) continue;
      if (index <= s.lastIndex && s.termAt(index) === entry.term)
        requireEntry(this.#cluster, s, index, entry);
      const request = this.#carrierOf(index);
      if (request === undefined) {
        this.drop(index - 1);
        return entries.slice(place);
      }
      this.#take(index, request);
      requireEntry(this.#cluster, s, index, entry);
    }
    return NONE;
  }

  drop(kept: number): void {
    if (kept >= this.#s.lastIndex) return;
    this.#follow();
    this.#cluster.spec.take("Drop", this.#s.id, kept);
  }

  #carrierOf(index: number): Message | undefined {
    return this.#s.heard.requests.findLast((each) => each.index < index && index <= each.last);
  }

  #take(index: number, request: Message): void {
    this.drop(index - 1);
    this.#follow();
    this.#cluster.spec.use("Take", this.#s.id, request);
    this.hasTaken = true;
  }

  /** A server whose log others change has stepped down, unless the line says that it leads. */
  #follow(): void {
    const s = this.#s;
    if (s.role === "Candidate" || this.#call.state.role !== "Leader") stepDown(this.#cluster, s);
  }
}

function requireEntry({ commands }: Cluster, s: Server, index: number, entry: LoggedEntry): void {
  if (commands.shows(s.entryAt(index), entry, true)) return;
  const expected = entryJson(commands.logged(s.entryAt(index)));
  mismatch({ name: "log", part: `entry ${index}`, expected, actual: entryJson(entry) });
}

/** Appends an entry of the server's own. @throws LineFails */
export function propose(cluster: Cluster, s: Server, entry: LoggedEntry, { state }: Call): void {
  const { spec, commands } = cluster;
  const idsOf = (names: readonly string[]) => setOf(names.map((name) => cluster.server(name).id));
  const next =
    entry.configuration && [entry.configuration.voters, entry.configuration.newVoters].map(idsOf);
  const now = cluster.configurationOf(s);
  if (next?.some((voters, place) => `${voters.list()}` !== `${voterSets(now)[place]}`)) {
    commitUpTo(cluster, s, Math.max(state.commitIndex ?? s.lastIndex, indexOf(now)));
    spec.take("ChangeConfiguration", s.id, commands.add(entry), ...next);
  } else spec.take("Propose", s.id, commands.add(entry));
  requireEntry(cluster, s, s.lastIndex, entry);
}
