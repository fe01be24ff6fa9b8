/** Guesses which unknown field is a missing one, by its name and by its values. */

import { findValueType, KINDS, listFields } from "../../kernel/canonical.ts";
import { type Fields, isObject, nameOf } from "../../kernel/json.ts";
import { REQUEST_TERM } from "../../kernel/notation.ts";
import { typeNamed } from "../lenient/messages.ts";
import {
  type Guess,
  isMissing,
  isNumber,
  makeGuess,
  NEGATIVE,
  POSITIVE,
  splitName,
} from "./guess.ts";
import {
  type Group,
  groupBy,
  listFieldsIn,
  listLeaves,
  type Sighting,
  type Survey,
} from "./survey.ts";

const FLAG = [
  /\b(grant\w*|suc+e\w*)$/,
  POSITIVE,
  NEGATIVE,
  /\b(vote|reply|status|state|code|outcome)$/,
];
/** `msg` has no words. */
const COMMAND = [/\b(command|cmd|data|value|op\w*|payload|entry)$/, /^$/];
const CLIENT_ID = [/^((client )?request |call |op )?id$/];
const POSITION = "(?!.*\\b(term|commit|applied|time|leader id|node id|count)\\b)";
const namePosition = (...patterns: string[]) =>
  patterns.map((it) => new RegExp(`^${POSITION}${it}`));

/** By place and field: patterns for the words of its path, the best first. Earlier fields choose first. */
// biome-ignore format: one field a line
const NAMES: Readonly<Record<string, Readonly<Record<string, readonly RegExp[]>>>> = {
  message: {
    to: [/\b(to|dest\w*|dst|target|receiver|recipient)\b/, /\b(peer|remote)\b/],
    from: [/\b(from|source|src|sender|origin)\b/, /\b(peer|remote|server|node|follower|voter|leader|candidate)\b/],
    id: [/^(in )?reply to$/, /^((request|call|correlation|corr) )?id$|^xid$/],
    term: [/^(current )?term( id| index)?$/, /^(?!.*\b(prev|last|log|snapshot|commit|conflict|entry|meta\w*)\b).*\bterm\b/],
    preVote: [/^prev (vote|election)$/, /^(dry( run)?|prev|trial|probe|poll)$/],
    voteGranted: FLAG,
    success: FLAG,
    entries: [/\bentries$/, /\b(log|entry)$/],
    leaderCommit: [/^(?!.*\b(term|time|global|all)\b).*\bcommit\b/],
    prevLogTerm: [/\bprev\b.*\bterm\b|\bterm prev\b/, /^(?!.*commit).*\b(last|log)\b.*\bterm\b/],
    prevLogIndex: namePosition(".*\\bprev\\b.*\\b(index|id)$", ".*\\bprev\\b\\D*$", ".*\\b(last|log)\\b.*\\b(index|id)\\b", "((next|start|first) )?index$"),
    lastLogTerm: [/\b(last|log|prev)\b.*\bterm\b/],
    lastLogIndex: namePosition(".*\\b(last|log|prev)\\b.*\\bindex$", ".*\\b(last|log|index)\\b\\D*$"),
    lastIncludedTerm: [/\b(snapshot|last)\b.*\bterm\b/, /. term$/],
    lastIncludedIndex: namePosition("(?!.*conf).*\\blast\\b.*\\b(index|id)$", "(?!.*conf).*\\b(snapshot|meta\\w*|log) index$", "index$"),
    done: [/^(done|final|complete|finished|eof|last( chunk)?)$/],
    configuration: [/\b(conf\w*|members\w*)( state)?$/],
    matchIndex: namePosition(".*\\b(match\\w*|ack|acked|acknowledged)\\b"),
  },
  state: {
    currentTerm: [/^(?!.*\b(last|log|snapshot|commit|voted?|prev|leader|applied|start|first)\b).*\bterm( id| index)?$/],
    votedFor: [/\bvoted? (for|to|id|peer)\b/, /(^|(state|hard|persistent|durable) )voted?$/],
    role: [/(^|\b)(role|state|status|mode|type)$/],
    log: [/^(?!.*\b(pending|unstable|applied|commit)\b).*\b(log|entries|journal|wal)$/],
    commitIndex: [/^((\w+ )?state |volatile |log |last |quick |current |high )*commit( log| entry)?( index| id| to| up to)?$/, /^(?!.*\b(term|time|at|ms|leader|peers?|count|total|pending|global|target|next|config\w*|interval|timeout)\b).*\bcommit\b/],
    lastApplied: [/^((\w+ )?state |volatile |log |last |f?sm |machine )*(applied|apply|executed|delivered)( log)?( index| id| to)?$/, /^(?!.*\b(term|time|at|config\w*)\b).*\b(last applied|applied index)\b/],
    snapshotTerm: [/^(?!.*pending).*\bsnapshot\b.*\bterm$/, /^(log )?prev term$/],
    snapshotIndex: [/^(?!.*pending).*\bsnapshot\b.*\bindex$/, /^(log )?prev index$/],
    lastLogTerm: [/^(log )?last (log |entry )*(id )?term$/],
    lastLogIndex: [/^(log )?last (log |entry )*(id )?(index|id)$/],
  },
  entry: { term: [/^(entry |log )?term$/, /\bterm\b/] },
  applied: { index: [/^(command |log |entry )?index$/, /\b(index|id)$/], command: COMMAND },
  asked: { id: CLIENT_ID, command: COMMAND },
  answered: { id: CLIENT_ID, index: [/\bindex$/] },
};

/** If these are missing, the check takes them as 0, false or empty, or cannot read the object. */
const NEEDED =
  /^(term|voteGranted|success|entries|leaderCommit|(prevLog|lastLog|lastIncluded)(Index|Term))$/;
/** Parts of a path that only wrap the fields. */
const WRAPPER =
  /^$|\b(append|sync|replicate|request|reply|install|body|payload|params|header|campaign|heartbeat|data|content|event)\b/;

/** So many replies show which code is the usual one. */
const ENOUGH_REPLIES = 10;

/** An unknown path, and its values in the objects that lack a field. */
interface Candidate {
  readonly path: string;
  readonly words: string;
  readonly values: readonly (readonly [value: unknown, read: Fields])[];
}

const measure = (value: unknown) => (Array.isArray(value) ? value.length : Number(value));

/** @param refuted entries that a trial has spoken against */
export function guessFields(
  group: Group,
  survey: Survey,
  servers: readonly string[],
  refuted: ReadonlySet<string>,
): readonly Guess[] {
  const { place, kind, prefix, sightings } = group;
  if (kind === "Other" || kind === "PreVote") return [];
  const leaves = sightings.map((it) => listLeaves([...it.unknown, ...listMisfits(it)]));
  const guesses: Guess[] = [];
  const byValues: Guess[] = [];
  const taken = new Set<string>();
  for (const [field, patterns] of Object.entries(NAMES[place] ?? {})) {
    if (
      !(kind ? KINDS[kind] : listFields(place)).includes(field) ||
      isSettled(field, group, survey)
    )
      continue;
    const isNeeded =
      place !== "state" &&
      NEEDED.test(field) &&
      (field === "term" || kind !== "InstallSnapshotResponse");
    const isLogged = sightings.some((it) => hasField(it, field));
    // Only in a wire trace does a field that is sometimes missing get a value.
    const hasDefault = survey.isWire && kind !== undefined && (isNeeded || field === "matchIndex");
    if (isLogged && !hasDefault) continue;
    const found = listCandidates(field, sightings, leaves).flatMap((candidate) => {
      const isPayload = field === "command" && survey.mapping.payloads.includes(candidate.path);
      const rank = isPayload ? 0 : patterns.findIndex((it) => it.test(candidate.words));
      const source = taken.has(candidate.path)
        ? undefined
        : writeSource(field, candidate, rank >= 0, servers);
      const entry = `${prefix}${field}=${source}`;
      const [sample] =
        candidate.values.findLast(([it]) => it && measure(it) !== 0) ?? candidate.values[0] ?? [];
      return source === undefined || refuted.has(entry)
        ? []
        : { ...candidate, rank, entry, sample };
    });
    // A wrapper such as `syncOk`, or a number such as `matchedCount`, yields to a boolean.
    const isNoFlag = ({ path, words }: Candidate) =>
      patterns === FLAG &&
      found.some(
        (it) =>
          it.rank >= 0 &&
          typeof it.sample === "boolean" &&
          (it.path.startsWith(`${path}.`) || /\b(count|index|term)$/.test(words)) &&
          it.path !== path,
      );
    const isUnsure = (it: Candidate) => /index$/i.test(field) && /(offset|size)$/i.test(it.path);
    const [named] = found
      .filter(
        (it) =>
          it.rank >= 0 &&
          !isNoFlag(it) &&
          (place !== "state" ||
            (isPlausible(field, it) && (!isUnsure(it) || field === "snapshotIndex"))),
      )
      .sort(
        (a, b) =>
          Number(isUnsure(a)) - Number(isUnsure(b)) ||
          a.rank - b.rank ||
          a.path.length - b.path.length,
      );
    const isZero = (it: Candidate) => it.values.every(([value]) => !value || measure(value) <= 0);
    if (named !== undefined && !(isLogged && isZero(named))) {
      if (field !== "to") taken.add(named.path);
      // `ok` may say only that the call was handled, if another field can reject.
      const isVague = patterns === FLAG && found.length > 1 && !/grant/.test(named.words);
      const verdict =
        isVague &&
        /\b(ok|success)$/.test(named.words) &&
        found.find(
          (it) =>
            it !== named &&
            !/(kind|type|method)$/.test(it.words) &&
            it.values.some(
              ([value]) =>
                typeof value === "string" || (it.rank === 1 && typeof value === "boolean"),
            ),
        );
      const { entry, sample } = verdict || named;
      // A `msg_id` may count the messages of its sender. The id of a call is the same in its reply.
      const mayBeCounter = field === "id" && kind && !/rpc|call|corr/i.test(named.path);
      const isWeak =
        (field.startsWith("snapshot") && (named.rank > 0 || isUnsure(named))) ||
        verdict ||
        /=.*=/.test(entry) ||
        (field === "id" && kind);
      guesses.push(makeGuess(entry, sample, mayBeCounter ? "none" : isWeak ? "values" : "name"));
      continue;
    }
    // Terms change less often than indexes do.
    const countValues = (it: Candidate) => new Set(it.values.map(([value]) => value)).size;
    if (/term$/i.test(field)) found.sort((a, b) => countValues(a) - countValues(b));
    for (const it of found) {
      const isAlways =
        it.values.filter(([value]) => Number(value) > 0 || !kind).length === sightings.length;
      if (field === "term" && !isAlways) continue;
      const isFit = isNeeded && !isLogged && !isZero(it) && isPlausible(field, it);
      const mayMatter =
        (field === "matchIndex" && !/\b(term|commit)\b/.test(it.words)) ||
        (field !== "matchIndex" &&
          !isZero(it) &&
          (hasDefault || /^(snapshotIndex|log|command)$/.test(field)));
      // The places of a tuple have no names.
      if (isFit)
        byValues.push(
          makeGuess(
            it.entry,
            it.sample,
            /^\d$/.test(it.path) && found.length === 1 ? "name" : "values",
          ),
        );
      else if (mayMatter) guesses.push(makeGuess(it.entry, it.sample, "none"));
    }
    if (isNeeded && !isLogged)
      byValues.unshift(
        ...guessConstant(field, group, found.length > 0).filter(({ entry }) => !refuted.has(entry)),
      );
  }
  // Each guess by values narrows the next one, so a round makes only one.
  return [
    ...guesses,
    ...(guesses.some(({ evidence }) => evidence === "name") ? [] : byValues.slice(0, 1)),
  ];
}

function isSettled(field: string, { sightings }: Group, { mapping }: Survey): boolean {
  if (field === "to" || field === "from") {
    const isEnd = (it: Sighting) => hasField(it, "to") || hasField(it, "from");
    if (
      sightings.every(isEnd) &&
      (field === "from" || sightings.some((it) => !hasField(it, "from")))
    )
      return true;
  }
  // `a=a` says that the field has no other name.
  return sightings.some(({ plan, logged }) =>
    plan.rules.some(
      (it) =>
        it.field === field &&
        mapping.stated.has(it) &&
        (it.right === field ||
          it.source.paths.length === 0 ||
          it.source.read(logged) !== undefined),
    ),
  );
}

function hasField({ read, plan }: Sighting, field: string): boolean {
  const value = read[field];
  const type = findValueType(plan.place, field);
  if (field === "log" || field === "votedFor") return value !== undefined && !isObject(value);
  return type === "number"
    ? isNumber(value)
    : type === "boolean"
      ? typeof value === type
      : !isMissing(value);
}

/** The fields that have one of our names, and a value of another form. For an entry, all fields. */
function listMisfits(sighting: Sighting): readonly (readonly [string, unknown])[] {
  const { plan, logged, read } = sighting;
  if (plan.place === "entry") return hasField(sighting, "term") ? [] : listFieldsIn(logged);
  return plan.rules.flatMap(({ field, right }) =>
    isMissing(logged[right]) || logged[right] !== read[field] || hasField(sighting, field)
      ? []
      : [[right, logged[right]] as const],
  );
}

/** A path is another field if it differs from this one in some object that has both. */
function listCandidates(
  field: string,
  sightings: readonly Sighting[],
  leaves: readonly Map<string, unknown>[],
): readonly Candidate[] {
  const others = new Set<string>();
  const found = sightings.flatMap((sighting, position) => {
    const { read } = sighting;
    const own = [...(leaves[position] ?? [])].filter(([, value]) => !isMissing(value));
    // A rejection promises no index.
    if (field === "matchIndex" && read.success !== true) return [];
    if (!hasField(sighting, field)) return own.map(([path, value]) => ({ path, value, read }));
    for (const [path, value] of own) if (measure(value) !== measure(read[field])) others.add(path);
    return [];
  });
  return [...groupBy(found, ({ path }) => path)].flatMap(([path, all]) => {
    const parts = path.split(".").map(splitName);
    const words = parts.filter((it, at) => at === parts.length - 1 || !WRAPPER.test(it)).join(" ");
    return others.has(path)
      ? []
      : { path, words, values: all.map(({ value, read }) => [value, read] as const) };
  });
}

/** The right side of an entry. Undefined if the field cannot have these values. */
function writeSource(
  field: string,
  { path, words, values: all }: Candidate,
  isNamed: boolean,
  servers: readonly string[],
) {
  const values = [...new Set(all.map(([value]) => value))];
  const accept = (fits: (value: unknown) => boolean, source = path) =>
    values.every(fits) ? source : undefined;
  const isServer = (it: unknown) => servers.includes(nameOf(it));
  if (field === "to" || field === "from") return accept(isServer);
  if (field === "votedFor") return accept((it) => isServer(it) || !it || it === -1);
  if (field === "role")
    return values.some((it) => /lead|follow|candid/i.test(nameOf(it)))
      ? accept((it) => !isObject(it))
      : undefined;
  if (field === "configuration")
    return accept((it) => isObject(it) && Array.isArray(it.voters) && it.voters.every(isServer));
  if (field === "id" || field === "command") return path;
  if (field === "entries" || field === "log")
    return accept((it) =>
      Array.isArray(it)
        ? it.length === 0 || typeof it.at(-1) === "object"
        : field === "entries" && isNamed && isObject(it) && /entry$/.test(words),
    );
  if (findValueType("message", field) !== "boolean") {
    if (/^(leader|candidate|node|server|follower|peer|sender|group|cluster)( id)?$/.test(words))
      return undefined;
    const isNext =
      /\b(next|start|first)\b/.test(words) && field.endsWith("Index") && field !== "snapshotIndex";
    return accept(isNumber, isNext ? `${path}-1` : path);
  }
  const isNegative = NEGATIVE.test(words);
  if (values.every((it) => typeof it === "boolean")) return isNegative ? `!${path}` : path;
  if (field === "preVote" || field === "done")
    return isNamed ? accept(isNumber, `${path}=1`) : undefined;
  const word = values.find(
    (it) => typeof it === "string" && POSITIVE.test(splitName(it)) && !NEGATIVE.test(splitName(it)),
  );
  if (word !== undefined) return `${path}=${word}`;
  const [rejection] = values.filter((it) => typeof it === "string" && NEGATIVE.test(splitName(it)));
  if (rejection !== undefined && !isNegative && /(status|reply|outcome)$/.test(words))
    return `!${path}=${rejection}`;
  if (!isNamed) return undefined;
  // Most requests of a leader succeed. Most requests for votes need not.
  const isCode =
    /(outcome|reply|status|state|code|err|error|success)$/.test(words) && values.every(isNumber);
  if (field === "success" && isCode && all.length >= ENOUGH_REPLIES) {
    const [code] =
      [...groupBy(all, ([it]) => `${it}`)].find(([, its]) => its.length > all.length / 2) ?? [];
    if (code !== undefined && code !== "0") return `${path}=${code}`;
    if (code === "0" && !words.endsWith("success")) return `!${path}`;
  }
  if (isNegative || (/(code|status)$/.test(words) && values.includes(0)))
    return accept((it) => typeof it !== "string" || isNegative, `!${path}`);
  if (values.every(isObject)) return POSITIVE.test(words) ? `!${path}=null` : undefined;
  return /index/.test(words)
    ? undefined
    : accept((it) => it === 0 || it === 1 || it === -1, `${path}=1`);
}

/** Whether most values agree with the fields that are read already. A faulty Raft has exceptions. */
export function isPlausible(field: string, { values }: Pick<Candidate, "values">): boolean {
  const fits = ([value, read]: readonly [unknown, Fields]) => {
    const number = Number(value);
    if (field === "log")
      return (value as unknown[])
        .flat()
        .every((it) => typeof it !== "string" || Array.isArray((value as unknown[])[0]));
    if (findValueType("message", field) !== "number") return true;
    if (field === "term" || field === "currentTerm")
      return number >= Number(field === "term") && number < 1e6;
    if (field.endsWith("Term"))
      return (
        number <=
        Number(read.term ?? read.currentTerm ?? number) -
          Number(field === "lastLogTerm" && "term" in read)
      );
    if (field === "leaderCommit")
      return (
        "prevLogIndex" in read && number <= Number(read.prevLogIndex) + measure(read.entries ?? [])
      );
    if ("term" in read) return number > 0 === Number(read[field.replace("Index", "Term")]) > 0;
    const isWhole =
      Array.isArray(read.log) && typeof read.log[0] !== "number" && !field.startsWith("snap");
    return !isWhole || number <= measure(read.log) + Number(read.snapshotIndex ?? 0);
  };
  return (
    values.filter(fits).length >
    values.length * ("term" in (values[0]?.[1] ?? {}) && field !== "leaderCommit" ? 0.9 : 0.5)
  );
}

/** A reply may have its verdict in its name, and its term only in its request. */
function guessConstant(
  field: string,
  { prefix, kind, sightings }: Group,
  hasCandidates: boolean,
): readonly Guess[] {
  const [{ logged, request, name }] = sightings as [Sighting];
  if (!kind?.endsWith("Response")) return [];
  if (field === "term")
    return request ? [makeGuess(`${prefix}term=${REQUEST_TERM}`, logged, "values")] : [];
  const words = splitName(prefix.replace(/ \{.*| after .*/, ""));
  const isBare = !hasCandidates && typeNamed(name) === undefined;
  if (!NEGATIVE.test(words) && !(POSITIVE.test(words) && !hasCandidates) && !isBare) return [];
  return [makeGuess(`${prefix}${field}=${!NEGATIVE.test(words)}`, logged, "values")];
}
