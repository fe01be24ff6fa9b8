/** Names the rule of the paper that a failed call breaks. It decides nothing: the call has failed. */
import type { Mismatch } from "../../safety/faults.ts";
import type { CallJudge, Failure } from "../../safety/judge.ts";
import { NOTES, type NoteKind } from "../../safety/notes.ts";
import { cut } from "../text.ts";
import { ELECTIONS } from "./elections.ts";
import { neverSent } from "./logging.ts";
import { keptConflict, REPLICATION, wronglyAccepted } from "./replication.ts";
import type { Diagnosis, Scene } from "./scene.ts";

export function diagnosisOf(judge: CallJudge, failure: Failure): Diagnosis {
  const { fault, s } = failure;
  const who = s.name;
  if (fault.kind === "notSent") return neverSent(judge, failure.call);
  if (fault.kind === "note") {
    const instead = "This is safe. Without --strict it is a note, and the check continues.";
    return [fault.name, `${who} ${NOTES[fault.name as NoteKind][1]}.`, instead];
  }
  const args = fault.kind === "notEnabled" ? (fault.step.args as readonly number[]) : [];
  const earlier = judge.history.map(({ call }) => call).filter(({ server }) => server === who);
  const scene = { ...failure, cluster: judge.cluster, who, args, earlier };
  if (fault.kind === "mismatch") return ofMismatch(scene, fault);
  const { name, text = name } = fault.guard;
  for (const suspect of [ELECTIONS[name] ?? REPLICATION[name] ?? []].flat()) {
    const found = suspect(scene);
    if (found !== null) return found;
  }
  if (fault.step.action === "SendEntries") {
    const facts = `The request reaches index ${Math.max(args[1] ?? 0, args[2] ?? 0)}, and ${who}'s log ends at index ${s.lastIndex}.`;
    return ["prevLogIndex", facts, "It should send only entries of its log."];
  }
  return [
    name || fault.step.action,
    `${fault.step.action} needs ${text}.`,
    "It should not take this step here.",
  ];
}

function ofMismatch(scene: Scene, { name, part, expected, actual, message }: Mismatch): Diagnosis {
  const { who, s, cluster } = scene;
  const [right, wrong] = [expected, actual].map((value) => cut(String(value ?? "nothing"), 200));
  if (name === "applied") {
    return [
      name,
      `As ${part}, ${who} had to apply ${right}. It applied ${wrong}.`,
      "It should apply the committed entries of its log in order, each once.",
    ];
  }
  if (message === undefined) {
    const own: Diagnosis = [
      name,
      `By the earlier lines and the messages, ${part} is ${right}. This line has ${wrong}.`,
      name === "log"
        ? "It should store each entry as its leader made it, in the leader's term."
        : `${part} should be ${right}.`,
    ];
    return name === "log" ? (wronglyAccepted(scene) ?? keptConflict(scene) ?? own) : own;
  }
  if (expected === null) {
    return [
      name,
      `${who} has received no request of ${message.to} in term ${s.term}.`,
      "It should send its vote to the candidate that asked.",
    ];
  }
  if (
    part === "term" &&
    message.type === "AppendEntriesRequest" &&
    s.past.get(message.term)?.asLeader
  ) {
    return [
      "FollowersIssueNoRequests",
      `${who} no longer leads term ${message.term}. While it led, its log or its commit index did not reach as far as this request says.`,
      "It should read its term, its log and its commit index at one moment, while it leads.",
    ];
  }
  const { prevLogIndex = 0, entries = [] } = message;
  const fitsAfter = (index: number) =>
    index >= 0 &&
    index + entries.length <= s.lastIndex &&
    entries.every((entry, place) =>
      cluster.commands.shows(s.entryAt(index + 1 + place), entry, false),
    );
  const meant = fitsAfter(prevLogIndex)
    ? undefined
    : [prevLogIndex + 1, prevLogIndex - 1].find(fitsAfter);
  if (meant !== undefined && entries.length > 0) {
    return [
      name,
      `The message has the prevLogIndex ${prevLogIndex}, and the entries are those after index ${meant}.`,
      `It should send these entries with a prevLogIndex of ${meant}.`,
    ];
  }
  const where = part === "prevLogTerm" ? ` at index ${prevLogIndex}` : "";
  return [
    name,
    `In the ${message.type} to ${message.to}, ${part} is ${wrong}. ${who} has ${right}${where}.`,
    `It should send ${part} ${right}.`,
  ];
}
