/** Fault scenarios for the rules of Figure 13. */
import { NONE } from "../network.ts";
import type { Moment } from "../observer.ts";
import { across, isAcknowledgement, ofKind } from "./choices.ts";
import type { Nemesis } from "./nemesis.ts";

/** So many writes make a server take a snapshot. */
function countWrites({ stage }: Nemesis): number {
  return Math.max(stage.snapshotEvery, 10) + 1;
}

function isSnapshot({ event, kind }: Moment): boolean {
  return event === "received" && kind === "InstallSnapshotRequest";
}

/** Cuts a follower off until the leader has discarded entries that it lacks. @returns that follower */
async function leaveBehind(nemesis: Nemesis): Promise<string> {
  const { leader } = nemesis;
  const [behind = leader] = nemesis.followers(1);
  nemesis.block(across([behind]));
  nemesis.write(leader, countWrites(nemesis));
  for (let count = 0; count < 3; count++) await nemesis.entriesAcknowledged(leader);
  nemesis.stage.isQuiet = true;
  await nemesis.sleep(0.1, 0.3);
  return behind;
}

/** A follower gets a snapshot, and nothing more. */
export async function stopAfterSnapshot(nemesis: Nemesis): Promise<void> {
  await leaveBehind(nemesis);
  // The snapshot of the next leader ends in an earlier term than its own.
  nemesis.block(nemesis.stage.random.pick([NONE, across([nemesis.leader])]));
  const snapshot = await nemesis.next(isSnapshot, { withinTimeouts: 5 });
  if (snapshot !== null) await nemesis.reveal(snapshot.to);
}

/** A replaced leader gets a snapshot that ends in the middle of its wrong entries. */
export async function installOverConflict(nemesis: Nemesis): Promise<void> {
  const old = await nemesis.diverge({ lost: countWrites(nemesis) + 4, kept: countWrites(nemesis) });
  if (old === null) return;
  // An entry would remove the conflict before the snapshot does.
  nemesis.block(({ to, gist }) => to === old && (gist?.entries ?? 0) > 0);
  const snapshot = await nemesis.next((it) => isSnapshot(it) && it.to === old, {
    withinTimeouts: 3,
  });
  if (snapshot === null) return;
  nemesis.block(across([old]));
  // Only its second campaign has certainly begun after the installation.
  const first = await nemesis.awaitCampaign(old);
  if (first !== null) await nemesis.awaitCampaign(old, first.term);
}

/** A follower gets a snapshot of entries that it has, and has acknowledged further ones. */
export async function installOverPrefix(nemesis: Nemesis): Promise<void> {
  const { network } = nemesis.stage;
  const leader = await nemesis.settle();
  const [ahead = leader] = nemesis.followers(1);
  network.hold(ofKind("AppendEntriesResponse"));
  nemesis.write(leader, countWrites(nemesis));
  await nemesis.sleep(0.3, 0.4);
  nemesis.block(across([leader, ahead]));
  await nemesis.entriesAcknowledged(leader);
  // The leader commits without this follower, and so believes that it is behind.
  nemesis.block((it) => !ofKind("InstallSnapshotRequest")(it));
  network.hold((it) => ofKind("AppendEntriesResponse")(it) && it.from === ahead);
  await nemesis.next((it) => isSnapshot(it) && it.to === ahead, { withinTimeouts: 1 });
  await nemesis.reveal(ahead);
}

/** A follower gets its snapshot again, when it has applied later entries or has a later snapshot. */
export async function repeatSnapshot(nemesis: Nemesis): Promise<void> {
  const { network, observer, random } = nemesis.stage;
  const behind = await leaveBehind(nemesis);
  nemesis.block(NONE);
  const snapshots = await observer.collect(isSnapshot, () =>
    nemesis.next((it) => isAcknowledgement(it) && it.from === behind, { withinTimeouts: 4 }),
  );
  nemesis.write(nemesis.leader, random.pick([0, countWrites(nemesis)]));
  await nemesis.settle();
  for (const { packet } of snapshots) network.repeat(packet);
  await nemesis.reveal(behind);
}

/** A snapshot arrives when its follower has gone on to a later term. */
export async function delaySnapshot(nemesis: Nemesis): Promise<void> {
  const { network } = nemesis.stage;
  network.hold(ofKind("InstallSnapshotRequest"));
  const behind = await leaveBehind(nemesis);
  await nemesis.awaitCampaign(behind);
  network.hold(NONE);
  await nemesis.reveal(behind);
}
