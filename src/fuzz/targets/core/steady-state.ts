import type { SimulationParameters } from "../../moves/parameters.ts";
import type { SeededRun } from "./seeded-run.ts";

/**
 * The round trips that an operation may take. A client may first reach a follower, and a read may
 * have to wait for a round that began before it.
 */
const ROUND_TRIPS = 4;

/** At a heartbeat the leader sends missing entries, and confirms its leadership for reads. */
const ROUNDS_PER_HEARTBEAT = 2;

/**
 * Checks the cost of the steady state, in which all faults have healed and all logs are equal. Each
 * client makes one more request. The cluster must keep its leader, answer within a few round trips,
 * and use one round of messages for each operation and each heartbeat.
 *
 * The spec cannot show this: a server that resends, waits or elects for ever takes only allowed
 * steps.
 */
export function checkSteadyState(
  run: SeededRun,
  { clients, maxEntriesPerApply }: SimulationParameters,
): void {
  const { world } = run;
  const entriesBefore = longestLog(run);
  const inFlight = run.beginSteadyState();
  // A server that limits its applies catches up with the next message or heartbeat.
  const heartbeatsToApply = maxEntriesPerApply < clients ? clients : 0;
  const answerLimit = ROUND_TRIPS * run.answerTime + heartbeatsToApply * run.heartbeatEvery;
  const electionDeadline = run.now + run.longestElectionTimeout;
  const fail = (property: string, explanation: string): void => {
    // A message from before the healing may still disturb the cluster.
    if (run.steadyState.late > 0 || run.isStopped) return;
    world.fail({ property, explanation: `nothing goes wrong, and ${explanation}` });
  };

  if (!runUntil(run, run.now + answerLimit, () => run.areClientsServed())) {
    fail("AnswersInTime", "a client waits for its answer");
  }
  const { messages, heartbeats, operations } = run.steadyState;
  const rounds = ROUNDS_PER_HEARTBEAT * heartbeats + operations;
  // Each request has a response, also a request that was in flight at the start.
  const maxMessages = 2 * (inFlight + (world.hosts.length - 1) * rounds);
  if (messages > maxMessages) {
    const what = `${operations} operations and ${heartbeats} heartbeats`;
    fail(
      "MessagesAreBounded",
      `${what} take ${messages} messages, where ${maxMessages} are enough`,
    );
  }
  if (runUntil(run, electionDeadline, () => run.steadyState.elections > 0)) {
    fail("LeadersStay", "a server begins an election");
  }
  // All earlier entries were committed, so this also bounds the uncommitted ones.
  const entries = longestLog(run) - entriesBefore;
  if (entries > run.steadyState.operations) {
    const what = `${run.steadyState.operations} operations`;
    fail("EntriesAreBounded", `${what} take ${entries} entries in the log`);
  }
}

/** The longest log in memory. The disk may lack the latest entries. */
function longestLog({ world }: SeededRun): number {
  return Math.max(...world.hosts.map(({ server }) => server?.log.lastIndex ?? 0));
}

/**
 * Runs until a condition holds, at most to the first event after the deadline.
 *
 * @returns whether it holds
 */
function runUntil(run: SeededRun, deadline: number, condition: () => boolean): boolean {
  while (!condition() && run.now <= deadline && run.step()) {
    // `step` does the work.
  }
  return condition();
}
