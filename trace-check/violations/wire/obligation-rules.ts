/** What a chaos test must show besides progress, in words. src/chaos/obligations.ts has the evidence. */
import type { LackName } from "../../read/wire/observed.ts";
import type { WireRule } from "./rule.ts";

export interface ObligationRule extends WireRule {
  /** What has gone wrong, in a few words after "the test" or after a server's name. */
  readonly offence: string;
}

/** The plan has found these in the messages, so a doubt about any name of a message covers them. */
export const OF_MESSAGES = [
  "message",
  "term",
  "sentLog",
  "acknowledgements",
  "appliedIndex",
] as const;

const allow = (name: LackName, when: string) =>
  `If ${when}, add --allow ${name} to the test's option "check".`;

function offer(name: LackName, step: string, effect: string, instead: string): ObligationRule {
  return {
    reads: OF_MESSAGES,
    section: "",
    offence: `has not shown that its step "${step}" works`,
    sentence: `An offered step "${step}" must ${effect}.`,
    instead,
    hint: allow(name, "your Raft cannot do that by design"),
  };
}

function wiring(offence: string, sentence: string, instead: string): ObligationRule {
  return { reads: [], section: "", offence, sentence, instead };
}

/** A mistake of the test may be the cause of a stall, so a report names these first. */
export const WIRING_RULES = {
  CallsAreRight: wiring(
    "has used a call wrongly",
    "The test must use each call as docs/chaos.md shows it.",
    "Correct that call.",
  ),
  TimeIsVirtual: wiring(
    "uses something real in virtual time",
    "A test in virtual time must wait for nothing real.",
    "Replace it in the test, or leave out the option virtual.",
  ),
  ServerStarts: wiring(
    "did not come up",
    "A server that was started must come up.",
    "Its process should call join first. Look for an error at its start.",
  ),
  ServerStops: wiring(
    "went on after its stop",
    "A stopped server must begin no new work.",
    "Let that step end the server's threads and timers, or no restart is tested.",
  ),
  StepEnds: wiring(
    "was blocked",
    "Each step must end.",
    "Look for a deadlock. If there is none, set LOCKSTEP_STEP_SECONDS to a higher limit.",
  ),
  TakesAllSteps: wiring(
    "has not taken all steps",
    "A run must take all its steps.",
    "If a step can get a failed write, catch that error, and give it to run.report.",
  ),
  UsesNetwork: wiring(
    "has passed no message through the faulty network",
    "Each message must meet the network's faults.",
    "Pass each one through run.arrivals or run.call.",
  ),
  LogsMessages: wiring(
    "has logged no message",
    "The servers must send messages, and the test must log each.",
    "Give each to run.trace.sent and run.trace.received. If none is sent, see that the step start starts a server, and that the step wait lets its time pass.",
  ),
  LogsApplied: {
    ...wiring(
      "has logged no applied command",
      "The test must log each applied command.",
      "Give each to run.trace.applied.",
    ),
    reads: OF_MESSAGES,
  },
  LinksAreRight: wiring(
    "has not shown that a cut link loses its messages",
    "A request and a reply must each take the fate of its own link.",
    "Pass each one through run.arrivals or run.call, with the sender first. Deliver only what they give.",
  ),
  WaitsFitPace: wiring(
    "has waits that do not fit its Raft",
    "An election timeout must last about ten steps wait.",
    "Let that step take a tenth of an election timeout.",
  ),
} as const satisfies Partial<Record<LackName, ObligationRule>>;

/** A stall may be the cause of these, so a report names them last. */
export const SERVICE_RULES = {
  ClientsAreAnswered: {
    reads: OF_MESSAGES,
    section: "8",
    offence: "led without faults, and acknowledged no command",
    sentence: "A steady leader must acknowledge some commands.",
    instead: "It should answer a client when it has applied that client's command.",
    hint: `Report each success with run.answered. ${allow("ClientsAreAnswered", "your test cannot")}`,
  },
  RequestsEnd: {
    reads: OF_MESSAGES,
    section: "8",
    offence: "led without faults, and left a request open",
    sentence: "A steady leader must end each request, with a result or with an error.",
    instead:
      "It should keep each request until it can answer it, also one from before its first commit.",
    hint: `Report each error with run.unknown or run.refused. ${allow("RequestsEnd", "your test cannot")}`,
  },
  CommandsAreShown: {
    reads: OF_MESSAGES,
    section: "",
    offence: "has not shown what became of its acknowledged commands",
    sentence: "An applied line or a state must show the commands of the steps.",
    instead: 'Give run.trace.applied the command as the step had it, or offer "inspect".',
  },
  CommandRunsOnce: {
    reads: OF_MESSAGES,
    section: "8",
    offence: "ran a command twice",
    sentence: 'A command must run once. Without the offer "retry", the network may repeat one.',
    instead:
      "A leader should append each request once. With sessions, a retry should get the old answer, also after a restart or a snapshot.",
  },
  ReadWorks: offer(
    "ReadWorks",
    "read",
    "succeed at a steady leader",
    "Call run.answered(command, state) when a read succeeds.",
  ),
  InspectWorks: offer(
    "InspectWorks",
    "inspect",
    "show a state",
    "Call run.answered(command, state) in that step.",
  ),
  CompactWorks: offer(
    "CompactWorks",
    "compact",
    "lead to a snapshot that a follower gets",
    "Let that step take a snapshot, and drop the entries that it covers.",
  ),
  AddWorks: offer(
    "AddWorks",
    "add",
    "commit a configuration with its member",
    "Give that step to its server. Log the voters of each change with its entry.",
  ),
  RemoveWorks: offer(
    "RemoveWorks",
    "remove",
    "commit a configuration without its member",
    "Give that step to its server. Log the voters of each change with its entry.",
  ),
  TransferWorks: offer(
    "TransferWorks",
    "transfer",
    "make its member the leader",
    "Give that step to its server, with its member as the next leader.",
  ),
  UnplugWorks: offer(
    "UnplugWorks",
    "unplug",
    "keep its server silent",
    "Let that step stop its server.",
  ),
  RetryWorks: offer(
    "RetryWorks",
    "retry",
    "succeed for a command that has run, also after a restart",
    "Answer a repeated command as its first try was answered, also at another leader and behind a snapshot.",
  ),
  SeedIsDecided: wiring(
    "has starved",
    "Each seed needs a run in which a leader lasts, or which shows why none does.",
    "Choose a longer election timeout, or play fewer runs together. If the machine is idle, your Raft cannot keep a leader.",
  ),
  RunsFinish: wiring(
    "has ended too early",
    "The test must play all its seeds, and some run of each size must reach its end.",
    "Correct what ends the runs. An expected failure may hide each later bug.",
  ),
} as const satisfies Partial<Record<LackName, ObligationRule>>;

/** `--allow` accepts these. Each says that something is not shown, and none that data is lost. */
export const LACK_RULES = { ...WIRING_RULES, ...SERVICE_RULES } satisfies Record<
  LackName,
  ObligationRule
>;
