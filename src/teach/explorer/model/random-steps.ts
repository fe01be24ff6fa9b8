/**
 * Random steps for the button "Run". The same seed gives the same steps, so a link can repeat them.
 */
import type { Option } from "./choices.ts";
import type { Frame } from "./frame.ts";
import type { ClusterView } from "./view.ts";

/** The next state of a xorshift generator. The state is also the random number. */
export function nextRandom(state: number): number {
  // A xorshift generator never leaves the state 0, so another number takes its place.
  let x = state | 0 || 0x9e3779b9;
  x ^= x << 13;
  x ^= x >>> 17;
  x ^= x << 5;
  return x >>> 0;
}

/** The first state for a seed. It is well mixed, so that neighbouring seeds give different runs. */
export function randomFrom(seed: number): number {
  return nextRandom(nextRandom(Math.imul(seed + 1, 0x85ebca6b)));
}

/** Picks a possible step. The steps of a healthy cluster are more likely. */
export function stepAtRandom(
  options: readonly Option[],
  frame: Frame,
  view: ClusterView,
  random: number,
): Option | null {
  const weighted = options
    .filter(({ isAllowed, obstacle }) => isAllowed && obstacle === null)
    .map((option) => ({ option, weight: weightOf(option, frame, view) }))
    .filter(({ weight }) => weight > 0);
  const total = weighted.reduce((sum, { weight }) => sum + weight, 0);
  let left = (random / 0x1_0000_0000) * total;
  for (const { option, weight } of weighted) {
    left -= weight;
    if (left < 0) return option;
  }
  // Rounding may leave a rest. Without any possible step, the result is null.
  return weighted.at(-1)?.option ?? null;
}

/** How likely a step is, relative to the others. A step of weight 0 is never picked. */
function weightOf({ choice }: Option, frame: Frame, view: ClusterView): number {
  const { action, server, slice } = choice;
  switch (action) {
    case "Timeout":
      return timeoutWeight(server, frame, view);
    case "BecomeLeader":
      return 40;
    case "ClientRequest":
      return 2;
    case "AppendNoOp":
      return 4;
    case "SendAppendEntries":
      return sendWeight(server, slice?.peer ?? "", slice?.count ?? 0, frame);
    case "AdvanceCommitIndex":
      return 20;
    case "Apply":
      return 10;
    case "CompactLog":
      return 0.3;
    case "SendInstallSnapshot":
      return 0.1;
    case "Restart":
      return frame.network.down.has(server) ? 2 : 0.02;
    default:
      return choice.received !== null ? 12 : 0;
  }
}

/**
 * A timeout is rare while a leader of the newest term is up. It becomes likelier as the server
 * waits.
 */
function timeoutWeight(server: string, frame: Frame, view: ClusterView): number {
  const { down } = frame.network;
  const newest = Math.max(...[...view.servers.values()].map(({ currentTerm }) => currentTerm));
  const hasLeader = [...view.servers].some(
    ([id, { role, currentTerm }]) => role === "Leader" && currentTerm === newest && !down.has(id),
  );
  // The steps of the whole cluster since this server's timer was reset.
  const waited = frame.timers.get(server)?.waited ?? 0;
  if (hasLeader) return waited > 40 ? 1 : 0.01;
  return waited > 12 ? 3 : 0.2;
}

/** A leader sends nothing to a peer while a request is in flight. Heartbeats are rare. */
function sendWeight(server: string, peer: string, count: number, { network }: Frame): number {
  const isInFlight = network.inFlight.some(
    ({ message }) =>
      message.from === server && message.to === peer && message.type === "AppendEntriesRequest",
  );
  if (isInFlight) return 0;
  return count > 0 ? 8 : 0.4;
}
