/** A closing phase with a lasting fault begins from a cluster in which all is well. */
import type { AdapterHost } from "../world/host.ts";
import type { Phase } from "./phase.ts";

/** In election timeouts. */
const MAX_WAIT = 6;

/**
 * Lets time pass until one server has led for a whole election timeout, and nothing is under way.
 *
 * @returns that leader; undefined if there is none in time. Other phases demand one
 */
export async function awaitSteadyLeader(phase: Phase): Promise<AdapterHost | undefined> {
  const { world, run } = phase;
  let term: number | undefined;
  let since = run.now;
  const isSteady = () => {
    const { leader } = run;
    const follows = ({ state }: AdapterHost) => state.role === "Follower" && state.term === term;
    const isQuiet = run.running.every((host) => host === leader || follows(host));
    if (leader === undefined || leader.state.term !== term || !isQuiet)
      [term, since] = [leader?.state.term, run.now];
    return run.now - since > run.electionTimeout;
  };
  await phase.wait(MAX_WAIT * run.electionTimeout, isSteady);

  const { leader } = run;
  if (leader === undefined || !phase.goesOn || !phase.isReliable || !isSteady()) return undefined;
  const { members } = world;
  // A fault of the storage that has not struck yet would be a second fault.
  const isSettled = (host: AdapterHost) =>
    !host.mayStop && members.lastInLog(host) === members.committed && !members.isChanging(host);
  return phase.isVoter(leader) && members.knowsLogs && run.running.every(isSettled)
    ? leader
    : undefined;
}
