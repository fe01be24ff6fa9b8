/** Reads what the rules of pre-votes need. A mapping leaves these fields as the program spells them. */

import { isObject } from "../../../src/support/unknown.ts";
import type { DecodedCall, DecodedMessage } from "../../kernel/read/decode.ts";
import { toList } from "../../kernel/read/json.ts";
import type { Call, PreVote } from "./call.ts";

/** A flag with such a name asks the receiver to forget its leader. */
const FORCING = /force|transfer|disrupt/;
/** A field with such a name may be the result of a reply. */
const RESULT = /grant|reject|result|status|accept|success/;

const isPreVote = (message: DecodedMessage | undefined): message is DecodedMessage =>
  message?.type === "PreVote" || message?.preVote === true;

/** Undefined if the line has no pre-vote. */
export function readPreVotes(line: DecodedCall): Call["preVotes"] {
  const [received, sent] = [line.received as DecodedMessage | undefined, toList(line.sent)];
  if (!isPreVote(received) && !sent.some(isPreVote)) return undefined;
  return {
    received: isPreVote(received) ? readPreVote(received, received.from) : undefined,
    sent: sent.filter(isPreVote).flatMap((each) => readPreVote(each, each.to) ?? []),
  };
}

/**
 * Undefined unless the fields show whether it is a request or a reply. Its type cannot show that,
 * because a mapping gives both the type PreVote.
 *
 * @param peer the other end of the message
 */
function readPreVote(message: DecodedMessage, peer: string | undefined): PreVote | undefined {
  if (peer === undefined) return undefined;
  const all = Object.entries({ ...(isObject(message.content) && message.content), ...message });
  const fields = new Map<string, unknown>(
    all.map(([name, value]) => [name.toLowerCase().replace(/[^a-z0-9]/g, ""), value]),
  );
  const [term, lastLogIndex, lastLogTerm] = ["term", "lastlogindex", "lastlogterm"].map((name) => {
    const value = fields.get(name);
    return typeof value === "number" ? value : undefined;
  });
  const granted = fields.get("votegranted") ?? fields.get("granted");
  if (message.type !== "RequestVoteRequest" && typeof granted === "boolean")
    return { kind: "reply", peer, isGranted: granted, term };

  const flags = [...fields].filter(([name, it]) => typeof it === "boolean" && name !== "prevote");
  const mayBeReply =
    lastLogIndex === undefined ||
    flags.some(([name]) => !FORCING.test(name)) ||
    [...fields.keys()].some((name) => RESULT.test(name));
  if (message.type !== "RequestVoteRequest" && (message.type !== "PreVote" || mayBeReply))
    return undefined;

  const isForced = flags.some(([name, value]) => value && FORCING.test(name));
  return { kind: "request", peer, term, lastLogIndex, lastLogTerm, isForced };
}
