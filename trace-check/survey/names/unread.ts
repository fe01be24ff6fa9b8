/**
 * What a trace may say under a name that was not read. A field that no message of its kind has,
 * beside such a name, is unknown. If some message has it, the others leave out a 0, which is known.
 */
import type { MessageKind } from "../../kernel/read/canonical.ts";
import { isObject } from "../../kernel/read/json.ts";
import {
  type Census,
  hasKind,
  hasUnknownType,
  listSightings,
  type Sighting,
} from "../../read/mapping/census.ts";
import { isStated } from "../../read/mapping/guess/fields.ts";
import { isChange } from "../../read/mapping/library-names.ts";
import { writeType } from "../../read/mapping/spellings.ts";
import { listLeaves, measure } from "../../read/mapping/values.ts";
import { splitName } from "../../read/mapping/words.ts";
import { type Doubted, readsAny, type Value } from "../../verdict/doubt.ts";
import type { Accusation, Unknown } from "../../verdict/findings.ts";
import { Question } from "../../verdict/question.ts";
import { nameSome } from "./ask.ts";
import { listDoubted } from "./effects.ts";

/** What the messages do that every run needs. */
const PURPOSES: Partial<Record<MessageKind, string>> = {
  RequestVoteRequest: "asks for a vote",
  RequestVoteResponse: "grants a vote",
  AppendEntriesRequest: "carries entries",
  AppendEntriesResponse: "says how much of the log its sender has, as a Fetch does",
};

const LOG_END: readonly Value[] = ["logEnd", "claimedEntry"];
const VOTES: readonly Value[] = ["vote", "receivedVotes"];
const LOGS: readonly Value[] = ["log", "sentLog"];

/** Whether an unread value may be the field, and may differ from its default. */
type Fits = (value: unknown) => boolean;

const isAnything: Fits = () => true;
const isPositive: Fits = (value) => typeof value !== "boolean" && measure(value) > 0;
const isContent: Fits = (value) => typeof value === "object" && Object.keys(value ?? {}).length > 0;

type Need = readonly [kind: MessageKind, field: string, Fits, Doubted];

/** The fields of messages, and the values that are in doubt without each. */
const NEEDS: readonly Need[] = [
  ["RequestVoteRequest", "lastLogIndex", isAnything, [...VOTES, ...LOG_END]],
  ["RequestVoteRequest", "lastLogTerm", isPositive, LOG_END],
  ["RequestVoteResponse", "voteGranted", isAnything, VOTES],
  ["AppendEntriesRequest", "prevLogIndex", isAnything, LOGS],
  // Among calls, a missing term fits any entry.
  ["AppendEntriesRequest", "prevLogTerm", isPositive, ["sentLog"]],
  ["AppendEntriesRequest", "entries", isContent, LOGS],
  ["AppendEntriesRequest", "leaderCommit", isPositive, ["receivedCommit"]],
  ["AppendEntriesResponse", "success", isAnything, LOGS],
  ["InstallSnapshotRequest", "lastIncludedIndex", isPositive, LOGS],
  ["InstallSnapshotRequest", "lastIncludedTerm", isPositive, LOGS],
];

/** They look at the census only if there is an accusation. */
export function listUnread(census: Census): readonly Unknown[] {
  const unknowns: Unknown[] = [
    { doubts: ["history"], askAbout: () => askAboutMembers(findChangeOfLibrary(census)) },
    // Harm does not depend on who the voters are.
    {
      doubts: ["voters"],
      askAbout: ({ kind }) => (kind === "harm" ? null : askAboutMembers(findListOfMembers(census))),
    },
    {
      doubts: listDoubted({ place: "state", field: "snapshotIndex" }),
      askAbout: () => askAboutSnapshotIndex(census),
    },
    ...NEEDS.map(
      (need): Unknown => ({ doubts: need[3], askAbout: (it) => askAboutField(census, need, it) }),
    ),
  ];

  // A receipt is compared with its sending, and both have the same names.
  const isSettled = ({ reads, doubt }: Accusation) => reads.includes("message") || doubt !== null;
  return unknowns.map(({ doubts, askAbout }) => ({
    doubts,
    askAbout: (it) => (isSettled(it) ? null : askAbout(it)),
  }));
}

function askAboutField(
  census: Census,
  [kind, field, fits]: Need,
  accusation: Accusation,
): Question | null {
  if (!readsAny(accusation, listDoubted({ place: "message", field }))) return null;
  if (!hasKind(census, kind)) return kind in PURPOSES ? askAboutKind(census, kind) : null;

  const groups = census.groups.filter((group) => group.kind === kind);
  const sightings = groups.flatMap((group) => group.sightings);
  if (
    sightings.some(({ read }) => read[field] !== undefined) ||
    isStated(field, { sightings }, census)
  )
    return null;

  const first = sightings.find(({ unknown }) => listLeaves(unknown).values().some(fits));
  if (first === undefined) return null;

  const listPaths = (some: readonly Sighting[]) => [
    ...new Set(some.flatMap((it) => [...it.unknown.keys()])),
  ];
  return new Question(first, {
    cause: "unknownName",
    problem: `no ${kind} has ${field}, and the check does not know ${nameSome(listPaths(sightings))}`,
    remedy: `Log ${field} under that name. lockstep check can also map it with ${field}=PATH, or ignore a name that says nothing about it`,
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
    cause: "unknownName",
    problem: `no message was read as ${kind}, and the check does not know ${nameSome(types)}`,
    remedy: `${advice.join(" ")} Or map it as in TYPE=${kind}. Ignore the other types`,
  });
}

/** An unknown number in a state may say where its log begins. */
function askAboutSnapshotIndex(census: Census): Question | null {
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
      cause: "unknownName",
      problem: `the trace has snapshots, no state has snapshotIndex, and the check does not know ${path}`,
      remedy: `Log snapshotIndex, or map it with state.snapshotIndex=PATH. If each log begins at its first entry, ignore ${path}`,
    });
  }
  return null;
}

function askAboutMembers(change: Sighting | undefined): Question | null {
  if (change === undefined) return null;

  return new Question(change, {
    cause: "unreadVoters",
    problem: "an entry seems to change the members, and its voters were not read",
  });
}

/** A library's changes of members are bytes to us. Those of term 1 only set the first voters. */
function findChangeOfLibrary(census: Census): Sighting | undefined {
  const used = [...census.mapping.speller.libraries.used];
  return listSightings(census, "entry").find(
    ({ read, logged }) =>
      Number(read.term) > 1 && !read.configuration && used.some((it) => isChange(it, logged)),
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
