/**
 * Why a trace has no verdict, and what the user does next. `--expect` takes these names, and
 * docs/reference/questions.md is made from this list. Each question needs a stored trace that gets it.
 */
import type { QuestionKind } from "../../src/trace/error.ts";
import type { MalformedTrace } from "../read/files/traces.ts";

interface ListedQuestion {
  /** Without a kind, the user must log something, or log it in another way. */
  readonly kind?: QuestionKind;
  /** For the manual: what the trace has. */
  readonly sign: string;
  /** For the manual: how a correct Raft comes to write that. */
  readonly excuse: string;
  /** The next step, in sentences without the last full stop. A question may say it more exactly. */
  readonly next: string;
}

const LIST = {
  // The start.
  lateStart: {
    kind: "lateStart",
    sign: "a leader, a later term or a `seq` above 1 in its first lines",
    excuse: "The recording [began late](../traces.md#traces-with-missing-lines).",
    next: "If the cluster has run before the first line, add --late-start",
  },
  unexplainedStart: {
    sign: "`lateStart`, and a first call of a server that no earlier lines can explain",
    excuse: "The assumed lines are not the real ones.",
    next: 'If no line is missing, remove "lateStart". Otherwise begin the lines of all servers at one moment',
  },
  earlierAttempt: {
    sign: "`lateStart`, and a stale read or a rejected command that runs",
    excuse: "The client had sent that request before the trace began.",
    next: "If your clients retry, begin the trace before the first attempt of this request",
  },
  wrongInitialApplied: {
    sign: "an initial `lastApplied` that the server's first call contradicts. For example, it is 2, and that call applies entry 1.",
    excuse: "The state machine begins at another index.",
    next: "That is a logging mistake. Give the initial state the lastApplied that the state machine begins with",
  },
  joinedRuns: {
    sign: "a line from which all servers begin again in their first term, with empty logs. No rule is broken before or after it.",
    excuse: "Two runs were appended to one file.",
    next: 'Begin each run with its own header, or in a new file. If it is one run, log "restarted":true where a server starts again',
  },

  // Missing lines.
  missingSender: {
    sign: "a message from a server that has no lines, or whose file has ended",
    excuse:
      "A file, or its end, is lost. Or its header lacks [the same `execution`](../traces.md#the-file).",
    next: "Check the files of all servers together, and keep the end of each",
  },
  unloggedRestart: {
    sign: "a state machine that begins again, and no line with `restarted`. For example, the logged `lastApplied` falls from 5 to 0.",
    excuse: "The server has [restarted](../record.md#restarts).",
    next: 'Log "restarted":true each time that a server starts again. If no server has restarted, add --read line.restarted=restarted',
  },
  unloggedHandler: {
    sign: "ten or more messages of one kind, all logged at only one end. In a wire trace, one is enough if a rule needs its receipt.",
    excuse: "One handler does not log.",
    next: "Log each message at its sender and at its receiver",
  },
  appointedLeader: {
    sign: "a first leader for whose term another server has collected the votes",
    excuse: "Your design appoints its first leader.",
    next: "If it has asked for votes, log that",
  },

  // Missing fields.
  missingState: {
    sign: "a broken rule at a server that [does not log its term, its role or its log](../verdicts.md#a-missing-field)",
    excuse: "The check has filled in a wrong value.",
    next: "Log currentTerm, role and log in each state",
  },
  missingField: {
    sign: "a broken rule, and messages without a field that it reads, such as `entries`",
    excuse: "The logger leaves that field out.",
    next: "Log that field in each such message",
  },
  missingReplyId: {
    sign: "a reply without an `id`, and no request of its term",
    excuse: "It answers a request of another term.",
    next: "Give each reply the id of its request",
  },
  missingSnapshotIndex: {
    sign: "a whole `log` without `snapshotIndex`, after a snapshot",
    excuse: "The logger writes only the changed fields.",
    next: "Write snapshotIndex in each line that has the whole log",
  },
  droppedEntries: {
    sign: "a `log` that loses its first entries, and no line with `snapshotIndex`. For example, the log has two entries, and the server sends index 7. Or its `lastApplied` shows that it has applied the lost entries, and no later line has an index.",
    excuse: "A snapshot has replaced them.",
    next: 'Write snapshotIndex in each line that has the whole log. Without snapshots, write "snapshotIndex":0',
  },
  missingApplied: {
    sign: "a `lastApplied` that passes a command, in a line without the list `applied`",
    excuse: "The logger has left that list out.",
    next: "Log it in each call, as [] if it is empty. If your encoder leaves out empty lists, the command was skipped",
  },
  wrongVoters: {
    sign: "no quorum, and a first configuration with other voters than the header",
    excuse: "The header is wrong.",
    next: 'Write the first voters in "voters"',
  },
  missingConfiguration: {
    sign: "no quorum, and an unlisted server or an entry that seems to change the members",
    excuse: "The voters have changed.",
    next: 'List all first voters, and give each entry that changes them a "configuration"',
  },

  // Indexes.
  unknownFirstIndex: {
    sign: "no empty log, and a failure that disappears if the log counts from the other index",
    excuse: "The first entry has [index 0, or index 1](../traces.md#indexes).",
    next: 'Write "firstIndex":0 or "firstIndex":1 in the header',
  },
  wrongFirstIndex: {
    sign: "a `firstIndex` that its empty logs contradict, and a failure without that field",
    excuse: "The header counts a placeholder as the first entry.",
    next: "Correct the header",
  },
  countedCommits: {
    sign: "entries that count from 0, no empty log, and a `commitIndex` that is one too high for that",
    excuse: "`commitIndex` is the number of committed entries.",
    next: 'Write "snapshotIndex":-1 in each initial state. With "firstIndex":0, log commitIndex less 1, or begin with a line that has the empty log',
  },
  shiftedLastApplied: {
    sign: "an empty log with `lastApplied` -1 and `commitIndex` 0",
    excuse: "Only `lastApplied` counts from 0. `--read state.lastApplied=lastApplied+1` says so.",
    next: "Count both from the same start. If the first entry has index 0, commitIndex must begin at -1",
  },
  shiftedIndex: {
    sign: "each applied or answered command one entry after its `index`",
    excuse: "That index counts from 0, and the log from 1.",
    next: "Shift it, as in --read answered.index=index+1",
  },

  // Commands.
  decodedCommand: {
    sign: "applied commands, of which none equals an entry",
    excuse: 'The entry has `"eD0x"`, and `applied` has the decoded `"x=1"`.',
    next: "Log each applied command as it stands in its entry, before you decode it. With --read line.ignore=applied, none is checked",
  },
  unencodedRequest: {
    sign: "three or more requested commands, of which none is in an entry",
    excuse: 'The entry has `"eD0x"`, and `asked` has `"x=1"`.',
    next: "Log each requested command as it stands in its entry, after you encode it. With --read line.ignore=asked,answered, no client is checked",
  },
  unloggedBatch: {
    sign: "the commands of a batch in `applied`, before any line of that server has the batch. Or a sole voter has several commands at one index, and no line shows the entry.",
    excuse: "They are one entry.",
    next: "Add `log` to the state, or list each batch as one value",
  },
  splitBatch: {
    sign: 'an applied value such as `{"index":2,"command":"b"}`, where entry 2 is a batch with `b`',
    excuse: "The logger writes the index beside each command of a batch.",
    next: "List the commands alone, or each batch as one value",
  },
  droppedRetry: {
    sign: "a retried command that the log has twice. One server applies both copies, and another only the first.",
    excuse:
      "The retry is a query, and changes nothing. [A digest](../record.md#snapshots) can show that.",
    next: "Check that each server has the same table of sessions, also after a restart or a snapshot. If the retry is harmless, log each command before that table drops it, and log stateDigest",
  },

  // Names.
  unconfirmedGuess: {
    kind: "names",
    sign: "a failure or an invalid line that depends on [a guessed name](../mapping.md#what-a-guess-can-do)",
    excuse: "The name means something else.",
    next: "Compare the guesses with your code",
  },
  unknownName: {
    kind: "names",
    sign: "a broken rule that depends on an unknown name, or a name that its whole [mapping](../mapping.md) lacks",
    excuse: "That name has the missing value.",
    next: "Say in a mapping what it means, or ignore it",
  },
  unreadMessage: {
    sign: "a commit index that rises without evidence, in a call that receives a message of [an unknown type](trace-fields.md#messages)",
    excuse: "That message tells the commit, or acknowledges entries.",
    next: "Give it commit and commitTerm, or a type that is read, such as Heartbeat. If it says no such thing, add --read TYPE=ignore, and the trace fails",
  },
  unreadVoters: {
    kind: "mapping",
    sign: "an entry that seems to change the members, in names that were not read",
    excuse: "The voters have changed.",
    next: 'Log "configuration":{"voters":[…]} in it, or map them with entry.configuration.voters=PATH. For a list of objects, write PATH.*.id',
  },
  wrongSetting: {
    kind: "mapping",
    sign: "a setting of the mapping that is invalid, or fits no line",
    excuse: "The setting is misspelled.",
    next: "Correct the setting",
  },
  ignoredName: {
    kind: "mapping",
    sign: "a failure that ends if an ignored name is read",
    excuse: "That name has the missing value.",
    next: "Map that name, or write the setting that the report gives to confirm the ignore",
  },
  libraryLimit: {
    sign: "the names of a known library, and a message that those names cannot express",
    excuse: "The library uses a design that needs other fields.",
    next: "Use its wrapper: see loggers/README.md",
  },

  // Input that cannot be checked.
  unendedStep: {
    sign: "a [forced step](../traces.md#forced-steps) without its end, as when a test calls `begin_forced` and never `end_forced`",
    excuse: "The test has left a step early.",
    next: "The rest of the test is not logged. End the step, also if it fails",
  },
  otherRecord: {
    sign: "a line without any field of a trace",
    excuse: "It is another record of the same log.",
    next: "Filter such records out, or write the trace to a file of its own",
  },
  unkeptLines: {
    sign: "a suspect line, after [more lines](sizes.md) than `HandlerChecker` keeps",
    excuse: "Other lines explain it.",
    next: "Write them to a file, and give it to checkTraces",
  },
  invalidInput: {
    sign: "any other line, header or file that cannot be read, such as broken JSON",
    excuse: "The logger is wrong, or the file is damaged.",
    next: "Correct it, and check again",
  },
} satisfies Record<string, ListedQuestion>;

/** The name of a question. */
export type QuestionCause = keyof typeof LIST;

export const QUESTIONS: Readonly<Record<QuestionCause, ListedQuestion>> = LIST;

/** The readers and the kernel do not know this list. Their errors have at most a kind. */
function nameInvalidInput(kind: QuestionKind | undefined): QuestionCause {
  if (kind === "names") return "unknownName";
  return kind === "mapping" ? "wrongSetting" : "invalidInput";
}

/** The same fault with its name. A quiet trace, a missing file and a fault of ours are no questions. */
export function withCause(fault: MalformedTrace): MalformedTrace {
  if (fault.problem === undefined || fault.isQuiet) return fault;
  return { ...fault, cause: fault.cause ?? nameInvalidInput(fault.kind) };
}
