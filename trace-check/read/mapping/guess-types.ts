/** Guesses where a line has its parts, and what each type of message is. */
import { isKind, listFields } from "../../kernel/canonical.ts";
import { isObject, nameOf } from "../../kernel/json.ts";
import { NO_TYPE, writeKeys } from "../../kernel/notation.ts";
import { typeNamed } from "../lenient/messages.ts";
import { normalizeName } from "../lenient/spelling.ts";
import { type Guess, makeGuess, NEGATIVE, POSITIVE, STATE_DIGEST, splitName } from "./guess.ts";
import { writeType } from "./spellings.ts";
import { groupBy, listFieldsIn, listLeaves, type Sighting, type Survey } from "./survey.ts";

/** By the field of a line: its usual names, which are also those of such a kind of line. */
const PARTS = Object.entries({
  sent: /^(sent|sends?|sending|out|outbox|outgoing|outbound|outputs?|tx|emit(ted)?|msgs|messages|replies)( msgs| messages| out)?$/,
  received: /^(receiv(ed?|ing)|recvd?|rcvd?|in|incoming|inbound|input|rx|got|deliver(ed)?)$/,
  applied:
    /^(appl(y|ied|ies)|exec(uted?)?|commit|fsm|sm|state machine)( appl\w+| entries| entry| commands?| cmds?)?$/,
  restarted: /^(restart|(re)?boot|recover|reopen|crash)(ed|y)?$/,
});
const SERVER = /^(node|server|replica|self|me|host|member|peer|process)?( ?(id|name))?$/;
const TAG = /^(type|kind|tag|method|name|class|op|action|cmd|command|variant|t|)( type| name)?$/;

/** A field with more values than this is no kind of a line. */
const MAX_MARKS = 8;

const findPart = (name: string) => PARTS.find(([, names]) => names.test(splitName(name)))?.[0];

/** The requests of clients and the answers to them have an id, but no term and no peer. */
function findClientPart(name: string, values: readonly unknown[]): string | undefined {
  const isOfClient = (it: unknown) =>
    isObject(it) &&
    Object.keys(it).length <= 3 &&
    Object.keys(it).some((key) => /id$/i.test(key)) &&
    !/"(to|term|type|kind)":/i.test(JSON.stringify(it));
  if (values.length === 0 || !values.every(isOfClient)) return undefined;
  if (/^(client.?)?(requests?|proposals?|proposed|submitted)$/i.test(name)) return "asked";
  return /^(client.?)?(repl(y|ies)|responses?|answers?)$/i.test(name) ? "answered" : undefined;
}

export function guessLines(
  { groups, mapping }: Survey,
  servers: readonly string[],
  hasServer: boolean,
): readonly Guess[] {
  const lines = groups.find(({ place }) => place === "line")?.sightings ?? [];
  const lacks = (field: string) => lines.every(({ read }) => read[field] === undefined);
  const fields = groupBy(
    lines.flatMap(({ unknown }) => [...unknown]),
    ([path]) => path,
  );
  const guesses: Guess[] = [];
  for (const [path, all] of fields) {
    const values = all.flatMap(([, value]) => value ?? []);
    const [value] = values;
    const part =
      findClientPart(path, values) ??
      (splitName(path) === "" && !lacks("sent")
        ? "received"
        : /^deliver/i.test(path) && !lacks("received")
          ? "applied"
          : findPart(path));
    const isServer = value !== undefined && values.every((it) => servers.includes(nameOf(it)));
    const isWhole = part === "applied" && all.some(([, it]) => Array.isArray(it) && it.length > 0);
    if (isServer && !hasServer && lacks("server") && all.length === lines.length)
      return [
        makeGuess(`line.server=${path}`, value, SERVER.test(splitName(path)) ? "name" : "values"),
      ];
    if (
      part &&
      lacks(part) &&
      (part === "restarted" ? typeof value === "boolean" : isObject(value) || isWhole)
    )
      guesses.push(makeGuess(`line.${part}=${path}`, value));
    // Any flag, and any rare word or number, may mark a restart. A trial decides.
    const marks = [...groupBy(values, nameOf)].filter(
      ([word]) => /^\w{1,20}$/.test(word) && word !== "false",
    );
    const isOpen =
      !part &&
      !isServer &&
      lacks("restarted") &&
      !mapping.statedTexts.includes("line.restarted=restarted");
    for (const [word, its] of isOpen && marks.length <= MAX_MARKS ? marks : [])
      if (its[0] === true || its.length * MAX_MARKS < lines.length)
        guesses.push(
          makeGuess(`line.restarted=${path}${its[0] === true ? "" : `=${word}`}`, its[0], "none"),
        );
    const isBesideApplied = ({ unknown, read }: Sighting) =>
      !unknown.has(path) || isObject(read.applied);
    if (STATE_DIGEST.test(splitName(path)) && lines.every(isBesideApplied))
      guesses.push(makeGuess(`line.applied.stateDigest=${path}`, value));
    const parts = new Set(
      values.map((it) => typeof it === "string" && it.length < 20 && findPart(it)),
    );
    if (lacks("sent") && parts.has("sent") && mapping.typeRules.line.length === 0)
      guesses.push(makeGuess(`line.type=${path}`, value));
    const restart = values.find(
      (it) => typeof it === "string" && it.length < 20 && findPart(it) === "restarted",
    );
    if (restart && lacks("restarted") && !(lacks("sent") && parts.has("sent")))
      guesses.push(makeGuess(`line.restarted=${path}=${restart}`, restart, "none"));
    for (const [field, end] of isServer
      ? ([
          ["sent", "to"],
          ["received", "from"],
        ] as const)
      : []) {
      const messages = lines.flatMap(({ read }) => read[field] ?? []);
      const isEnd = new RegExp(`^(peer|remote|${end === "to" ? "to|dst|dest" : "from|src"})`, "i");
      if (isEnd.test(path) && messages.some((it) => isObject(it) && !(end in it)))
        guesses.push(makeGuess(`line.${field}.${end}=${path}`, value));
    }
  }
  for (const [name, [first]] of groupBy(lines, (it) => it.name)) {
    const part = findPart(name);
    if (part === undefined || first === undefined || first.read[part] !== undefined) continue;
    const isFlat = [...first.unknown.keys()].some((key) => /^(type|term|index)$/i.test(key));
    const [inner = "."] = (!isFlat && [...first.unknown].find(([, it]) => isObject(it))) || [];
    guesses.push(
      makeGuess(`${writeType(name)}:line.${part}=${part === "restarted" || inner}`, first.logged),
    );
  }
  return guesses;
}

/** A state may have another name, or its fields may stand beside `server`. */
export function guessState({ groups, isWire }: Survey): readonly Guess[] {
  const lines = isWire ? [] : (groups.find(({ place }) => place === "line")?.sightings ?? []);
  const states = groups.find(({ place }) => place === "state")?.sightings ?? [];
  const unknown = new Map(lines.flatMap((it) => [...it.unknown]));
  if (states.length > 0)
    return [...unknown].flatMap(([key, value]) => {
      const field = STATE_DIGEST.test(splitName(key))
        ? "stateDigest"
        : listFields("state").find((it) => normalizeName(it) === normalizeName(key));
      const isOpen = field && states.every(({ read }) => read[field] === undefined);
      return isOpen && (typeof value !== "string" || field !== "log")
        ? makeGuess(`line.state.${field}=${key}`, value)
        : [];
    });
  const isOfState = (path: string) => /\b(term|role|voted|commit|log)\b/.test(splitName(path));
  const holders = [...unknown].filter(
    ([, it]) =>
      isObject(it) && [...listLeaves(listFieldsIn(it)).keys()].filter(isOfState).length > 1,
  );
  const isFlat = holders.length > 1 || [...unknown.keys()].filter(isOfState).length > 1;
  if (!isFlat) return holders.map(([key, value]) => makeGuess(`line.state=${key}`, value));
  const role = lines.find(({ logged }) => typeof logged.state === "string")?.logged.state;
  return [
    makeGuess("line.state=.", Object.fromEntries(unknown)),
    ...(role ? [makeGuess("line.state.role=state", role)] : []),
  ];
}

function findTopic(words: string): "RequestVote" | "AppendEntries" | "InstallSnapshot" | undefined {
  if (/\b(client|forward\w*|propos\w*|read|command|transfer|join|fetch|pull)\b/.test(words))
    return undefined;
  if (/\b(vot(e[ds]?|ing)|campaign|elect\w*|rvr?|candida\w+)\b/.test(words)) return "RequestVote";
  if (/\b(snapshot|install)\b/.test(words)) return "InstallSnapshot";
  return /\b(app|append\w*|replicat\w*|heart ?beat|aer?|entries|log|sync)\b/.test(words)
    ? "AppendEntries"
    : undefined;
}

/** The words inside a wrapper that say what a message is, as in {"Vote":{}} or {"kind":"vote"}. */
function listTags({ logged, name }: Sighting): readonly string[] {
  if (findTopic(splitName(name)) !== undefined) return [];
  const leaves = [...listLeaves(listFieldsIn(logged))];
  const hasTerm = leaves.some(([path]) => /\..*term/i.test(path));
  const isTelling = (tag: string) => /^[A-Z][a-z]/.test(tag) || findTopic(splitName(tag));
  const tags = leaves.flatMap(([path, value]) => {
    const key = path.slice(path.lastIndexOf(".") + 1);
    const words = splitName(key);
    if (typeof value === "string") {
      const isInner = hasTerm && /^[^.]*\.(kind|method)$/.test(path);
      return TAG.test(words) && value !== name && (isInner || isTelling(value)) ? value : [];
    }
    const isVariant = /^[A-Z]|request|reply|append|heart/.test(key[0] + words) && isTelling(key);
    return isObject(value) && isVariant && !/\b(last|prev|id)\b/.test(words) ? key : [];
  });
  return [...new Set(tags)].slice(0, 2);
}

/** What a message is. Its name decides if it can, and otherwise its fields or its request. */
function guessKind(sighting: Sighting, label: string, mayBePreVote: boolean): string | undefined {
  const { logged, request, name } = sighting;
  const words = splitName(label);
  if (
    mayBePreVote &&
    /\bprev (request )?(vote|elect)|\b(poll|straw|trial|dry)|vote probe|probe vote/.test(words)
  )
    return "PreVote";
  const leaves = [...listLeaves(listFieldsIn(logged))].filter(([, it]) => !isObject(it));
  const names = leaves.map(([path]) =>
    splitName(
      path
        .split(".")
        .filter((it) => !label.split("/").includes(it))
        .join("."),
    ),
  );
  const has = (pattern: RegExp) => names.some((it) => pattern.test(it));
  const hasFlag = leaves.some(
    ([, it], at) =>
      typeof it === "boolean" &&
      [POSITIVE, NEGATIVE, /^(vote|reply)$/].some((word) => word.test(`${names[at]}`)),
  );
  const numbers = leaves.filter(
    ([, it], at) => typeof it === "number" && !/^(id|from|to|type)$/.test(`${names[at]}`),
  ).length;
  const hasPlace = has(/\b(prev|last|log|snapshot)\b.*\bterm/) || has(/\bentries$/);
  const asked =
    request?.endsWith("Request") && !hasPlace ? request.replace(/Request$/, "") : undefined;
  const isNamedReply =
    /\b(reply|aer|rvr)\b/.test(words) ||
    (POSITIVE.test(words) && !hasPlace) ||
    NEGATIVE.test(words);
  const topic = findTopic(words);
  if (request === "PreVote" && !hasPlace && typeNamed(name) === undefined) return "PreVote";
  if (topic !== undefined) {
    const isBare = typeNamed(name) === undefined && !/request|heart/.test(words) && numbers < 2;
    const isReply =
      isNamedReply ||
      (!hasPlace && (hasFlag || (isBare && (asked === topic || words.endsWith("vote")))));
    // A follower that asks for a snapshot may name the end of its own log.
    if (!isReply && ((!has(/term|index/) && numbers < 3) || words.startsWith("request snapshot")))
      return undefined;
    // The offset and the size of a chunk are no place in the log.
    if (
      !isReply &&
      topic === "InstallSnapshot" &&
      !has(/\b(last|snapshot|meta\w*)\b|. term$/) &&
      !leaves.some(([path]) => /index|idx/i.test(path))
    )
      return undefined;
    return `${topic}${isReply ? "Response" : "Request"}`;
  }
  // `success` may grant a vote too.
  if (
    asked === "RequestVote" &&
    sighting.plan.kind === "AppendEntriesResponse" &&
    typeNamed(name) === undefined
  )
    return "RequestVoteResponse";
  if (
    sighting.plan.kind !== "Other" ||
    /\b(client|forward\w*|propos\w*|read|command|timeout|fetch|pull)\b/.test(words)
  )
    return undefined;
  if (asked !== undefined) return `${asked}Response`;
  if (request !== undefined && !hasPlace) return undefined;
  if (has(/\bprev\b/) || (has(/\bentries$/) && has(/term/))) return "AppendEntriesRequest";
  if (has(/\bsnapshot\b.*(index|term)/)) return "InstallSnapshotRequest";
  if (hasFlag || (isNamedReply && has(/term/)))
    return has(/vote|grant/)
      ? "RequestVoteResponse"
      : has(/index/)
        ? "AppendEntriesResponse"
        : undefined;
  return hasPlace ? "RequestVoteRequest" : undefined;
}

/** Requests come first, because a reply may be known only by its request. */
export function guessTypes(
  { groups, mapping, isWire }: Survey,
  guessed: ReadonlySet<string>,
): readonly Guess[] {
  const messages = groups.flatMap(({ place, sightings }) => (place === "message" ? sightings : []));
  const typeField = guessTypeField(messages.filter(({ name }) => name === NO_TYPE));
  if (typeField.length > 0 && mapping.typeRules.message.length === 0) return typeField;
  const stated = new Set(
    [...mapping.stated].flatMap((it) => (it.field === "kind" ? it.selector?.text : [])),
  );
  const mayBePreVote = [...mapping.stated].every(({ field }) => field !== "preVote");
  const isOpen = ({ name, plan: { scope }, unknown }: Sighting) =>
    !isKind(name) &&
    !stated.has(scope) &&
    (scope?.endsWith("}") || (typeNamed(name) && unknown.size > 0));
  const certain = new Set<unknown>(
    messages.flatMap(({ plan: { scope, kind }, name }) =>
      guessed.has(`${scope}=${kind}`) || /heart/i.test(name) ? [] : kind,
    ),
  );
  const guesses: Guess[] = [];
  const byLabel = groupBy(messages, (it) => [it.name, ...listTags(it)].map(writeType).join("/"));
  for (const [label, all] of byLabel) {
    const kinds = new Map(
      all.map((it) => [
        it,
        (isOpen(it) && guessKind(it, label, mayBePreVote)) || `${it.plan.kind}`,
      ]),
    );
    const selectors = [
      () => label,
      (it: Sighting) => `${label} {${writeKeys(it.logged)}}`,
      (it: Sighting) => `${label} after ${it.request}`,
      (it: Sighting) =>
        `${label} {${writeKeys(it.logged)}}${it.request ? ` after ${it.request}` : ""}`,
    ];
    // The sample may lack the request of a reply.
    const decided = all.filter((it) => kinds.get(it) !== "Other" || it.request !== undefined);
    const isPure = ([selector, some]: [string, Sighting[]]) =>
      new Set(some.map((it) => kinds.get(it))).size === 1 && !selector.endsWith(" after undefined");
    // The bare name of a wrapper would also select the messages that have a tag.
    const isWrapper = [...byLabel.keys()].some((it) => it.startsWith(`${label}/`));
    const split = selectors
      .slice(Number(isWrapper))
      .map((select) => [...groupBy(decided, select)])
      .find((it) => it.every(isPure));
    for (const [selector, some] of split ?? []) {
      const changed = some.find((it) => kinds.get(it) !== it.plan.kind);
      if (changed === undefined) continue;
      const kind = `${kinds.get(changed)}`;
      if (
        kind === "PreVote" &&
        changed.plan.kind === "Other" &&
        changed.request === undefined &&
        !/pre/i.test(label)
      )
        continue;
      const isByRequest =
        changed.plan.kind !== "Other" && findTopic(splitName(label)) === undefined;
      // A program has many other messages with such words in their names.
      const isSecond =
        (certain.has(kind) || /heart.*(Response|reply)/i.test(label + kind)) &&
        all.every(({ plan }) => plan.kind === "Other");
      guesses.push(
        makeGuess(
          `${selector}=${kind}`,
          changed.logged,
          isSecond ? "none" : isByRequest || kind === "PreVote" ? "values" : "name",
        ),
      );
    }
  }
  // The rules for messages find such a reply by its id. In a call, it needs a type of its own.
  const unmarked = messages.find(
    ({ plan, request, read }) =>
      plan.kind === "RequestVoteResponse" && request === "PreVote" && read.preVote === undefined,
  );
  if (
    unmarked &&
    !isWire &&
    !mayBePreVote &&
    ![...unmarked.unknown.keys()].some((it) => /pre|dry/i.test(it))
  )
    guesses.push(
      makeGuess(
        `${unmarked.plan.scope?.replace(/ \{.*/, "")} after PreVote=PreVote`,
        unmarked.logged,
      ),
    );
  // A transport may confirm each request too. Then only a trial shows which type is the reply.
  const vague = guesses.filter(
    ({ entry }) =>
      entry.endsWith("Response") && !findTopic(splitName(entry.replace(/( |=).*/, ""))),
  );
  for (const rivals of groupBy(vague, ({ entry }) => entry.replace(/.*=/, "")).values())
    for (const guess of rivals.length > 1 ? rivals : [])
      guesses[guesses.indexOf(guess)] = { ...guess, evidence: "none" };
  const requests = guesses.filter(({ entry }) => !entry.endsWith("Response"));
  return requests.some(({ evidence }) => evidence !== "none") ? requests : guesses;
}

/** The field that all messages without a `type` have in its place. */
function guessTypeField(messages: readonly Sighting[]): readonly Guess[] {
  const leaves = messages.flatMap(({ logged }) => [...listLeaves(listFieldsIn(logged))]);
  for (const [path, all] of groupBy(leaves, ([it]) => it)) {
    const values = [...new Set(all.map(([, value]) => value))];
    const isWord = values.some((it) => typeof it === "string" && findTopic(splitName(it)));
    const isTag = isWord || (/(type|kind)$/i.test(path) && !isObject(values[0]));
    if (isTag && all.length === messages.length) return [makeGuess(`type=${path}`, values[0])];
  }
  return [];
}
