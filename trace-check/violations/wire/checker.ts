/**
 * Checks a Raft from its messages alone, by the rules of spec/checker/Wire.tla.
 *
 * Threads may put any delay between a decision and its `sent`, and between a `received` and its
 * handler. So the checker orders two decisions only by their terms, or by the lines of one server.
 * It never orders lines of different servers. The layout of the files says only whether the lines
 * of a sender may be cut: see `both-ends.ts`.
 *
 * It works in two stages. `take` adds each event to `Facts`, through the files `collect-*.ts`, and
 * checks the rules that need no later line. `end` checks the others: `leaders.ts` for each leader,
 * `committed.ts` across the terms, and `followers.ts`, `claims.ts` and `both-ends.ts` for each
 * server. A rule does not throw. It adds a finding, and `check.ts` reports the first one that is
 * not allowed.
 *
 * A server's *tenure* is what it did in one term, in any role.
 */

import { noActions, type TraceAction } from "../../../src/trace/format.ts";
import type { Basis } from "../../read/basis.ts";
import type { LoggedMessage, OtherMessage } from "../../read/handlers/call.ts";
import { maySkip } from "../../read/handlers/entries.ts";
import { KeptValue } from "../../read/handlers/read-entry.ts";
import type {
  AppliedEvent,
  Gap,
  OtherEvent,
  ServerEvent,
  WireEvent,
  WireHeader,
} from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import { ApplyOrder } from "./applying.ts";
import { checkReceipts, noteSentReply } from "./both-ends.ts";
import { checkClaims, meansIndexes } from "./claims.ts";
import { collectOwnVote, collectPositiveReply, isPositiveReply } from "./collect-replies.ts";
import { collectRequest } from "./collect-requests.ts";
import { Commits } from "./committed.ts";
import { Disks } from "./disks/disks.ts";
import { type Applied, Facts, type WireServer } from "./facts.ts";
import { checkAcknowledgements, checkPromises } from "./followers.ts";
import { Gaps } from "./gaps.ts";
import { boundHiddenCommits } from "./hidden-commits.ts";
import { Holdings } from "./holdings.ts";
import { noteSigns } from "./known-shapes.ts";
import type { Ended } from "./leaders.ts";
import { checkLosses, collectLogEnd } from "./losses.ts";
import { checkDigest, checkJumps, checkSnapshotVoters } from "./machines.ts";
import { Members } from "./members.ts";
import { Service } from "./service.ts";
import { Situations } from "./situations.ts";
import { testedRules } from "./tested.ts";
import { excuseByUnknown, noteUnknown } from "./unknown-messages.ts";

/** The action of the paper that an event belongs to. */
export function actionOf(event: WireEvent): TraceAction | undefined {
  if (event.kind === "other" || event.kind === "observed" || event.kind === "stored")
    return undefined;
  if (event.kind === "restarted") return "Restart";
  if (event.kind === "applied") return "Apply";
  return ACTIONS[event.kind][event.message.type];
}

const ACTIONS: Readonly<Record<"sent" | "received", Readonly<Record<string, TraceAction>>>> = {
  sent: {
    RequestVoteRequest: "Timeout",
    RequestVoteResponse: "HandleRequestVoteRequest",
    AppendEntriesRequest: "SendAppendEntries",
    AppendEntriesResponse: "HandleAppendEntriesRequest",
    InstallSnapshotRequest: "SendInstallSnapshot",
  },
  received: {
    RequestVoteRequest: "HandleRequestVoteRequest",
    RequestVoteResponse: "HandleRequestVoteResponse",
    AppendEntriesRequest: "HandleAppendEntriesRequest",
    AppendEntriesResponse: "HandleAppendEntriesResponse",
    InstallSnapshotRequest: "HandleInstallSnapshotRequest",
  },
};

/**
 * Two different commands of one server are enough for every rule. One more record may have none.
 */
const MAX_APPLIED_PER_INDEX = 3;

/** Collects facts from each event, and applies the rules at the end. */
export class WireChecker {
  readonly facts: Facts;
  readonly gaps: Gaps;
  readonly service: Service;
  /** Undefined unless the trace logs writes. */
  readonly disks: Disks | undefined;
  readonly coverage = noActions();
  events = 0;
  /** How many of the events are messages about votes or logs. */
  messages = 0;
  readonly #situations = new Situations();

  constructor(header: WireHeader) {
    this.facts = new Facts(header);
    this.gaps = new Gaps(header.isByHandler);
    this.service = new Service(this.facts.findings);
    this.disks = header.stores && new Disks(this.facts, header.stores);
  }

  /** Takes the next event. @throws FormatError */
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  take(event: ServerEvent): void {
    const { facts, gaps } = this;
    const server = facts.server(event.server);
    server.firstAt = Math.min(server.firstAt, event.at);
    server.lastAt = event.at;
    facts.lineOrder.saw(facts, event);
    this.events++;
    this.service.noteMessage(event);
    this.disks?.take(event);
    if (event.kind === "stored") return;
    if (event.kind === "received" || (event.kind === "other" && !event.isSent))
      hearNamedCommit(facts, server, event.message);
    if (event.kind === "sent" || event.kind === "other") collectLogEnd(server, event);
    if (event.kind === "restarted") {
      this.coverage.Restart++;
      server.restarts.push(event.at);
      server.missing.restart(server.shown?.term ?? 0);
      server.applyOrder = new ApplyOrder({ at: event.at, reach: server.reach });
      if (server.shown !== undefined) server.restart = { at: event.at, shown: server.shown };
    } else if (event.kind === "applied") this.#apply(server, event);
    else if (event.kind === "other") {
      rememberOther(server, event);
    } else if (event.message.from !== event.message.to) {
      const { message } = event;
      const isRequest = message.type.endsWith("Request");
      this.messages++;
      facts.participants.add(message.from).add(message.to);
      // A reply that is sent belongs to the same action as the receipt of its request.
      if (isRequest || event.kind === "received") this.coverage[actionOf(event) as TraceAction]++;
      gaps.saw(event);
      this.#situations.take(server, event);
      if (message.entries?.length)
        server.reach = Math.max(server.reach, (message.prevLogIndex ?? 0) + message.entries.length);
      noteSigns(server, event);
      if (!isRequest && event.kind === "sent")
        noteSentReply(server, event, isPositiveReply(message));
      if (isRequest) collectRequest(facts, server, event);
      else if (isPositiveReply(message)) {
        const reply = collectPositiveReply(facts, gaps, server, event);
        if (reply !== undefined) this.disks?.takeReply(event, reply);
      }
    } else if (event.kind === "sent" && event.message.voteGranted)
      // This branch is for a message from a server to itself. Any other such message is ignored.
      collectOwnVote(facts, server, event);
  }

  /** The lost lines may have anything, also a restart. */
  takeGap({ server: name, at }: Gap): void {
    const server = this.facts.server(name);
    server.missing.add(at, server.shown?.term);
    server.applyOrder = new ApplyOrder();
    this.disks?.takeGap(name, at);
  }

  /** Records that a server has applied an index. `Commits` checks that at the end. */
  #apply(server: WireServer, event: AppliedEvent): void {
    const { at, index, command: logged } = event;
    const { name, lastLed } = server;
    const term = server.shown?.term ?? 0;
    const isWitness = this.facts.header.witnesses?.includes(name);
    const isOnlyDigest = logged === undefined && event.stateDigest !== undefined;
    server.reach = Math.max(server.reach, index);
    if (!isOnlyDigest) {
      const jump = server.applyOrder.findJump(event, { lacksLines: server.missing.isAny });
      if (jump !== undefined && !isWitness) this.facts.jumps.push(jump);
      server.applyOrder.apply(event, term, this.facts.findings);
      if (logged === undefined) server.appliedWithoutCommand.add(index);
    }
    if (!isWitness) checkDigest(this.facts, event);
    this.coverage.Apply++;
    const command = isWitness ? undefined : logged;
    const all = this.facts.applied.get(index) ?? [];
    const own = all.filter((it) => it.server === name);
    const hasSameCommand = (it: Applied) => it.command?.json === command?.json;
    if (own.length >= MAX_APPLIED_PER_INDEX || own.some(hasSameCommand)) return;
    const applied = {
      server: name,
      index,
      at,
      // Equal commands share one object, to save memory.
      command: all.find(hasSameCommand)?.command ?? (command && new KeptValue(command)),
      isEarly: index > server.announcedCommit,
      term,
    };
    // A list that has grown has room for 17 items.
    this.facts.applied.set(index, all.concat(applied));
    if (applied.isEarly && index <= server.acknowledged && lastLed !== undefined)
      server.tenure(lastLed).counted.push(applied);
  }

  /** Applies the rules that need the whole trace. The findings are in `facts`. Call it once. */
  end(): { readonly ended: Ended; readonly commits: Commits; readonly basis: Basis } {
    const { facts } = this;
    facts.logs.close();
    const start = startOf(facts);
    const members = new Members(facts, start);
    const holdings = new Map<string, Holdings>();
    const holdingsOf = (name: string) =>
      holdings.getOrInsertComputed(
        name,
        () => new Holdings(facts, members, start, facts.server(name)),
      );
    // `Commits` adds to the promises of leaders, so the holdings come first.
    for (const name of facts.servers.keys()) holdingsOf(name);
    const ended = {
      facts,
      start,
      members,
      holdingsOf,
      findHiddenCommit: boundHiddenCommits(facts, members),
    };
    const isExact = meansIndexes(ended);
    excuseByUnknown(ended);
    const committed = new Commits(ended);
    committed.checkSnapshots();
    committed.checkApplied();
    checkJumps(ended, committed);
    checkSnapshotVoters(ended);
    for (const server of facts.servers.values()) {
      checkAcknowledgements(ended, server, (term) => committed.committedBy(term));
      checkPromises(ended, server);
      checkLosses(ended, server);
      checkClaims(ended, server, isExact);
      checkReceipts(facts, server);
    }
    this.disks?.end(ended);
    this.service.end();
    this.#countDecisions(ended);
    return { ended, commits: committed, basis: this.#basis(committed) };
  }

  /**
   * Adds to the coverage the actions that have no event of their own: elections, commits and
   * appends.
   */
  #countDecisions({ facts, members, start }: Ended): void {
    const { coverage } = this;
    coverage.BecomeLeader = facts.leaders.size;
    for (const [term, { server }] of facts.leaders) {
      const { commits } = server.tenure(term);
      coverage.AdvanceCommitIndex += commits.filter(({ index }) => index > start).length;
      coverage.ChangeConfiguration += members.changesOf(term).filter((it) => it.shown).length;
      for (const { entry } of facts.logs.stretches.get(term)?.entries.values() ?? [])
        coverage[maySkip(entry) ? "AppendNoOp" : "ClientRequest"]++;
    }
  }

  /** What the verdict rests on. */
  #basis(committed: Commits): Basis {
    const { facts, coverage } = this;
    const servers = [...facts.servers.values()];
    return {
      servers: servers.filter((server) => server.hasLines).map((server) => server.name),
      highestTerm: facts.lastTerm,
      leaders: facts.leaders.size,
      // `numbering.empty` is the index of an empty log in the program's numbering, so this is a
      // count.
      committed: Math.max(0, committed.claimed - facts.numbering.empty),
      restarts: coverage.Restart,
      notCompared: [],
      byMessages: 1,
      tested: testedRules(facts, coverage),
      situations: this.#situations.end(facts, coverage.ChangeConfiguration),
    };
  }
}

/**
 * Records the id of a pre-vote, or of a message that Raft does not have. The reply to a pre-vote
 * may look like a vote, and only its id distinguishes them. A message of an unknown type may also
 * name a commit in a field of its own.
 *
 * @throws FormatError
 */
function rememberOther(server: WireServer, event: OtherEvent): void {
  const { isSent, message, at } = event;
  const kind = message.type === "PreVote" ? "preVote" : "other";
  if (kind === "other") noteUnknown(server, event);
  const peer = isSent ? message.to : message.from;
  if (peer === undefined || message.id === undefined) return;
  const request = { term: 0, index: 0, indexTerm: 0, count: 0, at, shownBefore: undefined };
  server.route(isSent, peer).add({ kind, ...request }, message.id);
}

/** Records the committed entry that a received message names. */
function hearNamedCommit(
  facts: Facts,
  server: WireServer,
  message: LoggedMessage | OtherMessage,
): void {
  const { commit, commitTerm } = message;
  if (commit === undefined || commitTerm === undefined) return;
  server.highestNamed = Math.max(server.highestNamed, commit);
  server.announcedCommit = Math.max(server.announcedCommit, commit);
  facts.named.set(commitTerm, Math.max(facts.named.get(commitTerm) ?? NO_INDEX, commit));
}

/**
 * The index of the last entry that all servers begin with. Entries of a term before the first
 * request were there from the start, such as a first configuration. A single voter may have led
 * such terms, so its entries are checked like others.
 */
function startOf({ header, numbering, logs, firstTerm, longestCandidate }: Facts): number {
  const isAlone = header.voters.length === 1;
  // `numbering` keeps its guesses below the first entry that a leader of the trace has written.
  for (const { term, low } of logs.stretches.values())
    if (isAlone || header.lateStart || term >= firstTerm) numbering.sawWritten(low);
  // The header may name the start, and a placeholder belongs to it.
  let start = Math.max(header.startIndex ?? NO_INDEX, numbering.empty);
  // After a late start, old entries may be uncommitted, or missing at some servers.
  if (isAlone || header.lateStart) return start;
  // A candidate of the first term can only have entries from the start.
  start = Math.max(start, numbering.possibleStart(longestCandidate.get(firstTerm) ?? NO_INDEX));
  // The start also includes each entry of an earlier term in any leader's log.
  for (const term of logs.terms)
    start = Math.max(start, logs.lastUpTo(term, firstTerm - 1)?.index ?? start);
  return start;
}
