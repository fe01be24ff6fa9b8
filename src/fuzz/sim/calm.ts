import type { SimulationParameters } from "./parameters.ts";
import type { SeededRun } from "./seeded-run.ts";

/**
 * How many round trips an operation may take: to a server that names the leader, to that leader, and
 * for a read that must wait for a round that began before it.
 */
const ROUND_TRIPS = 4;

/** At a heartbeat the leader sends what a follower lacks, and asks for reads whether it still leads. */
const ROUNDS_A_HEARTBEAT = 2;

/**
 * All has healed, and all servers have the same. Each client asks for one thing more, and a cluster
 * in which nothing goes wrong shows what it costs: one leader, one round of messages for each
 * operation and for each heartbeat, and an answer within a few round trips. A server whose steps are
 * all allowed may still resend, wait or elect for ever.
 */
export function checkCalm(
  run: SeededRun,
  { clients, maxEntriesPerApply }: SimulationParameters,
): void {
  const { world } = run;
  const entriesBefore = longestLog(run);
  const underWay = run.beginCalm();
  // What a server does not apply at once it applies with the next message, or the next heartbeat.
  const heartbeatsToApply = maxEntriesPerApply < clients ? clients : 0;
  const inTime = ROUND_TRIPS * run.answerTime + heartbeatsToApply * run.heartbeatEvery;
  const missTheLeader = run.now + run.longestElectionTimeout;
  const fail = (property: string, explanation: string): void => {
    // What was sent before the faults healed may still do harm.
    if (run.calm.late > 0 || run.isStopped) return;
    world.fail({ property, explanation: `nothing goes wrong, and ${explanation}` });
  };

  if (!goOn(run, run.now + inTime, () => run.areClientsServed())) {
    fail("AnswersInTime", "a client waits for its answer");
  }
  const { messages, heartbeats, operations } = run.calm;
  const rounds = ROUNDS_A_HEARTBEAT * heartbeats + operations;
  // A request that was under way is answered, as are those of the rounds.
  const most = 2 * (underWay + (world.hosts.length - 1) * rounds);
  if (messages > most) {
    const what = `${operations} operations and ${heartbeats} heartbeats`;
    fail("MessagesAreBounded", `${what} take ${messages} messages, where ${most} are enough`);
  }
  if (goOn(run, missTheLeader, () => run.calm.elections > 0)) {
    fail("LeadersStay", "a server begins an election");
  }
  // All was committed before: so there is a bound to what is not, as well.
  const entries = longestLog(run) - entriesBefore;
  if (entries > run.calm.operations) {
    const what = `${run.calm.operations} operations`;
    fail("EntriesAreBounded", `${what} take ${entries} entries in the log`);
  }
}

/** In memory, since the disk may lack what was proposed before. */
function longestLog({ world }: SeededRun): number {
  return Math.max(...world.hosts.map(({ server }) => server?.log.lastIndex ?? 0));
}

/** Goes on until something is so. @returns whether it has come to be so in time */
function goOn(run: SeededRun, deadline: number, isSo: () => boolean): boolean {
  while (!isSo() && run.now <= deadline && run.step()) {
    // The condition says it all.
  }
  return isSo();
}
