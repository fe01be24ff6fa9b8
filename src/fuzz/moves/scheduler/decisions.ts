/** Turns a decision into moves and faults. */

import { drawMove } from "../move.ts";
import type { Decision } from "./fault-profile.ts";
import type { RunState, ServerMove } from "./run-state.ts";

const READERS = 3;
/** In thousandths: the changes that promote a learner. The others remove it. */
const PROMOTION_RATE = 800;
/** In thousandths: the requests for a transfer that go to any server, if they can. */
const HANDOVER_ANYWHERE_RATE = 250;

/**
 * Takes a decision. A fault lasts for at most `length` decisions.
 *
 * The cluster skips a move that is not possible, without an error.
 */
export function act(run: RunState, decision: Decision, server: number, length?: number): void {
  const random = run.random;
  // The cluster decides whether a step waits for its write. See `CoreCluster.makeMove`.
  const held = false;
  run.countDecision();
  if (run.decisions === run.partitionEnds) endPartition(run);
  switch (decision) {
    case "wait":
      wait(run, server);
      break;
    case "ask":
      for (let count = random.pick([1, 1, 1, 2, 3]); count > 0; count--) ask(run, server);
      break;
    case "read":
    case "readAgain":
      read(run, server, { isFirstRepeated: decision === "readAgain" });
      break;
    case "crash":
    case "restart":
      run.makeMove({ type: "crash", server, survive: 0 });
      // `flow` restarts the server when its downtime has ended, which for 0 is at once.
      run.downtimeEnds[server] = decision === "crash" ? run.endOfFault(length) : 0;
      break;
    case "isolate":
    case "partition":
      endPartition(run);
      run.partitionEnds = run.endOfFault(length);
      if (decision === "partition") run.faults[run.links.partition(random, server)]++;
      else run.faults[run.links.isolate(server)]++;
      break;
    case "depose":
      // Each inner `act` counts as one more decision, and so brings the end of all faults nearer.
      act(run, "isolate", server);
      if (run.profile.weights.toggle > 0 && random.happens(400))
        act(run, "toggle", random.pick(run.servers));
      if (run.parameters.clients > 0) {
        for (let count = random.below(5); count > 0; count--) ask(run, server);
      }
      if (random.happens(500))
        run.makeMove({ type: "timeout", server: random.pick(run.servers), held });
      break;
    case "late": {
      const trackedMessages = run.mail.samplesFor(server);
      if (trackedMessages.length > 0) run.deliverLate(random.pick(trackedMessages));
      break;
    }
    case "stallWrites":
      run.writesResume[server] = run.endOfFault(length);
      break;
    case "stallApplies":
      run.appliesResume[server] = run.endOfFault(length);
      break;
    case "handover":
      if (run.cluster.hasHandoverAnywhere && random.happens(HANDOVER_ANYWHERE_RATE))
        run.makeMove({ type: "handover", server: random.pick(run.servers), to: server, held });
      else askLeader(run, (leader) => ({ type: "handover", server: leader, to: server, held }));
      break;
    case "failStorage":
      failStorage(run, server);
      break;
    case "toggle":
      changeOne(run, server, run.profile.learnerRate);
      break;
    case "change":
      changeAny(run);
      break;
    default:
      run.makeMove(drawMove(decision, server, run.servers, random));
  }
}

/** A server's next write or load will fail. */
export function failStorage(run: RunState, server: number): void {
  if (run.makeMove({ type: "failStorage", server })) run.failing.add(server);
}

/** A client sends a command. */
export function ask(run: RunState, server: number): void {
  if (!run.takeCommand()) return;
  const clients = [run.random.below(run.parameters.clients)];
  run.makeMove({ type: "ask", clients, server, held: false });
}

/** Clients read. After the first one, any of them may repeat its last read. */
function read(
  run: RunState,
  server: number,
  { isFirstRepeated }: { isFirstRepeated: boolean },
): void {
  const { random, profile } = run;
  let again = isFirstRepeated;
  for (let count = random.pick([1, 1, 2, 3]); count > 0; count--) {
    run.makeMove({ type: "read", client: random.below(READERS), server, again });
    again = profile.weights.readAgain > 0 && random.happens(500);
  }
}

function askLeader(run: RunState, moveAt: (leader: number) => ServerMove): void {
  const leaders = run.leaders();
  if (leaders.length > 0) run.makeMove(moveAt(run.random.pick(leaders)));
}

/**
 * Asks a leader to add, promote, demote or remove one server.
 *
 * @param learnerRate in thousandths: how often a server that is not a learner becomes one
 */
export function changeOne(run: RunState, target: number, learnerRate: number): void {
  askLeader(run, (server) => {
    const now = run.view(server);
    const othersIn = (names: readonly string[]) =>
      run.servers.filter((each) => each !== target && names.includes(`s${each + 1}`));
    const voters = othersIn(now.voters);
    // A program may list a server as both. A request must not.
    const learners = othersIn(now.learners).filter((each) => !voters.includes(each));
    const name = `s${target + 1}`;
    if (voters.length === 0) voters.push(target);
    else if (now.learners.includes(name)) {
      if (run.random.happens(PROMOTION_RATE)) voters.push(target);
    } else if (run.random.happens(learnerRate)) learners.push(target);
    else if (!now.voters.includes(name)) voters.push(target);
    return {
      type: "change",
      server,
      voters: voters.sort(),
      learners: learners.sort(),
      held: false,
    };
  });
}

/** Asks a leader for any members. An operator may also ask for the current voters again. */
function changeAny(run: RunState): void {
  const { random, servers, profile } = run;
  askLeader(run, (server) => {
    const isRepeat = random.happens(200);
    const voters = servers.filter((each) =>
      isRepeat ? run.view(server).voters.includes(`s${each + 1}`) : random.happens(600),
    );
    if (voters.length === 0) voters.push(random.pick(servers));
    const learners = servers.filter(
      (each) => !voters.includes(each) && random.happens(profile.learnerRate),
    );
    return { type: "change", server, voters, learners, held: false };
  });
}

/** Time passes for a leader, or for all servers. Without ticks, the leader gets some timeouts. */
function wait(run: RunState, leader: number): void {
  const { electionTicks } = run.cluster;
  const random = run.random;
  if (electionTicks === 0) {
    for (let count = random.between(1, 5); count > 0; count--)
      run.makeMove({ type: "timeout", server: leader, held: false });
    return;
  }
  const servers = random.happens(500) ? [leader] : run.servers;
  for (let count = random.between(1, electionTicks); count > 0; count--) {
    for (const server of servers) run.makeMove({ type: "tick", server });
  }
}

/** Ends the partition, or all downtimes, or all stalls of writes. It ends no stall of applies. */
export function endOneFault(run: RunState): void {
  const lists = [run.downtimeEnds, run.writesResume].filter((ends) =>
    ends.some((end) => !run.hasEnded(end)),
  );
  if (run.partitionEnds > 0 && (lists.length === 0 || run.random.happens(500))) endPartition(run);
  else if (lists.length > 0) run.random.pick(lists).fill(0);
}

/** Ends the partition. Sometimes the messages that it blocked arrive after all. */
export function endPartition(run: RunState): void {
  const links = run.links;
  if (run.partitionEnds > 0 && run.random.happens(300)) {
    const server = run.random.pick(run.servers);
    for (const tracked of run.mail.heldBackFor(server)) {
      if (links.isCut(tracked.from, tracked.to)) run.deliver(tracked);
    }
  }
  run.partitionEnds = 0;
  links.heal();
}
