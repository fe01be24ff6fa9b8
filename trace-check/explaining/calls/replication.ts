/** Why a step about entries, commits or members was refused: by the name of its false guard. */
import { plainValue } from "../../judging/plain-values.ts";
import { indexOf, voterSets } from "../../safety/state.ts";
import { entriesText } from "./call-text.ts";
import { ofOtherTerm } from "./elections.ts";
import { type Diagnosis, namesOf, type Scene, type Suspects, votersOf } from "./scene.ts";

/** The request of this call, if the server had to refuse it. */
export function wronglyAccepted(scene: Scene): Diagnosis | null {
  const { who, before, call } = scene;
  const { type, prevLogIndex = 0, prevLogTerm } = call.received ?? {};
  if (call.sent.some(({ success }) => success === false)) return null;
  const stale = type === "RequestVoteRequest" ? null : ofOtherTerm(scene);
  if (stale !== null || type !== "AppendEntriesRequest") return stale;
  const own = before.termAt(prevLogIndex);
  const instead = "It should refuse the request.";
  if (own === undefined)
    return [
      "PreviousEntryExists",
      `The request follows on index ${prevLogIndex}, and ${who}'s log ended at index ${before.lastIndex}.`,
      instead,
    ];
  if (own === (prevLogTerm ?? own)) return null;
  return [
    "PreviousTermMatches",
    `${who}'s entry ${prevLogIndex} is of term ${own}, and prevLogTerm is ${prevLogTerm}.`,
    instead,
  ];
}

/** An entry that is still there, though the request of this call has another one. */
export function keptConflict({ who, s, before, call: { received } }: Scene): Diagnosis | null {
  const { lastIncludedIndex = 0, lastIncludedTerm = 0 } = received ?? {};
  if (
    lastIncludedIndex < before.lastIndex &&
    before.termAt(lastIncludedIndex) !== lastIncludedTerm
  ) {
    return [
      "SnapshotMatchesLog",
      `${who}'s entry ${lastIncludedIndex} conflicts with the snapshot, and it kept entries after it.`,
      "It should discard its whole log (Figure 13).",
    ];
  }
  const index = s.agreed + 1;
  const brought = received?.entries?.[index - 1 - (received.prevLogIndex ?? 0)]?.term;
  if (brought === undefined || (s.termAt(index) ?? brought) === brought) return null;
  return [
    "LogBeforeConflict",
    `${who} kept its entry ${index}, which conflicts with that of ${received?.from}.`,
    `It should remove its entries from index ${index} on before it appends those of ${received?.from}.`,
  ];
}

function brokenPromise(scene: Scene): Diagnosis {
  const { who, s, call, args } = scene;
  const lost = entriesText((args[0] ?? 0) + 1, s.promised);
  const how = s.commitIndex >= s.promised ? "acknowledged or committed" : "acknowledged";
  if (call.isRestart) {
    const isSnapshot =
      (call.state.snapshotIndex ?? Number.POSITIVE_INFINITY) < (s.shown.snapshotIndex ?? 0);
    return [
      isSnapshot ? "RecoveredSnapshotIndex" : "RecoveredLog",
      `${who} lost ${lost}, which it had ${how}.`,
      "It should store entries before it acknowledges them or counts itself for them.",
    ];
  }
  const rule = ERASED_BY[call.received?.type ?? ""] ?? "KeepsPromise";
  const facts = `${who} erased ${lost}, which it had ${how}. No leader showed a conflict there.`;
  const instead = `It should keep ${lost}, and erase only from the first entry that conflicts.`;
  return wronglyAccepted(scene) ?? [rule, facts, instead];
}

const ERASED_BY: Readonly<Record<string, string>> = {
  InstallSnapshotRequest: "SnapshotMatchesLog",
  AppendEntriesRequest: "EntriesAgree",
};

function acknowledgesTooMuch({ who, s, args }: Scene): Diagnosis {
  const has =
    (args[1] ?? 0) > s.lastIndex
      ? `Its log ends at index ${s.lastIndex}`
      : `Requests have shown its log to be the leader's up to index ${s.confirmed}`;
  return [
    "AcknowledgedIndex",
    `${who} acknowledged index ${args[1]}. ${has}.`,
    `It should acknowledge at most index ${s.confirmed}.`,
  ];
}

function entryFromDisk({ who, s, call }: Scene): Diagnosis | null {
  const { prevLogIndex = 0, entries = [] } = call.received ?? {};
  const { from = 1, entries: stored = [] } = call.state.log ?? {};
  const term = stored[s.lastIndex + 1 - from]?.term;
  const isBrought =
    term === undefined
      ? prevLogIndex + entries.length > s.lastIndex
      : entries.some((entry) => entry.term === term);
  if (!call.isRestart || isBrought) return null;
  return [
    "RecoveredLog",
    `${who} restarted with an entry ${s.lastIndex + 1} that its last line did not have, and that no request of its term brings.`,
    "It should store a truncation of its log before it continues, as it stores new entries.",
  ];
}

function entryFromNowhere({ who, s, call }: Scene): Diagnosis {
  const facts = `${who} does not lead term ${s.term}, and no request of that term brought an entry ${s.lastIndex + 1} that follows on its log.`;
  return call.received?.type === "AppendEntriesRequest"
    ? ["LogMatching", facts, "It should write each entry at the index that the request gives it."]
    : ["TakesCommands", facts, "It should append only entries that its leader sends."];
}

/** The reply of this call, if it must not count. */
function miscountedReply({ who, s, call: { received } }: Scene): Diagnosis | null {
  if (received?.type !== "AppendEntriesResponse") return null;
  if (received.success === false)
    return [
      "IsAcknowledgement",
      `${received.from} refused the request.`,
      "It should not count a refusal.",
    ];
  if (received.term === s.term) return null;
  return [
    "ResponseIsOfThisTerm",
    `The reply of ${received.from} is of term ${received.term}, and ${who} is in term ${s.term}.`,
    "It should count only replies of its own term.",
  ];
}

function unfoundedMatch(scene: Scene): Diagnosis {
  const { who, s, before } = scene;
  const [peer = 0, index] = scene.args;
  const name = namesOf(scene, [peer]);
  const known = s.matches[peer - 1] ?? 0;
  const facts = `${who}'s matchIndex of ${name} is ${index}. In term ${s.term}, ${name} has acknowledged ${known === 0 ? "no entry" : `up to index ${known}`} to it.`;
  const instead =
    before.role === "Leader"
      ? "It should set matchIndex to the end of the request that was acknowledged."
      : "A new leader should reset every matchIndex to 0.";
  return ["MatchIndexIsTrue", facts, instead];
}

function tooFewHolders(scene: Scene): Diagnosis {
  const { who, s, call } = scene;
  const [index = 0] = scene.args;
  const holders = s.matches.flatMap((match, place) => (match >= index ? [place + 1] : []));
  const { rule, text } = votersOf(scene, holders);
  const isOnlySent = index > (call.state.commitIndex ?? index);
  const claim = isOnlySent ? `${who} sent index ${index} as committed. ` : "";
  const facts = `${claim}By the replies that ${who} received in term ${s.term}, entry ${index} is on ${namesOf(scene, holders)}. ${text}`;
  return [rule, facts, `It should wait until a majority has acknowledged index ${index}.`];
}

function notCommitted(scene: Scene): Diagnosis {
  const { who, s, call, args, fault } = scene;
  const { received, state } = call;
  const action = fault.kind === "notEnabled" ? fault.step.action : "";
  const index = args[action === "SendSnapshot" ? 1 : args.length - 1] ?? 0;
  const known = `What it received shows entries up to index ${s.commitIndex} to be committed.`;
  if (index === state.snapshotIndex && index > (state.commitIndex ?? 0)) {
    return [
      "MayCompact",
      `${who} has a snapshot up to index ${index}. ${known}`,
      "It should compact only entries that it has applied.",
    ];
  }
  if (index !== state.commitIndex)
    return [
      "IsCommitted",
      `${who} sent index ${index} as committed. ${known}`,
      `It should send at most index ${s.commitIndex}.`,
    ];
  const instead = `Its commit index should be at most ${s.commitIndex}.`;
  const wrong = wronglyAccepted(scene);
  if (received?.type !== "AppendEntriesRequest" || received.leaderCommit === undefined)
    return wrong ?? ["IsCommitted", `${who}'s commitIndex is ${index}. ${known}`, instead];
  const bound =
    index > received.leaderCommit
      ? `, beyond leaderCommit ${received.leaderCommit}`
      : `. Requests have shown its log to be the leader's only up to index ${s.confirmed}`;
  const facts = `${who} raised commitIndex to ${index}${bound}.`;
  return wrong ?? keptConflict(scene) ?? ["CommitIndexWithin", facts, instead];
}

function changeTooFar(scene: Scene): Diagnosis {
  const { cluster, who, s, fault } = scene;
  const [, voters = [], newVoters = []] =
    fault.kind === "notEnabled" ? fault.step.args.map((each) => plainValue(each) as number[]) : [];
  const [old, joint] = voterSets(cluster.configurationOf(s));
  const facts = `${votersOf(scene, []).text} The new entry names ${namesOf(scene, voters)}.`;
  if (joint.length + newVoters.length > 0)
    return [
      "MayFollow",
      facts,
      "In a joint configuration, voters should be the old set and newVoters the new one.",
    ];
  const changed = [...old, ...voters].filter((id) => old.includes(id) !== voters.includes(id));
  if (changed.length > 1)
    return [
      "IsOneVoterApart",
      facts,
      "It should change one voter at a time, or use a joint configuration.",
    ];
  return [
    "OwnTermIsCommitted",
    `${who} has not committed an entry of term ${s.term}.`,
    "It should commit an entry of its term first.",
  ];
}

const STRAY_ENTRY = [entryFromDisk, wronglyAccepted, keptConflict, entryFromNowhere];

export const REPLICATION: Suspects = {
  RequestIsOfThisTerm: ofOtherTerm,
  PreviousTermMatches: STRAY_ENTRY,
  TakesCommands: STRAY_ENTRY,
  KeepsPromise: brokenPromise,
  AcknowledgedIndex: [wronglyAccepted, keptConflict, acknowledgesTooMuch],
  MatchIndexIsTrue: [miscountedReply, unfoundedMatch],
  MayCommit: [miscountedReply, tooFewHolders],
  IsCommitted: notCommitted,
  CommitIsNotAhead: ofOtherTerm,
  MayFollow: changeTooFar,
  MayBeOverwritten: (scene) =>
    ofOtherTerm(scene) ?? [
      "LeaderAppendOnly",
      `${scene.who} leads term ${scene.s.term}, and erased or replaced entries.`,
      "It should only append while it leads.",
    ],
  EntryIsOfThisTerm: ({ who, s, args: [index = 0] }) => [
    "EntryIsOfThisTerm",
    `Entry ${index} is of term ${s.termAt(index)}, and ${who} leads term ${s.term}.`,
    `It should wait until a majority has an entry of term ${s.term}.`,
  ],
  MayApply: ({ who, s, args }) => [
    "MayApply",
    `${who} applied up to index ${args[0]}. What it received shows entries up to index ${s.commitIndex} to be committed.`,
    "It should apply an entry only after it is committed.",
  ],
  LastAppliedGrows: ({ who, s, args }) => [
    "LastAppliedGrows",
    `${who}'s lastApplied went back from ${s.lastApplied} to ${args[0]}.`,
    "It should apply each entry once.",
  ],
  LatestChangeIsCommitted: ({ cluster, s }) => [
    "LatestChangeIsCommitted",
    `The change at index ${indexOf(cluster.configurationOf(s))} is not committed.`,
    "It should wait for that commit.",
  ],
  UsesMajorities: () => [
    "UsesMajorities",
    "The header declares a commitQuorum, and this entry changes the voters.",
    "Trace one or the other.",
  ],
};
