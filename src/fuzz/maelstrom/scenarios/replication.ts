/** Fault scenarios for the rules of Figure 2 about entries and commits. */
import { NONE } from "../network.ts";
import { ALL, across, isAcknowledgement, ofKind } from "./choices.ts";
import type { Nemesis } from "./nemesis.ts";

/** Each leader gets entries that few others have. The logs then differ as in Figure 8. */
export async function stopNewLeaders(nemesis: Nemesis): Promise<void> {
  const { random, observer, write } = nemesis.stage;
  nemesis.block(across([nemesis.leader]));
  write(nemesis.leader);
  for (let count = random.between(1, 3); count > 0; count--) {
    const first = await nemesis.newLeader();
    if (first === null) return;
    observer.cases.firstEntries++;
    write(first.from);
    if (random.happens(500)) {
      nemesis.block(across([first.from, first.to]));
      await nemesis.entriesAcknowledged(first.from);
    }
    // Only this leader is cut off. The one before it can talk again, as in Figure 8.
    nemesis.block(across([first.from]));
  }
  await nemesis.newLeader();
}

/** The next leader inherits an entry, and for a while gets none of its own term. */
export async function stopBeforeCommit(nemesis: Nemesis): Promise<void> {
  const stage = nemesis.stage;
  const leader = nemesis.leader;
  const reached = nemesis.followers(stage.random.between(1, nemesis.majority - 1));
  nemesis.block(({ from, to }) => to === leader || (from === leader && !reached.includes(to)));
  if ((await nemesis.entriesAcknowledged(leader)) === null) return;
  stage.observer.cases.uncommitted++;
  stage.isQuiet = true;
  await nemesis.stop(leader);
  await nemesis.newLeader();
  await nemesis.sleep(0.5, 1);
  stage.isQuiet = false;
}

/** An old request reaches each follower last. The next election shows what they have kept. */
export async function overtake(nemesis: Nemesis): Promise<void> {
  const { network } = nemesis.stage;
  const leader = nemesis.leader;
  const firstTo = new Map<string, number>();
  network.hold(({ gist, from, to, id }) => {
    if (from !== leader || gist?.kind !== "AppendEntriesRequest") return false;
    if (!firstTo.has(to)) firstTo.set(to, id);
    return firstTo.get(to) === id;
  });
  for (let count = 0; count < 3; count++) await nemesis.entriesAcknowledged(leader);
  nemesis.block(across([leader]));
  network.hold(NONE);
  await nemesis.newLeader();
}

/**
 * A leader loses entries that one follower has acknowledged, and leads again. It gets those
 * acknowledgements in its first term, or only in its second.
 */
export async function leadAgain(
  nemesis: Nemesis,
  acknowledgements: "early" | "late",
): Promise<void> {
  const { network } = nemesis.stage;
  const leader = await nemesis.settle();
  const holders = nemesis.followers(1);
  nemesis.block(across([leader, ...holders]));
  if (acknowledgements === "late")
    network.hold((it) => holders.includes(it.from) && ofKind("AppendEntriesResponse")(it));
  nemesis.write(leader, 5);
  const between = await nemesis.newLeader();
  if (between === null) return;
  // The old leader is connected again, and the new one replaces its entries.
  nemesis.block(across(holders));
  await nemesis.settle();
  nemesis.favour(leader, holders);
  if (((await nemesis.newLeader()) ?? (await nemesis.newLeader())) === null) return;
  nemesis.block(across([leader, between.from]));
  await nemesis.entriesAcknowledged(leader);
  network.hold(NONE);
  await nemesis.settle();
}

/** A follower gets an entry again, when it has acknowledged later ones and knows of no commit. */
export async function repeatEntries(nemesis: Nemesis): Promise<void> {
  const leader = await nemesis.settle();
  nemesis.block(({ to }) => to === leader);
  nemesis.write(leader, 1);
  const first = await nemesis.next((it) => it.event === "received" && it.entries > 0, {
    withinTimeouts: 1,
  });
  if (first === null) return;
  nemesis.write(leader, 2);
  await nemesis.sleep(0.4, 0.6);
  nemesis.stage.network.repeat(first.packet);
  await nemesis.reveal(first.to);
}

/** Acknowledgements arrive when the leader has further entries, which no follower has got. */
export async function delayAcknowledgements(nemesis: Nemesis): Promise<void> {
  const { network } = nemesis.stage;
  const leader = await nemesis.settle();
  network.hold(ofKind("AppendEntriesResponse"));
  await nemesis.entriesAcknowledged(leader);
  await nemesis.sleep(0.3, 0.5);
  nemesis.block(across([leader]));
  nemesis.write(leader, 3);
  await nemesis.sleep(0.1, 0.1);
  network.hold(NONE);
  await nemesis.sleep(0.5, 0.8);
}

/** A replaced leader reaches the followers of the new one, but gets no reply. They may restart first. */
export async function hearOldLeader(nemesis: Nemesis): Promise<void> {
  const old = await nemesis.diverge({ lost: 2, kept: 1 });
  if (old === null) return;
  nemesis.block(ALL);
  const others = nemesis.stage.nodes.names.filter((server) => server !== old);
  await Promise.all(others.map((server) => nemesis.restartAtRandom(server)));
  nemesis.block(({ from }) => from !== old);
  await nemesis.entriesAcknowledged(old);
}

/** A replaced leader returns two terms later. The first request names an index where it has another term. */
export async function repairLog(nemesis: Nemesis): Promise<void> {
  const old = await nemesis.diverge({ lost: 4, kept: 2 });
  if (old === null) return;
  nemesis.block((packet) => across([old])(packet) || ofKind("AppendEntriesRequest")(packet));
  await nemesis.newLeader();
  nemesis.block(NONE);
  await nemesis.next((it) => isAcknowledgement(it) && it.from === old, { withinTimeouts: 3 });
  await nemesis.reveal(old);
}

/** A replaced leader gets only requests without entries. Their commit index covers its wrong entries. */
export async function passHeartbeats(nemesis: Nemesis): Promise<void> {
  const old = await nemesis.diverge({ lost: 3, kept: 2 });
  if (old === null) return;
  nemesis.block(({ to, gist }) => to === old && gist?.entries !== 0);
  await nemesis.sleep(0.5, 0.8);
}

/** A replaced leader learns the new term from a heartbeat. No vote and no entry makes it save its state. */
export async function restartAfterHeartbeat(nemesis: Nemesis): Promise<void> {
  const old = await nemesis.settle();
  nemesis.block(across([old]));
  if ((await nemesis.newLeader()) === null) return;
  nemesis.block(({ from }) => from === old);
  await nemesis.next((it) => isAcknowledgement(it) && it.from === old, { withinTimeouts: 1 });
  nemesis.block(across([old]));
  await nemesis.restart(old);
  await nemesis.awaitCampaign(old);
}

/** All servers restart after a commit. Each campaigns before it hears from another. */
export async function restartAll(nemesis: Nemesis): Promise<void> {
  await nemesis.settle();
  nemesis.block(ALL);
  await Promise.all(nemesis.stage.nodes.names.map((server) => nemesis.restart(server)));
  await nemesis.sleep(1.5, 2);
}
