/** The names of a canonical trace. The rules, the search and the kernel know no others. */

const split = (text: string): readonly string[] => text.trim().split(/\s+/);

/** The fields of each object besides messages. An entry may have more, and they are compared. */
export const PLACES = {
  header: split(`format version servers voters witnesses goesByApplied commitQuorum reads allow
    firstIndex startIndex lateStart votersChange stores server execution group replay`),
  line: split(
    "server group seq initial restarted received sent state applied asked answered stored chaos",
  ),
  state: split(`currentTerm votedFor role log lastLogIndex lastLogTerm commitIndex lastApplied
    snapshotIndex snapshotTerm votesGranted matchIndex nextIndex stateDigest`),
  entry: split("term index command configuration $types"),
  configuration: split("voters newVoters voterSets learners"),
  applied: split("index command stateDigest"),
  asked: split("id command read"),
  answered: split("id index refused"),
};

export type Place = keyof typeof PLACES | "message";

const withEnvelope = (text: string) => split(`type from to id term commit commitTerm ${text}`);

/** The fields of each kind of message. The last two kinds claim nothing about votes or logs. */
export const KINDS = {
  RequestVoteRequest: withEnvelope("lastLogIndex lastLogTerm preVote"),
  RequestVoteResponse: withEnvelope("voteGranted preVote"),
  AppendEntriesRequest: withEnvelope("prevLogIndex prevLogTerm entries leaderCommit"),
  AppendEntriesResponse: withEnvelope("success matchIndex"),
  InstallSnapshotRequest: withEnvelope("lastIncludedIndex lastIncludedTerm done configuration"),
  InstallSnapshotResponse: withEnvelope("success"),
  PreVote: withEnvelope(""),
  Other: withEnvelope(""),
};

export type MessageKind = keyof typeof KINDS;

/** Further fields of replies. Only an entry of the mapping that names their type sets them. */
const RARE_FIELDS: Partial<Record<MessageKind, readonly string[]>> = {
  AppendEntriesResponse: split("prevLogIndex lastLogIndex"),
  InstallSnapshotResponse: split("matchIndex prevLogIndex lastLogIndex"),
};

export const ROLES = split("Follower Candidate Leader");

export function isKind(name: string): name is MessageKind {
  return Object.hasOwn(KINDS, name);
}

/** The fields of a place. For a message without a kind, those of all kinds. */
export function listFields(place: Place, kind?: MessageKind): readonly string[] {
  if (place !== "message") return PLACES[place];
  if (kind === undefined) return [...new Set(Object.values(KINDS).flat())];
  return [...KINDS[kind], ...(RARE_FIELDS[kind] ?? [])];
}

const FLAGS = [
  "success",
  "voteGranted",
  "done",
  "preVote",
  "restarted",
  "initial",
  "read",
  "refused",
];

/** What a field takes, if that is only one type of JSON. */
export function findValueType(place: Place, field: string): "number" | "boolean" | undefined {
  if (FLAGS.includes(field)) return "boolean";
  const isByPeer = place === "state" && /^(match|next)Index$/.test(field);
  return !isByPeer && /(term|index|leaderCommit|lastApplied)$/i.test(field) ? "number" : undefined;
}
