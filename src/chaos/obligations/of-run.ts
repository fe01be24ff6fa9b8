/** What each run must show. The check has the rule of each name in words. */
import type { StallName } from "../../../trace-check/index.ts";
import { counted } from "../../support/counted.ts";
import { someOf } from "../../support/text.ts";
import type { ClientKind } from "../plan/clients.ts";
import type { Plan } from "../plan/plan.ts";
import { isShown, type Request } from "../plan/requests.ts";
import { STARVED } from "../plan/stalls.ts";
import { findWrongPace } from "./pace.ts";
import {
  forbid,
  type Lack,
  type NamedLack,
  NOT_OWED,
  type Obligations,
  OPEN,
  SHOWN,
  type Standing,
} from "./standing.ts";

export interface RunEvidence {
  readonly plan: Plan;
  /** What has gone wrong at a certain moment, such as an error. */
  readonly mishaps: readonly NamedLack[];
  /** How many lines of each kind the test has logged. `unread` counts the sent messages of no known kind. */
  readonly logged: Readonly<Record<"sent" | "unread" | "applied", number>>;
  readonly usesNetwork: boolean;
  /** Whether an earlier run of its test has used the network. */
  readonly isWired: boolean;
  /** Something real that the test has used in virtual time. It may explain a lack of progress. */
  readonly doubt: Lack | undefined;
  /** Whether no further line can come. */
  readonly isClosed: boolean;
}

export const OF_RUN = {
  NoError: forbid("NoError"),

  // The test's own wiring.
  CallsAreRight: forbid("CallsAreRight"),
  TimeIsVirtual: (run) =>
    run.doubt && hasStalled(run)
      ? [{ ...run.doubt, text: `The run has made no progress. ${run.doubt.text}` }]
      : forbid("TimeIsVirtual")(run),
  ServerStarts: forbid("ServerStarts"),
  ServerStops: forbid("ServerStops"),
  StepEnds: forbid("StepEnds"),
  TakesAllSteps: forbid("TakesAllSteps"),
  UsesNetwork: (run) =>
    run.logged.sent === 0
      ? NOT_OWED
      : demand(
          run,
          run.usesNetwork,
          `It has logged ${counted(run.logged.sent, "sent message")}, and asked for the fate of none`,
        ),
  LogsMessages: weighMessages,
  LogsApplied: weighApplied,
  // The whole test shows the pace. But a wrong one explains a stall, and a stall ends the test.
  WaitsFitPace: (run) =>
    (hasStalled(run) &&
      findWrongPace(run.plan.pace.timeouts, run.plan.cluster.settings.clock, 1)) ||
    NOT_OWED,

  // A majority elects and commits, and each member catches up.
  MajorityElects: progress("MajorityElects"),
  MajorityCommits: progress("MajorityCommits"),
  LeaderLasts: progress("LeaderLasts"),
  FollowerGetsEntries: progress("FollowerGetsEntries"),
  FollowerAnswers: progress("FollowerAnswers"),
  FollowerAcceptsEntries: progress("FollowerAcceptsEntries"),
  SnapshotIsInstalled: progress("SnapshotIsInstalled"),
  FollowerApplies: progress("FollowerApplies"),
  StateShowsCommands: progress("StateShowsCommands"),

  // What clients get.
  ClientsAreAnswered: (run) => weighSuccess(run, "propose"),
  ReadWorks: (run) => (run.plan.cluster.isOffered("read") ? weighSuccess(run, "read") : NOT_OWED),
  RequestsEnd: weighEnds,
  InspectWorks: weighInspections,
  CommandsAreShown: weighCommands,
  AnswerIsApplied: weighAnswers,
  CommandRunsOnce: weighRepeats,
} as const satisfies Obligations<RunEvidence>;

function hasStalled({ plan }: RunEvidence): boolean {
  return plan.setback !== undefined && plan.setback !== STARVED;
}

function weighMessages(run: RunEvidence): Standing {
  const { servers, now } = run.plan.cluster;
  if (run.logged.sent > 0) return SHOWN;
  if (run.usesNetwork)
    return demand(run, false, "It has passed messages through the network, and logged none");
  // If other runs of the test have had messages, the silence is a stall of the Raft.
  if (run.isWired || servers.length === 1) return NOT_OWED;
  return demand(run, false, `No server has sent a message in ${counted(now, "wait")}`);
}

/** Evidence may come until the calm phases have ended. */
function demand(run: RunEvidence, isShown: boolean, text: string): Standing {
  if (isShown) return SHOWN;
  return run.plan.hasRecovered || hasStalled(run) ? [{ text }] : OPEN;
}

function progress(name: StallName) {
  return ({ plan: { hasRecovered, setback, cluster }, logged }: RunEvidence): Standing => {
    if (hasRecovered) return SHOWN;
    // Without a mapping, the plan has seen no leader. The check asks for one, and its trace stays usable.
    if (logged.unread > 0 && cluster.leaderTerm < 0) return OPEN;
    if (typeof setback !== "object" || setback.name !== name) return OPEN;
    return [{ text: setback.text, server: setback.server.name }];
  };
}

function weighApplied(run: RunEvidence): Standing {
  const { logs, requests } = run.plan.cluster;
  if (run.logged.applied > 0) return SHOWN;
  const hasCommitted =
    logs.showsCommit || requests.all.some((it) => it.kind === "propose" && it.answer);
  return hasCommitted
    ? demand(run, false, "Its Raft has committed entries, and no line has one")
    : OPEN;
}

function weighSuccess({ plan }: RunEvidence, kind: ClientKind): Standing {
  const { clients } = plan.recovery;
  if (clients.steady === undefined) return clients.haveSucceeded(kind) ? SHOWN : OPEN;
  if (!clients.failedKinds.includes(kind)) return SHOWN;
  const { server, waits } = clients.steady;
  const what = kind === "read" ? "read" : "command";
  const text = `${server.name} led for ${counted(waits, "wait")} without a fault. It got new ${what}s again and again, and the test has reported no success`;
  return [kind === "read" ? { text } : { text, server: server.name }];
}

function weighEnds({ plan }: RunEvidence): Standing {
  const { steady, abandoned, haveWaited } = plan.recovery.clients;
  if (steady === undefined || abandoned.length === 0) return haveWaited ? SHOWN : OPEN;
  const { name } = steady.server;
  const requests = abandoned.map(({ id, tries }) => (tries > 1 ? `a retry of ${id}` : id));
  const text = `${name} led for ${counted(steady.waits, "wait")} without a fault. It got ${someOf(requests)} as the leader, and gave no result and no error`;
  return [{ text, server: name }];
}

function weighInspections(run: RunEvidence): Standing {
  const { cluster, hasRecovered } = run.plan;
  if (!cluster.isOffered("inspect")) return NOT_OWED;
  const inspections = cluster.requests.all.filter(({ kind }) => kind === "inspect");
  if (inspections.some(({ answer }) => answer)) return SHOWN;
  const text = `It got ${counted(inspections.length, "step")} "inspect", and has reported no state`;
  return hasRecovered && run.isClosed ? [{ text }] : OPEN;
}

function weighCommands({ plan: { cluster, hasRecovered }, isClosed }: RunEvidence): Standing {
  const { requests } = cluster;
  const unclear = requests.listUnshown().find(({ isUnclear }) => isUnclear);
  const clash = `An applied value has ${unclear?.id} beside another command's name, such as the name of a client. No state has ${unclear?.id}`;
  if (unclear !== undefined) return hasRecovered && isClosed ? [{ text: clash }] : OPEN;
  if (requests.newestShown > 0) return SHOWN;
  const [first] = requests.listUnshown();
  if (first === undefined) return NOT_OWED;
  const text = `It has reported ${first.id} as acknowledged. No applied line has the command of any step, and no state has`;
  return hasRecovered ? [{ text }] : OPEN;
}

function weighAnswers({ plan: { cluster, hasRecovered, isEnding } }: RunEvidence): Standing {
  const { requests } = cluster;
  const [lost, ...others] = requests
    .listUnshown()
    .filter((it) => requests.isOvertaken(it) && !it.isUnclear);
  // Until each member has caught up, the server that has applied it may have logged nothing.
  if (!hasRecovered || !isEnding) return OPEN;
  if (lost?.answer === undefined) return SHOWN;
  const { servers } = lost.answer;
  const name = servers.join(" or ");
  const more =
    others.length === 0 ? "" : `. The same holds for ${counted(others.length, "more command")}`;
  const text = `${name} acknowledged ${lost.id}. Later commands were applied, and no server has applied ${lost.id}${more}`;
  return [servers.length === 1 ? { text, server: name } : { text, subject: name }];
}

function weighRepeats({ plan: { cluster, isEnding } }: RunEvidence): Standing {
  if (!isEnding) return OPEN;
  const isOnce = cluster.isOffered("retry");
  const lacks = cluster.requests.all.filter(isShown).flatMap((request): Lack[] => {
    const { id, tries, indexes, inState, way, server } = request;
    const isTwiceInState = (inState?.count ?? 0) > 1;
    // With sessions, the log may have a command twice, and the state must not.
    if (isOnce ? !isTwiceInState : !isTwiceInState && indexes.size <= tries) return [];
    if (!isOnce && way === "repeated") return [];
    const cause = !isOnce && way !== "direct" ? "forwardedTwice" : undefined;
    const text = `${server.name} got ${id}${tries > 1 ? " as a retry" : " once"}. ${describeRepeat(request)}`;
    return [{ text, cause, server: inState?.server.name ?? server.name }];
  });
  // One of each name is enough.
  return lacks.length === 0
    ? SHOWN
    : [...new Map(lacks.toReversed().map((it) => [it.cause, it])).values()];
}

function describeRepeat({ indexes, inState }: Request): string {
  if (inState !== undefined && inState.count > 1)
    return `The state of ${inState.server.name} has it ${inState.count} times`;
  return `It was applied at the indexes ${someOf([...indexes].map(String))}`;
}
