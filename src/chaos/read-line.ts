/** Reads a line of the trace for the plan, with the check's own reader and the user's mapping. */
import {
  decodeMembers,
  Interpreter,
  type MessageKind,
  openMapping,
  Rejection,
} from "../../trace-check/index.ts";
import { isObject } from "../support/unknown.ts";
import { FormatError } from "../trace/error.ts";
import type { Entry, Members, Message } from "./plan/message.ts";

type Fields = Readonly<Record<string, unknown>>;

const KINDS: Readonly<Record<MessageKind, Message["kind"]>> = {
  RequestVoteRequest: "campaign",
  RequestVoteResponse: "vote",
  AppendEntriesRequest: "entries",
  AppendEntriesResponse: "reply",
  InstallSnapshotRequest: "snapshot",
  InstallSnapshotResponse: "reply",
  PreVote: "preVote",
  Other: "other",
};

const LOG_END = /^(last|log_?term|index$)/i;
const VERDICT = /grant|reject|succe|accept|^ok$/i;

/** What a line logs. */
export interface Events {
  readonly isRestart: boolean;
  readonly sent: readonly Message[];
  readonly received: readonly Message[];
  readonly applied: readonly { readonly index: number; readonly command: unknown }[];
  /** What has become durable. */
  readonly stored?: unknown;
}

const NO_EVENTS: Events = { isRestart: false, sent: [], received: [], applied: [] };

/** Reads the lines of one run, in their order. */
export class LineReader {
  readonly #interpreter: Interpreter;

  /** @param mapping the entries of `--mapping` and `--read` */
  constructor(header: Fields, mapping: readonly string[]) {
    const stated = [...toList(header.read).map(String), ...mapping];
    this.#interpreter = new Interpreter(openMapping(header, stated), true);
  }

  /** An invalid line has no events. The check explains it later, with its place. */
  read(logged: unknown): Events {
    try {
      const line = this.#interpreter.readLine(logged) as Fields;
      return {
        isRestart: line.restarted === true,
        sent: listObjects(line.sent).map((it) => readMessage(it, it.to)),
        received: listObjects(line.received).map((it) => readMessage(it, it.from)),
        applied: listObjects(line.applied).map(({ index, command }) => ({
          index: toNumber(index),
          command,
        })),
        stored: line.stored,
      };
    } catch (error) {
      if (error instanceof Rejection || error instanceof FormatError) return NO_EVENTS;
      throw error;
    }
  }
}

function readMessage(fields: Fields, peer: unknown): Message {
  const plain = KINDS[fields.type as MessageKind] ?? "other";
  const ofPreVote = plain === "vote" || isVerdict(fields.content) ? "preVoteReply" : "preVote";
  const kind = fields.preVote === true || plain === "preVote" ? ofPreVote : plain;
  return {
    kind,
    peer: String(peer),
    term: toNumber(fields.term),
    index: toNumber(fields.prevLogIndex ?? fields.lastIncludedIndex),
    indexTerm: toNumber(fields.prevLogTerm ?? fields.lastIncludedTerm),
    entries: kind === "entries" ? listObjects(fields.entries).map(readEntry) : [],
    commit: toNumber(fields.leaderCommit),
    isRejection: kind === "reply" && fields.success === false,
    ...(kind === "snapshot" && {
      members: fields.configuration ? readMembers(fields.configuration) : undefined,
      isLastChunk: fields.done !== false,
    }),
  };
}

/**
 * The check reads both directions of a pre-vote as one kind. A reply says yes or no. A request may
 * have such a flag too, but it also says where its log ends.
 */
function isVerdict(content: unknown): boolean {
  const fields = isObject(content) ? Object.entries(content) : [];
  const namesLog = fields.some(([name, value]) => LOG_END.test(name) && Number(value) > 0);
  const hasFlag = fields.some(([name, value]) => typeof value === "boolean" && VERDICT.test(name));
  return hasFlag && !namesLog;
}

function readEntry({ term, configuration, command }: Fields): Entry {
  return {
    term: toNumber(term),
    command,
    members: configuration ? readMembers(configuration) : undefined,
  };
}

function readMembers(configuration: unknown): Members | undefined {
  const members = decodeMembers(configuration);
  if (members === undefined) return undefined;
  const sets = members.sets.filter((set) => set.length > 0);
  return { sets, all: [...sets.flat(), ...members.learners] };
}

/** Go and protobuf leave out a zero. */
function toNumber(value: unknown): number {
  return Number(value) || 0;
}

function toList(value: unknown): readonly unknown[] {
  return value === undefined || value === null ? [] : Array.isArray(value) ? value : [value];
}

function listObjects(value: unknown): readonly Fields[] {
  return toList(value).filter(isObject);
}
