/** Writes the entries for unknown types of messages. `kind.ts` guesses what each message is. */
import { isKind, type MessageKind } from "../../../kernel/read/canonical.ts";
import { type Fields, isObject } from "../../../kernel/read/json.ts";
import { NO_TYPE, parsePath, writeKeys } from "../../../kernel/read/notation.ts";
import { typeNamed } from "../../lenient/messages.ts";
import { type Census, hasKind, isReadByKeys, listSightings, type Sighting } from "../census.ts";
import { writeLabel, writeType } from "../spellings.ts";
import { isNumber, listFieldsIn, listValuesIn } from "../values.ts";
import { splitName } from "../words.ts";
import { type Evidence, type Guess, hasEvidence, makeGuess, makesReply } from "./guess.ts";
import { findTopic, guessKind } from "./kind.ts";

const TAG = /^(type|kind|tag|method|name|class|op|action|cmd|command|variant|t|)( type| name)?$/;
const MAX_TAGS = 2;

/** A message, and what it seems to be. */
interface Classified {
  readonly message: Sighting;
  readonly kind: MessageKind | undefined;
}

interface Context {
  readonly labels: readonly string[];
  /** The selectors whose kind an entry gives already. */
  readonly settled: ReadonlySet<string | undefined>;
  /** The kinds that some type has without a guess. */
  readonly certain: ReadonlySet<MessageKind | undefined>;
  /** Whether an entry says which field marks a pre-vote. */
  readonly hasPreVoteFlag: boolean;
}

/** Requests come first, because a reply may be known only by its request. */
export function guessTypes(census: Census, earlier: readonly Guess[]): readonly Guess[] {
  const { mapping, isWire } = census;
  const messages = listSightings(census, "message");

  const typeField = guessTypeField(messages.filter(({ name }) => name === NO_TYPE));
  if (typeField !== undefined && mapping.typeRules.message.length === 0) return [typeField];

  const variants = findVariants(messages);
  const byLabel = Map.groupBy(messages, (it) =>
    [it.name, ...listTags(it, variants)].map(writeType).join("/"),
  );
  const isCertain = ({ plan, name }: Sighting) =>
    !/heart/i.test(name) &&
    !earlier.some((it) => it.field === "kind" && it.selector === plan.selector);
  const context = {
    labels: [...byLabel.keys()],
    settled: new Set(
      [...mapping.stated].flatMap((it) => (it.field === "kind" ? it.selector?.text : [])),
    ),
    certain: new Set(messages.filter(isCertain).map(({ plan }) => plan.kind)),
    hasPreVoteFlag: [...mapping.stated].some(({ field }) => field === "preVote"),
  };

  const guesses = [...byLabel].flatMap(([label, all]) => guessLabel(label, all, context));
  if (context.hasPreVoteFlag && !isWire) guesses.push(...guessReplyToPreVote(messages));

  guesses.push(...guessOtherTraffic(messages, context));

  const requests = guesses.filter((guess) => !makesReply(guess));
  return requests.some(hasEvidence) ? requests : weakenRivals(guesses);
}

/**
 * Some programs give all their requests the same fields. So a field does not make a RequestVote of a
 * request to join, if the trace has a type that is named for votes, and no vote answers it.
 */
function guessOtherTraffic(messages: readonly Sighting[], context: Context): readonly Guess[] {
  const isNamed = ({ name }: Sighting) => findTopic(name) !== undefined;
  const named = new Set(messages.filter(isNamed).map(({ plan }) => plan.kind));
  const isAnswered = ({ plan, read: { id } }: Sighting) =>
    id !== undefined &&
    messages.some(
      (it) => it.read.id === id && it.plan.kind === plan.kind?.replace(/Request$/, "Response"),
    );
  const doubtful = messages.filter(
    (it) =>
      it.name !== NO_TYPE &&
      !isNamed(it) &&
      isOpen(it, context) &&
      it.plan.kind?.endsWith("Request") &&
      named.has(it.plan.kind) &&
      !isAnswered(it),
  );
  return [...Map.groupBy(doubtful, ({ name }) => name)].map(([name, [first]]) =>
    makeGuess(`${writeType(name)}=ignore`, first?.logged, "none"),
  );
}

/** The field that all messages without a `type` have in its place. */
function guessTypeField(messages: readonly Sighting[]): Guess | undefined {
  const leaves = messages.flatMap(({ logged }) => listValuesIn(logged));

  for (const [path, all] of Map.groupBy(leaves, ([it]) => it)) {
    const values = all.map(([, value]) => value);
    const hasTopic = values.some((it) => typeof it === "string" && findTopic(it));
    const isTag = hasTopic || (/(type|kind)$/i.test(path) && !isObject(values[0]));
    if (isTag && all.length === messages.length) return makeGuess(`type=${path}`, values[0]);
  }
  return undefined;
}

/** The paths of an enum's variants, as in {"message":{"push":{…}}}: each is alone in its object. */
function findVariants(messages: readonly Sighting[]): ReadonlySet<string> {
  const holders = messages
    .filter(({ name }) => findTopic(name) === undefined)
    .flatMap(({ logged }) => listFieldsIn(logged))
    .filter((it): it is readonly [string, Fields] => isObject(it[1]));

  const paths = [...Map.groupBy(holders, ([path]) => path)].flatMap(([path, all]) => {
    const inner = all.map(([, value]) => listFieldsIn(value));
    if (!inner.every(([first, second]) => isObject(first?.[1]) && second === undefined)) return [];
    const keys = new Set(inner.map(([first]) => `${path}.${first?.[0]}`));
    return keys.size > 1 ? [...keys] : [];
  });
  return new Set(paths);
}

/** The words inside a wrapper that say what a message is, as in {"Vote":{}} or {"kind":"vote"}. */
function listTags({ logged, name }: Sighting, variants: ReadonlySet<string>): readonly string[] {
  if (findTopic(name) !== undefined) return [];
  const leaves = listValuesIn(logged);
  const hasTerm = leaves.some(([path]) => /\..*term/i.test(path));
  const isTelling = (tag: string) => /^[A-Z][a-z]/.test(tag) || findTopic(tag);

  const tags = leaves.flatMap(([path, value]) => {
    const key = `${parsePath(path).at(-1)}`;
    const words = splitName(key);
    if (typeof value === "string") {
      const isInner = hasTerm && /^[^.]*\.(kind|method)$/.test(path);
      return TAG.test(words) && value !== name && (isInner || isTelling(value)) ? value : [];
    }

    if (variants.has(path)) return key;
    const isVariant = /^[A-Z]|request|reply|append|heart/.test(key[0] + words) && isTelling(key);
    return isObject(value) && isVariant && !/\b(last|prev|id)\b/.test(words) ? key : [];
  });
  return [...new Set(tags)].slice(0, MAX_TAGS);
}

/** The entries for the messages of one type that have the same tags. */
function guessLabel(label: string, all: readonly Sighting[], context: Context): readonly Guess[] {
  const classify = (message: Sighting): Classified => {
    const guessed = isOpen(message, context)
      ? guessKind(message, label, !context.hasPreVoteFlag)
      : undefined;
    return { message, kind: guessed ?? message.plan.kind };
  };
  // The sample may lack the request of a reply.
  const classified = all
    .map(classify)
    .filter((it) => it.kind !== "Other" || it.message.request !== undefined);

  return [...separateKinds(label, classified, context)].flatMap(([selector, some]) => {
    const changed = some.find(({ message, kind }) => kind !== message.plan.kind);
    if (changed === undefined) return [];

    // An unknown type claims nothing, just as a pre-vote does.
    const { plan, request, logged } = changed.message;
    const changesNothing =
      changed.kind === "PreVote" && plan.kind === "Other" && request === undefined;
    if (changesNothing && !/pre/i.test(label)) return [];

    return makeGuess(
      `${selector}=${changed.kind}`,
      logged,
      weighKind(label, changed, all, context),
    );
  });
}

/** A usual name such as `RequestVote` is open if its fields are unknown: the reply may have it too. */
function isOpen(message: Sighting, { settled }: Context): boolean {
  const { name, plan, unknown } = message;
  if (isKind(name) || settled.has(plan.scope)) return false;
  return isReadByKeys(message) || (unknown.size > 0 && typeNamed(name) !== undefined);
}

/** Groups messages by the simplest selectors that keep their kinds apart. Empty if none do. */
function separateKinds(
  label: string,
  all: readonly Classified[],
  { labels }: Context,
): ReadonlyMap<string, readonly Classified[]> {
  const keys = ({ message }: Classified) => ` {${writeKeys(message.logged)}}`;
  const after = ({ message }: Classified) => (message.request ? ` after ${message.request}` : "");

  // The bare name of a wrapper would also select the messages that have a tag.
  const isWrapper = labels.some((it) => it.startsWith(`${label}/`));
  const conditions = [
    ...(isWrapper ? [] : [() => ""]),
    keys,
    ...(all.every(after) ? [after] : []),
    (it: Classified) => keys(it) + after(it),
  ];

  const haveOneKind = (some: readonly Classified[]) =>
    some.every(({ kind }) => kind === some[0]?.kind);
  for (const writeCondition of conditions) {
    const groups = Map.groupBy(all, (it) => label + writeCondition(it));
    if (groups.values().every(haveOneKind)) return groups;
  }
  return new Map();
}

function weighKind(
  label: string,
  { message, kind }: Classified,
  all: readonly Sighting[],
  { certain }: Context,
): Evidence {
  // A program has many other messages with such words in their names.
  const isSecondOfKind = certain.has(kind) || /heart.*(response|reply)/i.test(`${label} ${kind}`);
  // The same type may answer a pre-vote too. That says nothing about its other uses.
  const claimsNothing = ({ plan }: Sighting) => plan.kind === "Other" || plan.kind === "PreVote";
  if (isSecondOfKind && message.plan.kind === "Other" && all.every(claimsNothing)) return "none";

  const isByRequest = message.plan.kind !== "Other" && findTopic(label) === undefined;
  return isByRequest || kind === "PreVote" ? "values" : "name";
}

/** The rules for messages find such a reply by its id. In a call, it needs a type of its own. */
function guessReplyToPreVote(messages: readonly Sighting[]): readonly Guess[] {
  const reply = messages.find(
    ({ plan, request, read }) =>
      plan.kind === "RequestVoteResponse" && request === "PreVote" && read.preVote === undefined,
  );
  if (reply === undefined) return [];

  const mayHaveFlag = reply.unknown.keys().some((it) => /pre|dry/i.test(it));
  return mayHaveFlag
    ? []
    : [makeGuess(`${writeLabel(reply.plan)} after PreVote=PreVote`, reply.logged)];
}

/** A transport may confirm each request too. Then only a trial shows which type is the reply. */
function weakenRivals(guesses: readonly Guess[]): readonly Guess[] {
  const vague = guesses.filter((guess) => makesReply(guess) && !findTopic(writeLabel(guess)));
  const hasRival = (guess: Guess) =>
    vague.includes(guess) && vague.some((other) => other !== guess && other.right === guess.right);

  return guesses.map((guess) => (hasRival(guess) ? { ...guess, evidence: "none" } : guess));
}

/** In a trace without snapshots, any unknown type with a term and two more numbers may be one. */
export function guessSnapshots(census: Census): readonly Guess[] {
  if (hasKind(census, "InstallSnapshotRequest")) return [];

  return census.groups.flatMap(({ kind, prefix, sightings }) => {
    const found = kind === "Other" && sightings.filter(isReadByKeys).find(hasNumbersOfSnapshot);
    return found
      ? makeGuess(`${prefix.slice(0, -1)}=InstallSnapshotRequest`, found.logged, "none")
      : [];
  });
}

function hasNumbersOfSnapshot({ logged }: Sighting): boolean {
  const numbers = listValuesIn(logged)
    .filter(([path, value]) => isNumber(value) && !["id", "from", "to", "type"].includes(path))
    .map(([path]) => splitName(path));
  return numbers.length > 2 && numbers.includes("term");
}
