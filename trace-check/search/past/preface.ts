/** Plays the terms from a first state up to the first logged line, and writes that as lines. */
import { byKey } from "../../../src/support/collections.ts";
import { Campaign } from "./campaign.ts";
import type { Demands } from "./demands.ts";
import type { FirstState } from "./first-state.ts";
import { Replication } from "./replication.ts";
import { Stage } from "./stage.ts";

/** Its lines meet the demands. If none can, the search gets stuck at one of them or later. */
export function playPreface(demands: Demands, first: FirstState): Stage {
  const stage = new Stage(demands, first);
  for (const [term, { leader }] of byKey(stage.tree.terms)) {
    stage.beginTerm(term);
    playElection(stage, term >= demands.firstTerm ? leader : 0);

    if (demands.led.has(term)) new Replication(stage, stage.get(leader)).play();
    for (const snapshot of stage.listInFlight("Commit"))
      if (!stage.hasSent(snapshot)) stage.write(stage.get(snapshot.from), { sent: [snapshot] });
  }
  return stage;
}

/** The losers go first, so that the winner takes none of their voters. @param winner 0 for none */
function playElection(stage: Stage, winner: number): void {
  for (const player of stage.players)
    if (player.id !== winner) new Campaign(stage, player, { wins: false }).play();

  if (winner > 0) new Campaign(stage, stage.get(winner), { wins: true }).play();
}
