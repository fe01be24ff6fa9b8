/** Gives a decoded line of a handler trace the form that the rules and the search use. */

import { FormatError } from "../../../src/trace/error.ts";
import { asArray, asObject } from "../../../src/trace/shape.ts";
import {
  type DecodedCall,
  type DecodedMessage,
  type DecodedState,
  isPartOfLog,
} from "../../kernel/read/decode.ts";
import { decodeAt } from "../../kernel/read/forms.ts";
import { toList } from "../../kernel/read/json.ts";
import { canonicalJson } from "../files/json.ts";
import type { Notices } from "../files/notices.ts";
import type { Asked, Call, LoggedMessage, LoggedState, OtherMessage } from "./call.ts";
import { isEmptyCommand } from "./empty-entries.ts";
import { flatNameOf } from "./entries.ts";
import type { Indexing } from "./indexing.ts";
import { readApplied, readEntry } from "./read-entry.ts";
import { MessageReader } from "./read-message.ts";
import { readPreVotes } from "./read-pre-vote.ts";
import { findSerial } from "./retries.ts";

export class CallReader {
  readonly #file: string;
  readonly #indexing: Indexing;
  readonly #messages: MessageReader;

  /** @param indexing shared by the files of an execution */
  constructor(file: string, indexing: Indexing) {
    this.#file = file;
    this.#indexing = indexing;
    this.#messages = new MessageReader(file);
  }

  /** Notices about fields and messages that the check has ignored so far. */
  get notices(): Notices {
    return this.#messages.notices;
  }

  /** @throws FormatError if the line cannot be one call */
  read(value: unknown, line: number): Call {
    const fields = value as DecodedCall;
    const { server } = fields;
    // A line in another form may still be one of a wire trace: see `checkRules`.
    decodeAt("sent", (it) => it && asArray(it, "the messages sent"), fields.sent);
    decodeAt("received", (it) => it && asObject(it, "a message"), fields.received);
    const sent: LoggedMessage[] = [];
    const otherSent: OtherMessage[] = [];
    for (const each of toList(fields.sent)) {
      const message = this.#messages.read(each, server, "from");
      if (!("isOther" in message)) sent.push(message);
      else otherSent.push(message);
    }
    const received =
      fields.received && this.#messages.read(fields.received as DecodedMessage, server, "to");
    const isOther = received !== undefined && "isOther" in received;
    const call: Call = {
      file: this.#file,
      line,
      server,
      isRestart: fields.restarted === true,
      isInitial: fields.initial === true,
      received: isOther ? null : (received ?? null),
      sent,
      otherReceived: isOther ? received : undefined,
      otherSent: otherSent.length > 0 ? otherSent : undefined,
      preVotes: readPreVotes(fields),
      state: readState(fields.state ?? {}),
      applied: fields.applied?.map(readApplied),
      asked: fields.asked?.map(readAsked),
      answered: fields.answered?.map(({ id, index, refused }) => ({
        id,
        index: refused ? null : index,
      })),
    };
    if (call.isInitial && (call.asked?.length || call.answered?.length)) {
      const problem = "an initial state has no requests or answers of clients";
      throw new FormatError("initial", problem, "Log them in a call");
    }
    if (call.isInitial && call.applied?.length)
      this.#messages.ignore("applied in an initial state");
    this.#indexing.saw(call);
    return call;
  }
}

function readState(fields: DecodedState): LoggedState {
  const { log, snapshotIndex, stateDigest, nextIndex, matchIndex } = fields;
  return {
    currentTerm: fields.currentTerm,
    votedFor: fields.votedFor,
    role: fields.role,
    log: isPartOfLog(log)
      ? { from: log[0], entries: log[1].map(readEntry), isWhole: false }
      : log && { from: (snapshotIndex ?? 0) + 1, entries: log.map(readEntry), isWhole: true },
    lastLogIndex: fields.lastLogIndex,
    lastLogTerm: fields.lastLogTerm,
    commitIndex: fields.commitIndex,
    lastApplied: fields.lastApplied,
    stateDigest: stateDigest === undefined ? undefined : canonicalJson(stateDigest),
    snapshotIndex,
    snapshotTerm: fields.snapshotTerm,
    // The caller of a HandlerChecker may change its list later.
    votesGranted: fields.votesGranted?.slice(),
    nextIndex: nextIndex && new Map(Object.entries(nextIndex)),
    matchIndex: matchIndex && new Map(Object.entries(matchIndex)),
  };
}

function readAsked({ id, command, read }: NonNullable<DecodedCall["asked"]>[number]): Asked {
  const { json, entry } = readApplied(command);
  if (!read)
    return { id, command: json, serial: findSerial(command), flatName: entry && flatNameOf(entry) };
  // A struct logs an empty command together with "read":true.
  return isEmptyCommand(json)
    ? { id, command: null }
    : { id, command: null, hasIgnoredCommand: true };
}
