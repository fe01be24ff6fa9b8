/** What a phase without faults demands of changes of members. */

import { counted } from "../../../../support/counted.ts";
import type { ChangeRequest } from "../world/checks/change-requests.ts";
import type { Stall } from "../world/checks/stall-causes.ts";
import type { AdapterHost } from "../world/host.ts";
import type { Phase } from "./phase.ts";

/** A change completes. With the offer `answersChanges`, its client learns that. */
export async function expectChanges(phase: Phase): Promise<void> {
  const { changes, offers } = phase.world;
  const earlier = changes.all.length;
  const acknowledged = countAcknowledged(phase);
  await expectChange(phase);
  if (offers.answersChanges && phase.goesOn) await expectAnswer(phase, earlier, acknowledged);
}

function countAcknowledged({ world }: Phase): number {
  return world.changes.all.filter(({ answer }) => answer?.index !== undefined).length;
}

/**
 * If a leader commits a change that it has taken in this phase, it must acknowledge one, unless its
 * term ends. That may be an earlier request, because the entry may be the work of that one.
 *
 * @param earlier how many changes were asked for before this phase, and how many were `acknowledged`
 */
async function expectAnswer(phase: Phase, earlier: number, acknowledged: number): Promise<void> {
  const { world, run } = phase;
  const { changes, members } = world;
  const findMissing = (): Stall | null => {
    const { leader } = run;
    if (leader === undefined || leader.mayStop || members.isChanging(leader)) return null;
    if (countAcknowledged(phase) > acknowledged || !phase.isReliable) return null;
    const made = changes.all
      .slice(earlier)
      .filter((it) => it.host === leader && it.term === leader.state.term && it.answer === null)
      // The entry that ends a joint phase may belong to a request whose client has given up.
      .find((it) => it.before.voterSets.length === 1 && isWhole(it) && changes.isCommitted(it));
    return made ? { kind: "noAnswerToChange", leader: leader.id, change: made.id } : null;
  };

  const { leader } = run;
  if (changes.all.length === earlier && leader !== undefined) toggleVoter(phase, leader, 0);
  await phase.wait(
    run.electionTimeout,
    () => findMissing() !== null || countAcknowledged(phase) > acknowledged,
  );
  phase.renewDeadline();
  await phase.expect("ClientsAreAnswered", findMissing);
}

/** A Raft may add a new voter as a learner first, and answer only after a further request. */
function isWhole({ entry, voters }: ChangeRequest): boolean {
  return entry?.learners.some((id) => voters.includes(id)) === false;
}

/** Asks to add or to remove one voter. Each attempt takes another server. */
function toggleVoter({ world }: Phase, leader: AdapterHost, attempt: number): void {
  const current = world.members.committed.voterSets.at(-1) ?? [];
  const others = world.hosts.filter((host) => host !== leader);
  const toggled = others[attempt % others.length];
  const voters = world.hosts
    .filter((host) => current.includes(host.id) !== (host === toggled))
    .map(({ serverIndex }) => serverIndex);
  if (voters.length === 0) return;
  world.apply({ type: "change", server: leader.serverIndex, voters, learners: [], held: false });
}

/** A leader may reject a change. But one that has made changes must accept another in the end. */
async function expectChange(phase: Phase): Promise<void> {
  const { world, run } = phase;
  const { index } = world.members.committed;
  if (!world.members.canChange(world.hosts)) return;
  let attempts = 0;
  const isDone = () => {
    const { committed } = world.members;
    return committed.index > index && committed.voterSets.length === 1;
  };
  // A leader may drop a change that follows a command, and then reject the next change too.
  // So there are several attempts between two commands.
  const askForChange = phase.throttled(run.electionTimeout / 4, (leader) =>
    toggleVoter(phase, leader, attempts++),
  );

  const missing = (): Stall | null => (isDone() ? null : { kind: "noChange" });
  const problem = await phase.runWithWrites("ChangesComplete", missing, askForChange);
  if (problem === null) return;
  if (!hasRejectedAtMinimum(phase)) return phase.failLate("ChangesComplete", problem);

  const voters = counted(world.members.committed.voterSets.flat().length, "voter");
  const text = `With ${voters}, the leader removed none, and took no removed server back. That was not counted as a failure, because a Raft may keep a minimum of voters`;
  world.noteProgress("minimum of voters", text);
  phase.renewDeadline();
}

/** A change that a leader has accepted must complete, however small the cluster is. */
function hasRejectedAtMinimum({ world: { members, hosts }, run }: Phase): boolean {
  const { leader } = run;
  if (leader === undefined || run.isOverworked || !members.knowsLogs) return false;
  return !members.isChanging(leader) && members.mayBeAtMinimum(hosts);
}
