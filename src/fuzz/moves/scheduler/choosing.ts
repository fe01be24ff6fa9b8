/** Chooses the next decision by the weights of the run's fault profile. */
import { act, endOneFault } from "./decisions.ts";
import { DECISIONS, type Decision, USUAL } from "./fault-profile.ts";
import type { RunState } from "./run-state.ts";

/**
 * More than the length of a log, so that a server with a link comes before each one that is cut
 * off.
 */
const BONUS_FOR_A_LINK = 1000;

/** These make sense only at a leader, or need one. */
const NEED_LEADER: readonly Decision[] = ["handover", "toggle", "change"];
const REPEATABLE: readonly Decision[] = ["ask", "read", "late", "toggle", "change"];
/** Above this `leaderRate`, a decision is left out while no server leads. */
const MOSTLY_AT_LEADER = 500;
/** In thousandths: how often a timeout goes to a server that could win, while none leads. */
const LIKELY_WINNER_RATE = 600;
/** The weight of a timeout while there is no `workingLeader`. */
const ELECTION_WEIGHT = 25;

/**
 * Takes any decision that the fault profile allows.
 *
 * @param target the server that acts, unless the decision goes to a leader or to the likely winner of
 * an election. A chained decision has the same target, so that several faults meet one server.
 */
export function actAtRandom(run: RunState, target = run.pickServer()): void {
  const random = run.random;
  const leaders = run.leaders();
  // `leaders` also has those that cannot commit. `hasLeader` needs one that can.
  const hasLeader = workingLeader(run) !== undefined;
  run.outage = hasLeader ? 0 : run.outage + 1;
  // Faults could otherwise keep a run without a leader, where it reaches little.
  if (run.outage > run.profile.longestOutage) endOneFault(run);
  const decision = random.pickWeighted(DECISIONS, (each) => {
    if (each === "timeout" && !hasLeader) return ELECTION_WEIGHT;
    const isUseless =
      NEED_LEADER.includes(each) || (USUAL[each].leaderRate ?? 0) > MOSTLY_AT_LEADER;
    return leaders.length === 0 && isUseless ? 0 : run.profile.weights[each];
  });
  const isAtLeader = leaders.length > 0 && random.happens(USUAL[decision].leaderRate ?? 0);
  let server = isAtLeader ? random.pick(leaders) : target;
  if (decision === "timeout" && !hasLeader && random.happens(LIKELY_WINNER_RATE))
    server = likelyWinner(run);
  const isBurst = REPEATABLE.includes(decision) && random.happens(run.profile.burstRate);
  for (let count = isBurst ? random.between(2, 10) : 1; count > 0; count--)
    act(run, decision, server);
  run.chained = random.happens(run.profile.chainRate) ? target : null;
}

/**
 * A server that could win an election: a voter that is up and does not lead. One with a link is
 * preferred, and then the longest log. If there is no such voter, it is any server.
 */
function likelyWinner(run: RunState): number {
  const score = (server: number) => {
    const { isUp, role, membership, lastIndex } = run.view(server);
    const isCutOff = run.servers.every(
      (other) => other === server || run.links.isCut(server, other),
    );
    if (!isUp || role === "Leader" || membership !== "voter") return -1;
    return lastIndex + (isCutOff ? 0 : BONUS_FOR_A_LINK);
  };
  const best = Math.max(...run.servers.map(score));
  return run.random.pick(run.servers.filter((server) => score(server) === best));
}

/** A leader that can commit, if there is one. */
export function workingLeader(run: RunState): number | undefined {
  return run.leaders().find((server) => canLead(run, server));
}

/** Whether a majority of the leader's voters is up, gets its messages, and has no later term. */
function canLead(run: RunState, leader: number): boolean {
  const { term, voters } = run.view(leader);
  const followers = run.servers.filter((server) => {
    const view = run.view(server);
    const isLinked = !run.links.isCut(leader, server);
    return isLinked && view.isUp && view.term <= term && voters.includes(`s${server + 1}`);
  });
  return 2 * followers.length > voters.length;
}
