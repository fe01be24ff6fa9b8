/** The table of names that a certificate brings: what the lenient decoders make of each name. */
import type { Names } from "../kernel/certificate.ts";
import { OWN_NAMES, type Place } from "../kernel/reader.ts";
import { fieldsOf } from "../read/files/fields.ts";
import { isPreVote, messageType, nameOfType } from "../read/lenient/messages.ts";
import { normalizeName } from "../read/lenient/spelling.ts";
import { roleOfCall } from "../read/lenient/values.ts";

const SENDER = "candidateid leaderid candidate leader sender source src";
const COMMAND = "data value op cmd";
const RECEIVER = "receiver destination dest dst target";

/** By place and by the format's own name: other names, in lower case and without punctuation. */
const ALIASES: Partial<Record<Place, Readonly<Record<string, string>>>> = {
  state: {
    currentTerm: "term",
    votedFor: "vote",
    role: "state",
    log: "entries",
    votesGranted: "votes",
  },
  message: { from: SENDER, to: RECEIVER, voteGranted: "granted", leaderCommit: "commitindex" },
  entry: { command: COMMAND },
  applied: { command: COMMAND },
};

/** Answers the kernel's questions about names. */
export const lenientNames: Names = (place, logged, object) => {
  try {
    if (place === "type") return typeOf(fieldsOf(object));
    if (place === "role") return roleOfCall(object);
  } catch {
    // The decoders report such a name. For the kernel it is unknown.
    return undefined;
  }
  const name = normalizeName(logged);
  const own = [...OWN_NAMES[place as Place]].find(
    (each) => !each.startsWith("$") && normalizeName(each) === name,
  );
  if (own === undefined && isOnlyContent(place, fieldsOf(object))) return "command";
  const aliases = Object.entries(ALIASES[place as Place] ?? {});
  return own ?? aliases.find(([, others]) => others.split(" ").includes(name))?.[0];
};

/** Whether an entry has one field besides its term and its index. That is then its command. */
function isOnlyContent(place: string, entry: Readonly<Record<string, unknown>>): boolean {
  const names = Object.keys(entry).map(normalizeName);
  const isEntry = place === "applied" || (place === "entry" && names.includes("term"));
  return isEntry && names.filter((it) => it !== "term" && it !== "index").length === 1;
}

function typeOf(message: Readonly<Record<string, unknown>>): string | undefined {
  const name = normalizeName(String(nameOfType(message)));
  // The answer holds for all messages with this name and these fields, whatever their `preVote` is.
  const withoutFlag = Object.fromEntries(
    Object.entries(message).filter(([key]) => normalizeName(key) !== "prevote"),
  );
  if (isPreVote(withoutFlag)) return "PreVote";
  // The reply to a snapshot in Figure 13 of the paper has no field that shows its type.
  const isTermAlone = Object.keys(message).every((key) =>
    /^(term|from|to|id)$/.test(normalizeName(key)),
  );
  const type = isTermAlone ? "AppendEntriesResponse" : (messageType(withoutFlag) ?? undefined);
  const mayBeToSnapshot =
    name.includes("snap") || (isTermAlone && name !== "appendentriesresponse");
  const isToSnapshot = type === "AppendEntriesResponse" && mayBeToSnapshot;
  return isToSnapshot ? "InstallSnapshotResponse" : type;
}
