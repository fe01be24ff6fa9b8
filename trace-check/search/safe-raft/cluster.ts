/** What the mapping from lines to steps remembers about an execution. */

import { record, recordShape, setOf } from "../../../src/tla/engine/runtime.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { FormatError } from "../../../src/trace/error.ts";
import type {
  AppliedValue,
  Call,
  EntryPlace,
  HandlerHeader,
  LoggedEntry,
  LoggedState,
} from "../../read/handlers/call.ts";
import { Indexing } from "../../read/handlers/indexing.ts";
import { LearnedEntries } from "../../read/handlers/learned-entries.ts";
import { Allowed } from "./allowed.ts";
import { Commands } from "./commands.ts";
import { Inbox } from "./inbox.ts";
import { Notes } from "./notes.ts";
import { type Moment, type RecordedCall, SafeSpec } from "./spec.ts";
import { Start } from "./start.ts";
import { configurationOf, type Message, ServerView, termOf } from "./state.ts";

/**
 * The most servers in one execution of a handler trace, and in the header of a wire trace.
 * @limit traces
 */
export const MAX_TRACED_SERVERS = 1000;

/** What a server received in one term. */
export class ReceivedInTerm {
  /** Requests for its vote, by candidate. */
  readonly voteRequests = new Map<number, Message>();
  /** Requests with entries that it has not taken yet. */
  requests: Message[] = [];
  /** The last request that has shown more of its log to be the leader's. */
  agreedBy: Message | undefined;
  /** A request that shows who leads the term. */
  leader: { readonly message: Message; readonly from: number } | null = null;
  /** By sender, the highest index of a request that it has not answered. */
  readonly owed = new Map<number, number>();
  /** By sender, the highest acknowledgement that a reply without an index may stand for. */
  readonly acksWithoutIndex = new Map<number, Message>();
}

/**
 * The moments in a term at which a server could send. Messages of that term may be logged later.
 */
export interface PastTerm {
  /** The last moment of the term. Undefined until the server leaves the term. */
  end?: Moment;
  /** By sender, the index that it had taken and not acknowledged. */
  owed?: ReadonlyMap<number, number>;
  /** What it received in the term. A restart that returns to the term restores this. */
  heard?: ReceivedInTerm;
  /** The moment after it began its election. */
  asCandidate?: Moment;
  /** Whether a step has sent its RequestVote. Until then, its election can still begin later. */
  hasAsked?: boolean;
  /**
   * By candidate. Only an allowed rule leads to a second one. Without `voteRequest`, the vote is
   * for itself.
   */
  asVoter?: Map<number, Moment & { readonly voteRequest: Message | undefined }> | undefined;
  /** By candidate, while the lines show no vote: when the server may have voted for it. */
  asked?: Map<number, Moment & { readonly voteRequest: Message }> | undefined;
  /** The moment before it stepped down. Undefined if it has not led, or leads again. */
  asLeader?: Moment | undefined;
}

/**
 * What the lines since a restart have shown about the term and vote that a server found on disk.
 */
export interface Recovery {
  /** The server's term after the last rollback. Once it is in a later term, the recovery ends. */
  term: number;
  /** Whether a line since the restart has had currentTerm. A later line then rolls no term back. */
  isTermKnown: boolean;
  /** The same for votedFor. */
  isVoteKnown: boolean;
}

/** A server's variables in the spec, and the messages that its next steps can rest on. */
export class Server extends ServerView {
  readonly cluster: Cluster;
  readonly name: string;
  readonly inbox = new Inbox();
  readonly isWitness: boolean;
  /**
   * Its calls so far, with the current one. Once it has any, `Cluster` keeps its state in `#begin`.
   */
  calls = 0;
  /** The line of its last call. */
  lastLine = 0;
  /** Whether it took steps before its first call, to follow or be the leader at the start. */
  hasJoinedStart = false;
  hasRestarted = false;
  /** Null unless a later line may still show that a restart lost the term or the vote. */
  recovery: Recovery | null = null;
  /** Whether its last line left out commitIndex. Then it commits only when something shows it. */
  omitsCommitIndex = false;
  /**
   * Whether the server may be in a later term than in the spec, because its lines lack currentTerm.
   */
  omitsTerm = false;
  /** The highest term of a candidate that it has rejected with that term, and may have adopted. */
  repeatedTerm = 0;
  /** Whether the server may also have begun an election in such a later term. */
  mayHaveCampaigned = false;
  /**
   * Its campaigns after this term do not count, because an allowed loss of a term has undone them.
   * The spec still has them. Infinity if all count.
   */
  keepsCampaignsUpTo = Number.POSITIVE_INFINITY;
  /** What it has received in its present term. */
  heard = new ReceivedInTerm();
  /** By term, also the present one. `pastOf` adds and drops the records. */
  readonly past = new Map<number, PastTerm>();
  /** Messages of a term that the server has not reached yet. */
  early: { readonly message: Message; readonly from: number }[] = [];
  /** The request with the highest leaderCommit. */
  highestCommitRequest: Message | null = null;
  /** Snapshots, and other messages that name a committed entry that it lacks. */
  commits: Message[] = [];
  /** The last of those that it no longer lacks. It may drop their entries, and use them again. */
  usedCommits: Message[] = [];
  /** The last logged value of each variable. */
  lastLogged: LoggedState = {};
  /** Whether any of its lines has had `log` or lastLogIndex. */
  hasLoggedLog = false;
  /** What is unknown about it because its lines left fields out. */
  readonly guesses = {
    /** Of its term, its role and its log: those that its calls have, and those that changed unseen. */
    logged: new Set<string>(),
    filledIn: new Set<string>(),
    /** It has led since a line last showed the end of its log. */
    mayHaveAppended: false,
    /**
     * Since then it has restarted with entries that may be lost, or got entries and did not reply.
     */
    mayHaveOtherLog: false,
    /** It has sent a snapshot without saying how far that reaches. */
    hasOmittedSnapshotIndex: false,
  };
  /** Whether any of its lines has sent a reply to entries or to a snapshot. */
  hasLoggedReplies = false;
  /** The lowest index at which the commands end that its lines list in `applied`. */
  listedUpTo = 0;
  /** The highest index after which its last list may have begun. */
  listedFrom = 0;
  /** Its last lists whose indexes no lastApplied has fixed, the latest first. */
  readonly movableLists: { recorded: RecordedCall; applied: readonly AppliedValue[] }[] = [];
  /** Since its last restart, by any message that it may not disregard. */
  largestTermReceived = 0;
  /** The index of the last snapshot that it received, and of the last that replaced its log. */
  snapshotReceived = 0;
  snapshotInstalled = 0;
  /** The line that received that last snapshot. */
  snapshotReceivedAt = 0;
  /** The last snapshot that the server received, until its state machine loads it. */
  unloaded: Message | null = null;

  constructor(cluster: Cluster, id: number, name: string) {
    super(cluster.spec, id);
    this.cluster = cluster;
    this.name = name;
    this.isWitness = cluster.header.witnesses?.includes(name) === true;
  }

  /**
   * Whether a logged entry matches this entry of the spec. It is in this server's log, or in a
   * message to it. A match also records what the line is the first to show: see `Commands.shows`.
   */
  isLoggedAs(entry: Value, logged: LoggedEntry, place: EntryPlace): boolean {
    if (this.isWitness) return (logged.term ?? termOf(entry)) === termOf(entry);
    const { commands } = this.cluster;
    if (commands.isLateChange(entry, logged)) unsupportedLateChange();
    return commands.shows(entry, logged, place);
  }

  /**
   * Remembers the values of a line that has passed. A leader's indexes count for that line only.
   */
  noteLogged(state: LoggedState): void {
    const { lastLogged } = this;
    this.lastLogged = {
      currentTerm: state.currentTerm ?? lastLogged.currentTerm,
      // Null is a logged value: the server has no vote. So `??` would be wrong here.
      votedFor: state.votedFor === undefined ? lastLogged.votedFor : state.votedFor,
      role: state.role ?? lastLogged.role,
      commitIndex: state.commitIndex ?? lastLogged.commitIndex,
      lastApplied: state.lastApplied ?? lastLogged.lastApplied,
      snapshotIndex: state.snapshotIndex ?? lastLogged.snapshotIndex,
      matchIndex: state.matchIndex,
      nextIndex: state.nextIndex,
    };
  }

  /** The latest configuration in its log up to an index. */
  configuration(index = this.lastIndex): Value {
    return index === 0 ? this.cluster.start.configuration : configurationOf(this.entryAt(index));
  }

  /**
   * Takes a step: an action of spec/checker/SafeRaft.tla or spec/traces/SafeSteps.tla. Returns the message
   * that it sends. For an action that sends none the result is null, despite its type.
   *
   * @throws LineFails if the step is not enabled
   */
  take(action: string, ...args: Value[]): Message {
    return this.cluster.spec.requireStep({
      action,
      server: this.id,
      message: null,
      args,
    }) as Message;
  }

  /** Like `take`, for a step that needs a message. */
  use(action: string, message: Message, ...args: Value[]): Message | null {
    if (action === "Agree" || action === "Take") this.heard.agreedBy = message;
    return this.cluster.spec.requireStep({ action, server: this.id, message, args });
  }

  /** The value of a rule in the present state. */
  holds(rule: string, ...args: Value[]): boolean {
    return this.cluster.spec.holds(rule, this.id, ...args);
  }
}

/** A change of members must be checked at the line that appended it. That line is already past. */
function unsupportedLateChange(): never {
  const problem = "an entry changes the members, and the call that appended it did not show it";
  throw new FormatError(
    "configuration",
    problem,
    "Log new entries in state.log, as [from, entries]",
  );
}

const DIALECT = recordShape([
  "voters",
  "witnesses",
  "goesByApplied",
  "electionQuorum",
  "commitQuorum",
]);

/** One execution: its spec, its servers, and what its lines have logged so far. */
export class Cluster {
  readonly header: HandlerHeader;
  readonly spec: SafeSpec;
  readonly allowed: Allowed;
  readonly commands = new Commands();
  readonly indexing: Indexing;
  readonly notes = new Notes();
  /** Whether a note fails the check. */
  isStrict = false;
  readonly servers: Server[] = [];
  /** How many elections were won. A leader at the start counts as one. See `#isStartFixed`. */
  leaders = 0;
  /** How many entries were appended by calls that do not log them. */
  unloggedEntries = 0;
  /** Whether a commit has relied on all servers. Then no server can be added. */
  hasCountedAll = false;
  /**
   * Whether any request was logged with its entries. Then a request without that field has none.
   */
  showsEntries = false;
  /** What later lines say. It is empty for a running program. */
  learned = new LearnedEntries();
  readonly start: Start;
  readonly #byName = new Map<string, Server>();

  constructor(header: HandlerHeader, recordsSteps: boolean) {
    const { servers, goesByApplied, commitQuorum } = header;
    const idsOf = (names: readonly string[] = []) =>
      setOf(names.map((name) => servers.indexOf(name) + 1));
    const [voters, witnesses] = [idsOf(header.voters), idsOf(header.witnesses)];
    // The smallest election quorum that intersects every election quorum and every commit quorum.
    const electionQuorum =
      commitQuorum === null
        ? 0
        : 1 + Math.max(Math.floor(voters.size / 2), voters.size - commitQuorum);
    const dialect = record(DIALECT, [
      voters,
      witnesses,
      goesByApplied,
      electionQuorum,
      commitQuorum ?? 0,
    ]);
    this.header = header;
    this.indexing = new Indexing(header.firstIndex);
    this.allowed = new Allowed(header.allow ?? []);
    this.spec = new SafeSpec(dialect, recordsSteps, this.allowed);
    this.start = new Start(header, voters, this.commands);
    for (const name of servers) this.#add(name);
    this.#begin();
  }

  /**
   * The server of this name. One that the header does not list is added, and is not a voter.
   *
   * @throws FormatError
   */
  server(name: string): Server {
    const known = this.#byName.get(name);
    if (known !== undefined) return known;
    const added = this.#add(name);
    this.#begin();
    return added;
  }

  idOf(name: string): number {
    return this.server(name).id;
  }

  /** Null for NOBODY, as in a logged votedFor. */
  nameOf(id: number): string | null {
    return this.servers[id - 1]?.name ?? null;
  }

  /** Gives servers their initial states. @throws TraceFormatError, FormatError */
  beginWith(calls: readonly Call[]): void {
    const servers = calls.map((call) => this.server(call.server));
    const begun = this.servers.filter((server) => server.calls > 0).map(({ name }) => name);
    this.start.add(calls, this.#isStartFixed, begun);
    this.#begin();
    calls.forEach(({ state }, position) => {
      const server = servers[position] as Server;
      server.lastLogged = { ...state, log: undefined };
    });
  }

  /**
   * The first leader relies on what was committed at the start, and on the first term. An initial
   * state that is read later must change neither, and must not reset the history of the spec.
   */
  get #isStartFixed(): boolean {
    return this.leaders > 0;
  }

  /**
   * Adds a server. A commit that needed all servers would be wrong if one more existed.
   *
   * @throws FormatError
   */
  #add(name: string): Server {
    const problem = `there are more than ${MAX_TRACED_SERVERS} servers`;
    if (this.servers.length >= MAX_TRACED_SERVERS)
      throw new FormatError("", problem, "Trace a smaller cluster");
    if (this.hasCountedAll) {
      const unlisted = `the header does not list ${name}, and an earlier commit needed all servers`;
      throw new FormatError("", unlisted, 'List every server that ever takes part in "servers"');
    }
    const server = new Server(this, this.servers.length + 1, name);
    this.servers.push(server);
    this.#byName.set(name, server);
    return server;
  }

  /**
   * Sets the spec to the start that is known so far. Servers that have taken steps keep their
   * states.
   *
   * @throws FormatError
   */
  #begin(): void {
    const start = this.start.value(this.servers.map(({ name }) => name));
    const hasBegun = this.servers.map(({ calls, hasJoinedStart }) => calls > 0 || hasJoinedStart);
    if (this.spec.begin(start, hasBegun, this.#isStartFixed)) return;
    throw new FormatError(
      "initial",
      "no execution of Raft leads to these initial states (IsStart in spec/checker/SafeRaft.tla)",
      "Log the states of all servers before the first election, or trace them from their first start",
    );
  }
}
