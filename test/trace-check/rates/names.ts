/** Writes lines in a program's own names and numbers, with the mapping that its author would give. */
import type { TraceLines } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf } from "../handlers/lines.ts";
import type { Run } from "./raft/simulation.ts";
import { type Format, NAMES, type Switches } from "./switches.ts";

/** For each place, the program's name or path for some of the format's names. */
type Names = Readonly<Record<string, Readonly<Record<string, string>>>>;

const OWN_NAMES: Readonly<Record<(typeof NAMES)[number], Names>> = {
  shortNames: {
    type: {
      RequestVote: "vote_req",
      RequestVoteReply: "vote_resp",
      AppendEntries: "append_req",
      AppendEntriesReply: "append_resp",
    },
    message: {
      prevLogIndex: "prev_index",
      prevLogTerm: "prev_term",
      lastLogIndex: "last_index",
      lastLogTerm: "last_term",
      leaderCommit: "commit",
      success: "ok",
      matchIndex: "match",
    },
    state: { commitIndex: "commit", lastApplied: "applied_index", currentTerm: "term" },
  },
  littleRaftNames: {
    type: {
      RequestVote: "VoteRequest",
      RequestVoteReply: "VoteResponse",
      AppendEntries: "AppendEntryRequest",
      AppendEntriesReply: "AppendEntryResponse",
    },
    message: { from: "from_id", leaderCommit: "commit_index", matchIndex: "last_index" },
    entry: { command: "transition" },
  },
  kuduNames: {
    type: {
      RequestVote: "VoteRequestPB",
      RequestVoteReply: "VoteResponsePB",
      AppendEntries: "ConsensusRequestPB",
      AppendEntriesReply: "ConsensusResponsePB",
    },
    message: {
      to: "dest_uuid",
      prevLogIndex: "preceding_id.index",
      prevLogTerm: "preceding_id.term",
      entries: "ops",
      leaderCommit: "committed_index",
      lastLogIndex: "candidate_status.last_received.index",
      lastLogTerm: "candidate_status.last_received.term",
      matchIndex: "status.last_received_current_leader.index",
    },
    entry: { term: "id.term", index: "id.index", command: "write_payload" },
  },
};

/** The place of the objects in each field. */
const PLACES: Readonly<Record<string, string>> = {
  sent: "message",
  received: "message",
  state: "state",
  log: "entry",
  entries: "entry",
};
const INDEX = /^(index|lastApplied|leaderCommit|log)$|Index$/;
const SERVER = /^(servers?|voters|from|to|votedFor)$/;
const ROLES = ["Follower", "Candidate", "Leader"];

export function writeFiles(
  run: Run,
  lines: readonly Line[],
  format: Format,
  on: Switches,
): TraceLines[] {
  const speller = new Speller(on);
  const spelled = lines.map((line) => speller.spellObject(line, "line"));
  const header = speller.spellObject(
    {
      format: format === "wire" ? "lockstep-raft-wire" : "lockstep-raft-handlers",
      version: 1,
      servers: run.names,
      ...(on.members && { voters: run.voters }),
      ...(on.members && format === "wire" && { votersChange: true }),
      ...(on.evenQuorum && { commitQuorum: 2 }),
      ...(!on.namesUnmapped && speller.mapping.size > 0 && { read: [...speller.mapping] }),
    },
    "header",
  );
  return on.fileEach
    ? filesOf([header, ...spelled])
    : [{ name: "run", lines: [header, ...spelled] }];
}

class Speller {
  /** The entries that the lines so far need. */
  readonly mapping = new Set<string>();
  readonly #on: Switches;
  readonly #names: Names;

  constructor(on: Switches) {
    const chosen = NAMES.find((it) => on[it]);
    this.#on = on;
    this.#names = chosen ? OWN_NAMES[chosen] : {};
  }

  spellObject(fields: Line, place: string): Line {
    const spelled: Line = {};
    for (const [name, value] of Object.entries(fields)) {
      const path = this.#names[place]?.[name];
      if (path) this.mapping.add(`${place === "message" ? "" : `${place}.`}${name}=${path}`);
      if (value === "NO_OP") this.mapping.add("entry.empty=op_type=NO_OP");
      setPath(spelled, (path ?? name).split("."), this.#spellValue(value, name));
    }
    return spelled;
  }

  #spellValue(value: unknown, name: string): unknown {
    const { zeroBased, numbers } = this.#on;
    if (Array.isArray(value)) return value.map((it) => this.#spellValue(it, name));
    if (typeof value === "object" && value !== null)
      return this.spellObject(value, PLACES[name] ?? name);

    if (zeroBased && INDEX.test(name)) return Number(value) - 1;
    if (numbers && SERVER.test(name)) return value === null ? 0 : Number(`${value}`.slice(1));
    if (numbers && name === "role") return this.#rename(`${value}`, ROLES.indexOf(`${value}`) + 1);

    const type = name === "type" && this.#names.type?.[`${value}`];
    if (!type) return value;
    return this.#rename(`${value}Request`.replace("ReplyRequest", "Response"), type);
  }

  #rename(ours: string, own: string | number): string | number {
    this.mapping.add(`${own}=${ours}`);
    return own;
  }
}

function setPath(fields: Line, [name = "", ...rest]: readonly string[], value: unknown): Line {
  fields[name] = rest.length === 0 ? value : setPath(fields[name] ?? {}, rest, value);
  return fields;
}
