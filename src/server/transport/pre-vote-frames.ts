/** Pre-votes as bytes, for this release and for earlier ones. */
import type { Message, ServerId } from "../../core/index.ts";
import { type ByteReader, type ByteWriter, DecodeError, FRAME } from "../codec/index.ts";
import type { FrameSender } from "./frame-sender.ts";
import type { LogEnd, PreVoteMessage } from "./transport.ts";

/** Whether a message is for the host, and not for the core. */
export function isPreVote(message: Message | PreVoteMessage): message is PreVoteMessage {
  return message.type === "PreVoteRequest" || message.type === "PreVoteResponse";
}

/** Sends the round, whether it is a question, and then the end of the log or the answer. */
export function writePreVote(sender: FrameSender, message: PreVoteMessage): void {
  const writer = sender.begin();
  writer.byte(FRAME.preVote);
  writer.integer(message.round);
  writer.boolean(message.type === "PreVoteRequest");
  if (message.type === "PreVoteRequest") writeLogEnd(writer, message.logEnd);
  else writer.boolean(message.wouldVote);
  sender.end();
}

/** Throws a DecodeError. */
export function readPreVote(reader: ByteReader, from: ServerId, to: ServerId): PreVoteMessage {
  const round = reader.integer();
  const message: PreVoteMessage = reader.boolean()
    ? { type: "PreVoteRequest", from, to, round, logEnd: readLogEnd(reader) }
    : { type: "PreVoteResponse", from, to, round, wouldVote: reader.boolean() };
  reader.end();
  return message;
}

function writeLogEnd(writer: ByteWriter, { lastIndex, lastTerm }: LogEnd): void {
  writer.integer(lastIndex);
  writer.integer(lastTerm);
}

/** Throws a DecodeError. */
export function readLogEnd(reader: ByteReader): LogEnd {
  return { lastIndex: reader.integer(), lastTerm: reader.integer() };
}

/**
 * The questions on one connection to a release before 0.10.0. Its answers name no round. But it
 * answers each question, in their order, so only the last answer is of the latest round.
 */
export class EarlierQuestions {
  #latest: PreVoteMessage | null = null;
  #unanswered = 0;

  /** Drops an answer: such a release gets that on the connection of its question. */
  ask(sender: FrameSender, message: PreVoteMessage): void {
    if (message.type !== "PreVoteRequest") return;
    const writer = sender.begin();
    writer.byte(FRAME.voteQuestion);
    writeLogEnd(writer, message.logEnd);
    sender.end();
    this.#latest = message;
    this.#unanswered++;
  }

  /** A granted pre-vote to an older question counts as rejected. Throws a DecodeError. */
  readAnswer(body: Buffer): PreVoteMessage {
    if (this.#latest === null || this.#unanswered === 0)
      throw new DecodeError("it answers a pre-vote that was not asked");
    const { from, to, round } = this.#latest;
    const wouldVote = --this.#unanswered === 0 && body[1] === 1;
    return { type: "PreVoteResponse", from: to, to: from, round, wouldVote };
  }
}
