/** Chooses the next action: by the weights of the run's style, or by what is rare. */
import { act, endOneFault } from "./actions.ts";
import type { ServerView } from "./cluster.ts";
import type { RunState } from "./run-state.ts";
import { ACTION_HASHES, ACTIONS, type Action } from "./style.ts";

/** These make sense only at a leader, or need one. */
const NEED_LEADER: readonly Action[] = ["handover", "toggle", "change"];
const REPEATABLE: readonly Action[] = ["ask", "read", "late", "toggle", "change"];
/** These go to a leader most of the time, in thousandths. */
const AT_LEADER: Partial<Record<Action, number>> = {
  heartbeat: 1000,
  wait: 1000,
  depose: 1000,
  ask: 900,
  read: 750,
  readAgain: 750,
  compact: 500,
  isolate: 300,
  crash: 200,
  restart: 200,
};
/** Above this rate, an action is left out while no server leads. */
const MOSTLY_AT_LEADER = 500;
/** In thousandths: how often a timeout goes to a server that could win, while none leads. */
const LIKELY_WINNER_RATE = 600;
/** The weight of a timeout while no server leads the latest term. */
const ELECTION_WEIGHT = 25;
/** If the rarities of all inputs add up to this, the server certainly gets one of them. */
const RARE_ENOUGH = 25;
/** In a very rare state, a server gets up to so many inputs at once. */
const MAX_AIMS = 3;
/** In thousandths: how often an aim also stalls the pending work of its server. */
const STALL_RATE = 400;

/**
 * Takes any action that the style allows.
 *
 * @param target the server that acts, unless the action goes to a leader or to the likely winner of
 * an election. A chained action has the same target, so that several faults meet one server.
 */
export function actAtRandom(run: RunState, target = run.pickServer()): void {
  const random = run.random;
  const leaders = run.leaders();
  const hasLeader = workingLeader(run) !== undefined;
  run.outage = hasLeader ? 0 : run.outage + 1;
  if (run.outage > run.style.longestOutage) endOneFault(run);
  const action = random.pickWeighted(ACTIONS, (each) => {
    if (each === "timeout" && !hasLeader) return ELECTION_WEIGHT;
    const isUseless = NEED_LEADER.includes(each) || (AT_LEADER[each] ?? 0) > MOSTLY_AT_LEADER;
    return leaders.length === 0 && isUseless ? 0 : run.style.weights[each];
  });
  const isAtLeader = leaders.length > 0 && random.happens(AT_LEADER[action] ?? 0);
  let server = isAtLeader ? random.pick(leaders) : target;
  if (action === "timeout" && !hasLeader && random.happens(LIKELY_WINNER_RATE))
    server = likelyWinner(run);
  const isBurst = REPEATABLE.includes(action) && random.happens(run.style.burstRate);
  for (let count = isBurst ? random.between(2, 10) : 1; count > 0; count--)
    act(run, action, server);
  run.chained = random.happens(run.style.chainRate) ? target : null;
}

/** A server that could win an election. */
function likelyWinner(run: RunState): number {
  const score = (server: number) => {
    const { isUp, role, membership, lastIndex } = run.view(server);
    const isCutOff = run.servers.every(
      (other) => other === server || run.links.isCut(server, other),
    );
    if (!isUp || role === "Leader" || membership !== "voter") return -1;
    return lastIndex + (isCutOff ? 0 : 1000);
  };
  const best = Math.max(...run.servers.map(score));
  return run.random.pick(run.servers.filter((server) => score(server) === best));
}

/** A leader that can commit, if there is one. */
export function workingLeader(run: RunState): number | undefined {
  return run.leaders().find((server) => canLead(run, server));
}

/** Whether a leader has the latest term among those that it can reach, and reaches most voters. */
function canLead(run: RunState, leader: number): boolean {
  const { term, voters } = run.view(leader);
  const followers = run.servers.filter((server) => {
    const view = run.view(server);
    const isLinked = !run.links.isCut(leader, server);
    return isLinked && view.isUp && view.term <= term && voters.includes(`s${server + 1}`);
  });
  return 2 * followers.length > voters.length;
}

/** Aims at a server: gives it an input that is rare in its state. @returns whether there was one */
export function aimAt(run: RunState, server: number): boolean {
  const features = run.features;
  const view = run.view(server);
  if (!view.isUp || run.busy.has(server)) return false;
  const choices = [
    ...run.style.aims.filter((action) => isWorthAiming(action, view)),
    ...run.mail.samplesFor(server),
  ];
  const rarities = choices.map((choice) =>
    typeof choice === "string"
      ? features.rarityOfAction(server, ACTION_HASHES[choice])
      : features.rarity(server, run.mail.inputOf(choice, view.term)),
  );
  const total = rarities.reduce((sum, rarity) => sum + rarity, 0);
  // The random fraction rounds the quotient up or down in proportion.
  const count = Math.min(MAX_AIMS, Math.floor(total / RARE_ENOUGH + run.random.below(100) / 100));
  for (let aim = 0; aim < count; aim++) {
    const choice = run.random.pickWeighted(choices, (_, index) => rarities[index] ?? 0);
    if (typeof choice === "string") act(run, choice, server);
    else run.deliverLate(choice);
  }
  // Pending work would end the rare state before the input has had its effect.
  if (count > 0 && view.pendingWrites > 0 && run.random.happens(STALL_RATE))
    act(run, "stallWrites", server);
  if (count > 0 && view.pendingApplies > 0 && run.random.happens(STALL_RATE))
    act(run, "stallApplies", server);
  return count > 0;
}

function isWorthAiming(action: Action, { role }: ServerView): boolean {
  if (AT_LEADER[action] === 1000) return role === "Leader";
  return action !== "late" && action !== "partition";
}
