/**
 * What a trace may say under a name that was not read. A field that no message of its kind has,
 * beside such a name, is unknown. If some message has it, the others leave out a 0, which is known.
 */
import type { MessageKind } from "../../kernel/canonical.ts";
import { type Fields, isObject } from "../../kernel/json.ts";
import {
  type Census,
  hasKind,
  hasUnknownType,
  listSightings,
  type Sighting,
} from "../../read/mapping/census.ts";
import { isStated } from "../../read/mapping/guess/fields.ts";
import { writeType } from "../../read/mapping/spellings.ts";
import { listLeaves, measure } from "../../read/mapping/values.ts";
import { splitName } from "../../read/mapping/words.ts";
import type { Accusation, Unknown } from "../../verdict/findings.ts";
import { Question } from "../../verdict/question.ts";
import { nameSome, writeOptions } from "./ask.ts";
import { bearsOn } from "./effects.ts";

const ABOUT_LOG_END = ["LogIsUpToDate", "LastTermsDiffer", "LogIsAtLeastAsLong", "ClaimsOwnLog"];
const ONLY_ABOUT_VOTES = `VoteIsFree VoteInLargerTerm VoteIsOfThisTerm VoteIsGranted VoteIsRecorded
  LeaderVotedForItself RecoveredVotedFor TermOfElection LogIsUpToDate`.split(/\s+/);
const COUNTING_VOTERS = [
  "IsMajority",
  "VoterSets",
  "IsOneVoterApart",
  "SnapshotHasVoters",
  "LeaderIsConfirmed",
];

/** What the messages do that every run needs. */
const PURPOSES: Partial<Record<MessageKind, string>> = {
  RequestVoteRequest: "asks for a vote",
  RequestVoteResponse: "grants a vote",
  AppendEntriesRequest: "carries entries",
  AppendEntriesResponse: "says how much of the log its sender has, as a Fetch does",
};

type Concerns = (accusation: Accusation) => boolean;

const isAboutLogEnd: Concerns = ({ rule }) => ABOUT_LOG_END.includes(rule);
const isAboutVotes: Concerns = ({ rule }) =>
  rule === "IsMajority" || ONLY_ABOUT_VOTES.includes(rule);

/** Among calls, IsMajority also counts the copies of an entry. */
const isAboutLogs: Concerns = ({ rule, call }) =>
  rule === "IsMajority"
    ? call !== undefined && call.received?.type !== "RequestVoteResponse"
    : !ONLY_ABOUT_VOTES.includes(rule);

/** Among calls, a missing term fits any entry. */
const comparesTerms: Concerns = (it) => it.call === undefined && isAboutLogs(it);

/** Whether an unread value may be the field, and may differ from its default. */
type Fits = (value: unknown) => boolean;

const isAnything: Fits = () => true;
const isPositive: Fits = (value) => typeof value !== "boolean" && measure(value) > 0;
const isContent: Fits = (value) => typeof value === "object" && Object.keys(value ?? {}).length > 0;

type Need = readonly [kind: MessageKind, field: string, Fits, Concerns];

/** The fields of messages, and the accusations that may rest on each. */
const NEEDS: readonly Need[] = [
  ["RequestVoteRequest", "lastLogIndex", isAnything, (it) => isAboutVotes(it) || isAboutLogEnd(it)],
  ["RequestVoteRequest", "lastLogTerm", isPositive, isAboutLogEnd],
  ["RequestVoteResponse", "voteGranted", isAnything, isAboutVotes],
  ["AppendEntriesRequest", "prevLogIndex", isAnything, isAboutLogs],
  ["AppendEntriesRequest", "prevLogTerm", isPositive, comparesTerms],
  ["AppendEntriesRequest", "entries", isContent, isAboutLogs],
  ["AppendEntriesRequest", "leaderCommit", isPositive, ({ rule }) => rule === "MayApply"],
  ["AppendEntriesResponse", "success", isAnything, isAboutLogs],
  ["InstallSnapshotRequest", "lastIncludedIndex", isPositive, isAboutLogs],
  ["InstallSnapshotRequest", "lastIncludedTerm", isPositive, isAboutLogs],
];

/** They look at the census only if there is an accusation. */
export function listUnread(census: Census): readonly Unknown[] {
  const askers = [
    (it: Accusation) => askAboutMembers(census, it),
    (it: Accusation) => askAboutSnapshotIndex(census, it),
    ...NEEDS.map((need) => (it: Accusation) => askAboutField(census, need, it)),
  ];

  // A receipt is compared with its sending, and both have the same names.
  const isSettled = ({ rule, doubt }: Accusation) => rule === "WasSent" || doubt !== null;
  return askers.map((ask) => ({ askAbout: (it) => (isSettled(it) ? null : ask(it)) }));
}

function askAboutField(
  census: Census,
  [kind, field, fits, concerns]: Need,
  accusation: Accusation,
): Question | null {
  if (!concerns(accusation) || !bearsOn({ place: "message", field }, accusation)) return null;
  if (!hasKind(census, kind)) return kind in PURPOSES ? askAboutKind(census, kind) : null;

  const groups = census.groups.filter((group) => group.kind === kind);
  const sightings = groups.flatMap((group) => group.sightings);
  if (
    sightings.some(({ read }) => read[field] !== undefined) ||
    isStated(field, { sightings }, census)
  )
    return null;

  const first = sightings.find(({ unknown }) => [...listLeaves(unknown).values()].some(fits));
  if (first === undefined) return null;

  const listPaths = (some: readonly Sighting[]) => [
    ...new Set(some.flatMap((it) => [...it.unknown.keys()])),
  ];
  const ignores = groups.flatMap((group) =>
    listPaths(group.sightings).map((path) => `${group.prefix}ignore=${path}`),
  );
  return new Question(first, {
    problem: `no ${kind} has ${field}, and the check does not know ${nameSome(listPaths(sightings))}`,
    remedy: `Log ${field} under that name. lockstep check can also map it with ${field}=PATH, or ignore a name that says nothing about it`,
    options: writeOptions(ignores),
  });
}

function askAboutKind(census: Census, kind: MessageKind): Question | null {
  // The messages of ReadIndex have no kind, but their purpose is known.
  const isForReads = ({ name }: Sighting) => splitName(name).includes("read index");
  const others = listSightings(census, "message").filter(
    (it) => hasUnknownType(it, census) && !isForReads(it),
  );
  const [first] = others;
  if (first === undefined) return null;

  const advice = Object.entries(PURPOSES)
    .filter(([each]) => !hasKind(census, each))
    .map(([each, purpose]) => `If a message ${purpose}, log it as ${each}.`);
  const types = [...new Set(others.map(({ name }) => writeType(name)))];
  return new Question(first, {
    problem: `no message was read as ${kind}, and the check does not know ${nameSome(types)}`,
    remedy: `${advice.join(" ")} Or map it as in TYPE=${kind}. Ignore the other types`,
    options: writeOptions(types.map((type) => `${type}=ignore`)),
  });
}

/** An unknown number in a state may say where its log begins. */
function askAboutSnapshotIndex(census: Census, accusation: Accusation): Question | null {
  if (!bearsOn({ place: "state", field: "snapshotIndex" }, accusation)) return null;

  const states = listSightings(census, "state");
  if (
    !hasKind(census, "InstallSnapshotRequest") ||
    states.some(({ read }) => read.snapshotIndex !== undefined)
  )
    return null;

  const hasNumber = (value: unknown) =>
    typeof value !== "string" && /[1-9]/.test(JSON.stringify(value));
  for (const state of states.filter(({ read }) => read.log)) {
    const [path] = [...state.unknown].find(([, value]) => hasNumber(value)) ?? [];
    if (path === undefined) continue;

    return new Question(state, {
      problem: `the trace has snapshots, no state has snapshotIndex, and the check does not know ${path}`,
      remedy: `Log snapshotIndex, or map it with state.snapshotIndex=PATH. If each log begins at its first entry, ignore ${path}`,
      options: writeOptions([`state.ignore=${path}`]),
    });
  }
  return null;
}

/** Harm does not depend on who the voters are. */
function askAboutMembers(census: Census, { kind, rule }: Accusation): Question | null {
  if (kind === "harm") return null;

  const change =
    findChangeOfLibrary(census) ??
    (COUNTING_VOTERS.includes(rule) ? findListOfMembers(census) : undefined);
  if (change === undefined) return null;

  return new Question(change, {
    problem: "an entry seems to change the members, and its voters were not read",
    remedy:
      'Log "configuration":{"voters":[…]} in it, or map them with entry.configuration.voters=PATH. For a list of objects, write PATH.*.id',
  });
}

/** A library's changes of members are bytes to us. Those of term 1 only set the first voters. */
function findChangeOfLibrary(census: Census): Sighting | undefined {
  const types = [...census.mapping.speller.libraries.used].flatMap(({ changes = [] }) => changes);
  const isChange = (entry: Fields) =>
    Object.entries(entry).some(([key, it]) => /type$/i.test(key) && types.includes(`${it}`));

  return listSightings(census, "entry").find(
    ({ read, logged }) => Number(read.term) > 1 && !read.configuration && isChange(logged),
  );
}

const LIST_OF_MEMBERS = /"\w*(members|voters|servers|peers|nodes)\w*":\[[^\]]/i;

/** An entry that lists members beside its command, if no entry has voters that the check reads. */
function findListOfMembers(census: Census): Sighting | undefined {
  const entries = listSightings(census, "entry");
  const hasVoters = (it: unknown) =>
    isObject(it) && Object.keys(it).some((key) => key.toLowerCase() === "voters");
  if (entries.some(({ read }) => hasVoters(read.configuration))) return undefined;

  return entries.find(({ read: { command, ...others } }) =>
    LIST_OF_MEMBERS.test(JSON.stringify(others)),
  );
}
