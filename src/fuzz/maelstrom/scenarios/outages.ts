/** Fault scenarios that aim at no single rule. */
import type { Choice } from "../network.ts";
import { across } from "./choices.ts";
import type { Nemesis } from "./nemesis.ts";

export async function badLinks(nemesis: Nemesis): Promise<void> {
  nemesis.setRates([100, 200, 400]);
  await nemesis.sleep(1, 3);
}

/** Two sides, or links that fail in one direction, or two sides that one server joins. */
export async function partition(nemesis: Nemesis): Promise<void> {
  const { random, nodes } = nemesis.stage;
  const side = [
    nemesis.leader,
    ...nemesis.followers(random.below(Math.floor(nodes.names.length / 2))),
  ];
  const bridge = random.pick(nodes.names);
  nemesis.block(
    random.pick<Choice>([
      across(side),
      across(side),
      ({ from, to }) => side.includes(from) && !side.includes(to),
      ({ from, to }) => !side.includes(from) && side.includes(to),
      (packet) => across(side)(packet) && packet.from !== bridge && packet.to !== bridge,
    ]),
  );
  await nemesis.sleep(1.5, 3);
}

export async function pause(nemesis: Nemesis): Promise<void> {
  const { random, nodes, network } = nemesis.stage;
  network.counts.pause++;
  nodes.pause(random.pick([nemesis.leader, nemesis.leader, ...nemesis.followers(1)]));
  await nemesis.sleep(1, 3);
}

/** Restarts a follower just after it has acknowledged entries, or a majority, or all. */
export async function restartSome(nemesis: Nemesis): Promise<void> {
  const { random, nodes } = nemesis.stage;
  const leader = nemesis.leader;
  const acknowledged = await nemesis.entriesAcknowledged(leader);
  const one = [acknowledged?.from ?? leader];
  const servers = random.pick([one, nemesis.followers(nemesis.majority), nodes.names]);
  if (nemesis.stage.faults.has("split")) nemesis.block(across([leader]));
  await Promise.all(servers.map((server) => nemesis.restart(server)));
  await nemesis.newLeader();
}
