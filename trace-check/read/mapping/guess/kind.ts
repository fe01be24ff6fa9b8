/** Guesses what one message is. Its name decides if it can, and otherwise its fields or its request. */
import type { MessageKind } from "../../../kernel/read/canonical.ts";
import { isObject } from "../../../kernel/read/json.ts";
import { escapeName, parsePath } from "../../../kernel/read/notation.ts";
import { typeNamed } from "../../lenient/messages.ts";
import type { Sighting } from "../census.ts";
import { remember } from "../remember.ts";
import { listValuesIn } from "../values.ts";
import { NEGATIVE, POSITIVE, splitName } from "../words.ts";

const TOPICS = ["RequestVote", "AppendEntries", "InstallSnapshot"] as const;
type Topic = (typeof TOPICS)[number];

const PRE_VOTE = /\bprev (request )?(vote|elect)|\b(poll|straw|trial|dry)|vote probe|probe vote/;
const OTHER_TRAFFIC = /\b(client|forward\w*|propos\w*|read|command|timeout|fetch|pull)\b/;
/** The words of `preVote` also begin with "prev". */
const BEFORE_ENTRIES = /\bprev\b(?! vote| election)/;
const FAILED_CALL = /\b(err|error|exception|timed out|unreachable|unavailable)\b/;
const ANSWERS = [POSITIVE, NEGATIVE, /^(vote|reply)$/];

/** All that the guess depends on. It has no value, so many messages share it. */
interface Shape {
  readonly name: string;
  /** The name, with the tags of a wrapper. */
  readonly label: string;
  readonly readAs: MessageKind | undefined;
  readonly request: string | undefined;
  readonly fields: readonly { readonly path: string; readonly type: string }[];
}

/** What a shape shows. */
interface Signs extends Shape {
  readonly words: string;
  readonly hasKnownName: boolean;
  readonly isNamedReply: boolean;
  /** Whether the words of some field fit. */
  has(pattern: RegExp): boolean;
  readonly hasAnswer: boolean;
  /** Whether it names a place in a log, as each request does. */
  readonly hasPlace: boolean;
  readonly numbers: number;
  /** The topic of the request that it may answer. */
  readonly asked: Topic | undefined;
}

/** The RPC that a name mentions. */
export const findTopic = remember((name: string): Topic | undefined => {
  const words = splitName(name);
  if (/\b(client|forward\w*|propos\w*|read|command|transfer|join|fetch|pull)\b/.test(words))
    return undefined;
  if (/\b(vot(e[ds]?|ing)|campaign|elect\w*|rvr?|candida\w+)\b/.test(words)) return "RequestVote";
  if (/\b(snapshot|install)\b/.test(words)) return "InstallSnapshot";
  return /\b(app|append\w*|replicat\w*|heart ?beat|aer?|entries|log|sync)\b/.test(words)
    ? "AppendEntries"
    : undefined;
});

/** Undefined if nothing suggests a kind. */
export function guessKind(
  { name, logged, plan, request }: Sighting,
  label: string,
  mayBePreVote: boolean,
): MessageKind | undefined {
  if (mayBePreVote && PRE_VOTE.test(splitName(label))) return "PreVote";

  const fields = listValuesIn(logged).flatMap(([path, it]) =>
    isObject(it) ? [] : { path, type: typeof it },
  );
  return guessByShape({ name, label, readAs: plan.kind, request, fields });
}

const guessByShape = remember((shape: Shape): MessageKind | undefined => {
  const signs = readSigns(shape);
  // Any request may end with an error. So its type must not depend on the requests that one run has.
  if (isFailedCall(signs)) return undefined;
  if (shape.request === "PreVote" && !signs.hasPlace && !signs.hasKnownName) return "PreVote";

  const topic = findTopic(shape.label);
  return topic === undefined ? guessWithoutTopic(signs) : guessInTopic(topic, signs);
}, JSON.stringify);

/** Whether it reports that a call has failed. A rejection of Raft has a term. */
function isFailedCall({ words, readAs, has }: Signs): boolean {
  return readAs === "Other" && FAILED_CALL.test(words) && !has(/term/);
}

function readSigns(shape: Shape): Signs {
  const tags = shape.label.split("/").map((it) => parsePath(escapeName(it, /\./g))[0]);
  const fields = shape.fields.map(({ path, type }) => {
    const names = parsePath(path).filter((it) => !tags.includes(it));
    return { type, words: splitName(names.join(".")) };
  });
  const listWords = (type: string) => fields.flatMap((it) => (it.type === type ? it.words : []));
  const has = (pattern: RegExp) => fields.some(({ words }) => pattern.test(words));

  const words = splitName(shape.label);
  const hasPlace = has(/\b(prev|last|log|snapshot)\b.*\bterm/) || has(/\bentries$/);
  return {
    ...shape,
    words,
    has,
    hasPlace,
    hasKnownName: typeNamed(shape.name) !== undefined,
    isNamedReply:
      /\b(reply|aer|rvr)\b/.test(words) ||
      NEGATIVE.test(words) ||
      (POSITIVE.test(words) && !hasPlace),
    hasAnswer: listWords("boolean").some((it) => ANSWERS.some((answer) => answer.test(it))),
    numbers: listWords("number").filter((it) => !["id", "from", "to", "type"].includes(it)).length,
    asked: hasPlace ? undefined : TOPICS.find((topic) => shape.request === `${topic}Request`),
  };
}

function guessInTopic(topic: Topic, signs: Signs): MessageKind | undefined {
  const { words, has, numbers, fields } = signs;
  if (isReply(topic, signs)) return `${topic}Response`;
  if (!has(/term|index/) && numbers < 3) return undefined;

  // A follower that asks for a snapshot may name the end of its own log.
  if (words.startsWith("request snapshot")) return undefined;
  if (topic !== "InstallSnapshot") return `${topic}Request`;

  // The offset and the size of a chunk are not a place in the log.
  const hasIndex = fields.some(({ path }) => /index|idx/i.test(path));
  return hasIndex || has(/\b(last|snapshot|meta\w*)\b|. term$/)
    ? "InstallSnapshotRequest"
    : undefined;
}

function isReply(topic: Topic, signs: Signs): boolean {
  if (signs.isNamedReply) return true;
  if (signs.hasPlace) return false;
  if (signs.hasAnswer) return true;

  // As in {"type":"Vote","term":2}.
  const isBare = !signs.hasKnownName && !/request|heart/.test(signs.words) && signs.numbers < 2;
  return isBare && (signs.asked === topic || signs.words.endsWith("vote"));
}

function guessWithoutTopic(signs: Signs): MessageKind | undefined {
  const { asked, readAs, has, hasPlace } = signs;

  // `success` may grant a vote too.
  if (asked === "RequestVote" && readAs === "AppendEntriesResponse" && !signs.hasKnownName)
    return "RequestVoteResponse";
  if (readAs !== "Other" || OTHER_TRAFFIC.test(signs.words)) return undefined;

  // A reply has the topic of its request.
  if (asked !== undefined) return `${asked}Response`;
  if (signs.request !== undefined && !hasPlace) return undefined;

  if (has(BEFORE_ENTRIES) || (has(/\bentries$/) && has(/term/))) return "AppendEntriesRequest";
  if (has(/\bsnapshot\b.*(index|term)/)) return "InstallSnapshotRequest";

  const answers = signs.hasAnswer || (signs.isNamedReply && has(/term/));
  if (!answers) return hasPlace ? "RequestVoteRequest" : undefined;
  if (has(/vote|grant/)) return "RequestVoteResponse";
  return has(/index/) ? "AppendEntriesResponse" : undefined;
}
