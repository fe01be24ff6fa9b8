/**
 * One leader gets some hundred commands, each after the one before is committed. For example, each
 * command takes a place in a queue of 64, and never gives it back. A usual run has too few commands
 * to fill that queue. This needs the offer `longSeries`, because an adapter may keep its log in a
 * fixed array, or may not show the snapshots that its Raft takes of a long log.
 */
import type { Stall } from "../world/checks/stall-causes.ts";
import type { Phase } from "./phase.ts";

/** Without snapshots the log grows, and an adapter may show all of it in each answer. */
const COMMANDS = { withSnapshots: 300, without: 200 };
const COMMANDS_BETWEEN_SNAPSHOTS = 20;
/** A Raft with many messages for each command gets fewer commands, so that this is no storm. */
const MAX_DELIVERIES = 10_000;

/**
 * Each command has the time of `CommandsCommit`, and the client asks again as it does there. So a
 * Raft may reject commands for a while, or change its leader.
 */
export async function expectLongSeries(phase: Phase): Promise<void> {
  const { world, run } = phase;
  if (!world.offers.longSeries || world.parameters.clients === 0) return;
  const goal = world.offers.snapshots ? COMMANDS.withSnapshots : COMMANDS.without;
  const readCommitIndex = () => Math.max(...run.running.map(({ state }) => state.commitIndex));
  let commitIndex = readCommitIndex();
  let committed = 0;

  const findMissing = (): Stall | null => {
    if (readCommitIndex() > commitIndex) {
      commitIndex = readCommitIndex();
      committed++;
      phase.renewDeadline();
      // With no command under way, the client sends the next one at once.
      phase.commands.length = 0;
      if (committed % COMMANDS_BETWEEN_SNAPSHOTS === 0)
        for (const host of run.running)
          world.apply({ type: "compact", server: host.serverIndex, held: false });
    }
    if (committed >= goal) world.situations.add("seriesEnds");
    const isOver = committed >= goal || run.deliveries > MAX_DELIVERIES;
    if (isOver) return null;
    return committed === 0 ? { kind: "noCommit" } : { kind: "noCommitInSeries", committed };
  };

  phase.renewDeadline();
  await phase.expect("CommandsCommit", findMissing);
}
