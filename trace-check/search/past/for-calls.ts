/** Gives the search for handler traces a past: a first state, and made-up calls before the logged ones. */

import type { OmittedRuns } from "../../kernel/missing/omitted.ts";
import type { DecodedCall } from "../../kernel/read/decode.ts";
import type { Fields } from "../../kernel/read/json.ts";
import type { Entry, Voters } from "../../kernel/read/read-entry.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import type { ParsedLine, Section } from "../../read/files/sections.ts";
import { invalid, WHOLE_FILE } from "../../read/files/traces.ts";
import { mapBatches } from "../../read/files/work.ts";
import type { Call, LoggedEntry, LoggedMessage } from "../../read/handlers/call.ts";
import { Indexing } from "../../read/handlers/indexing.ts";
import { CallReader } from "../../read/handlers/read-call.ts";
import { readEntry } from "../../read/handlers/read-entry.ts";
import type { AssumedPast, LateSteps } from "../calls/assumed-past.ts";
import { takeSteps } from "../safe-raft/call-steps.ts";
import type { Cluster } from "../safe-raft/cluster.ts";
import { LineFails } from "../safe-raft/faults.ts";
import { writeAssumption } from "./made-up.ts";
import type { Past } from "./plan.ts";
import { type CallOpening, placeLine } from "./read-calls.ts";
import { shortenCall } from "./shorten-call.ts";
import type { LeadInLine } from "./stage.ts";

const TYPES: Partial<Record<Message["kind"], readonly [LoggedMessage["type"], position?: string]>> =
  {
    Ask: ["RequestVoteRequest", "lastLog"],
    Vote: ["RequestVoteResponse"],
    Entries: ["AppendEntriesRequest", "prevLog"],
    Ack: ["AppendEntriesResponse", "match"],
    Commit: ["InstallSnapshotRequest", "lastIncluded"],
  };

const SEED_VOTES = "If a test appoints the leader, give a majority its term and a vote for it";

export class PastOfCalls implements AssumedPast {
  readonly start: Past["start"];
  readonly past: Past;
  readonly omitted: OmittedRuns;
  readonly voters: readonly string[];
  readonly #read: CallOpening;

  constructor(read: CallOpening, past: Past) {
    this.past = past;
    this.start = past.start;
    this.omitted = read.omitted;
    this.#read = read;
    this.voters = (past.start.voters ?? []).map((it) => this.#name(it));
  }

  adapt(sections: readonly Section[]): readonly Section[] {
    return sections.map((section, number) => this.#adaptSection(section, number));
  }

  #adaptSection(section: Section, number: number): Section {
    const adaptLine = (parsed: ParsedLine): ParsedLine => {
      const position = placeLine(number, parsed.line);
      const { received, answered, ...others } = parsed.value as DecodedCall;
      const call = {
        ...others,
        initial: undefined,
        received: this.past.idle.has(position) ? undefined : received,
        answered: answered?.filter(({ id }) => this.#read.wasAsked(id, position)),
      };
      return { ...parsed, value: shortenCall(call, this.omitted) };
    };
    function* read() {
      yield* mapBatches(section.read(), (lines) => lines.map(adaptLine));
    }
    return { ...section, initial: [], read };
  }

  /** Takes the steps before the first logged call. @throws TraceFormatError if the spec forbids one */
  play(cluster: Cluster): LateSteps {
    const { start, lines } = this.past;
    const { names, file } = this.#read;
    for (const name of names) cluster.server(name);
    const describe = (index: number, term: number): LoggedEntry =>
      readEntry(this.#read.entries.find(index, term));
    cluster.start.assume(start, describe);
    cluster.beginWith([]);

    // These calls count from 1, however the trace does.
    const reader = new CallReader(file, new Indexing());
    const take = (line: Line) => {
      this.#take(cluster, line, reader.read(this.#writeCall(line), WHOLE_FILE));
      cluster.notes.forgetLine();
    };
    for (const line of lines) take(line);
    return this.#queueLeadIns(take);
  }

  #queueLeadIns(take: (line: Line) => void): LateSteps {
    const queues = this.past.leadIns.map((lines) => [...lines]);
    /** By server: the place after its last call. */
    const reached = new Map<string, number>();
    const unsent = new Set(queues.flat().flatMap(({ sent }) => sent));
    /** The server for whose line a made-up one still waits. */
    const findSender = ({ after, received }: LeadInLine) => {
      if (after === undefined) return received.find((it) => unsent.has(it))?.from;
      return after.position < (reached.get(this.#name(after.server)) ?? 0)
        ? undefined
        : after.server;
    };
    const takeDue = () => queues.find(([next]) => next && findSender(next) === undefined)?.shift();

    return {
      follow: ({ server, line }) => {
        reached.set(server, placeLine(0, line + 1));
        for (let due = takeDue(); due !== undefined; due = takeDue()) {
          take(due);
          for (const message of due.sent) unsent.delete(message);
        }
      },
      findAwaited: (server) => {
        const next = queues[this.#read.names.indexOf(server)]?.[0];
        const sender = next && findSender(next);
        return sender === undefined ? undefined : this.#name(sender);
      },
    };
  }

  #take(cluster: Cluster, line: Line, call: Call): void {
    const server = cluster.server(call.server);
    server.hasJoinedStart = true;
    try {
      cluster.spec.beginCall(call);
      if (cluster.spec.call !== null) cluster.spec.call.assumption = writeAssumption(line);
      takeSteps(server, call, undefined);
      cluster.spec.endCall();
      server.hasLoggedReplies = false;
    } catch (error) {
      if (!(error instanceof LineFails)) throw error;
      const guard = error.fault.kind === "notEnabled" ? error.fault.guard.name : null;
      const why = guard === null ? "" : `: ${guard} is false`;
      const advice = guard === "MayElect" ? `. ${SEED_VOTES}` : "";
      invalid(
        call,
        "",
        `no run was found that leads to the first lines${why}${advice}`,
        "Begin at another line",
      );
    }
  }

  #name(server: number): string {
    return this.#read.names[server - 1] as string;
  }

  #writeCall({ server, received: [received], sent, state }: Line): Fields {
    const { log, votedFor } = state;
    return {
      server: this.#name(server),
      received: received && this.#writeMessage(received),
      sent: sent.map((it) => this.#writeMessage(it)),
      state: {
        ...state,
        votedFor: votedFor && this.#name(votedFor),
        log: log && [log.from, this.#writeEntries(log.from, log.entries)],
      },
    };
  }

  #writeMessage(message: Message): Fields {
    const { kind, from, to, term, id, index, indexTerm, leaderCommit, entries, commit } = message;
    const [type, position] = TYPES[kind] ?? [];
    return {
      type,
      from: this.#name(from),
      to: this.#name(to),
      term,
      id,
      [kind === "Vote" ? "voteGranted" : "success"]: message.isPositive,
      [`${position}Index`]: index,
      [`${position}Term`]: indexTerm,
      leaderCommit,
      entries: entries && this.#writeEntries((index ?? 0) + 1, entries),
      done: message.isDone === false ? false : undefined,
      commit: commit?.[0],
      commitTerm: commit?.[1],
    };
  }

  #writeEntries(first: number, entries: readonly Entry[]): Fields[] {
    const writeVoters = ({ voters, newVoters }: Voters) => ({
      voters: voters.map((it) => this.#name(it)),
      ...(newVoters.length > 0 && { newVoters: newVoters.map((it) => this.#name(it)) }),
    });
    return entries.map(({ term = 0, configuration }, offset) => ({
      ...(configuration && { configuration: writeVoters(configuration) }),
      ...this.#read.entries.find(first + offset, term),
    }));
  }
}
