/** Pre-votes as bytes. */
import type { Message, ServerId } from "../../core/index.ts";
import { type ByteReader, type ByteWriter, FRAME } from "../codec/index.ts";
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

function readLogEnd(reader: ByteReader): LogEnd {
  return { lastIndex: reader.integer(), lastTerm: reader.integer() };
}
