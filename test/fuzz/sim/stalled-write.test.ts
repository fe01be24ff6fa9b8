/** The scenario reaches its situation: one write has new entries, and then a cut below them. */
import { expect, test } from "vitest";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";
import { stallWrite } from "../../../src/fuzz/targets/core/stalled-write.ts";
import { World } from "../../../src/fuzz/targets/core/world.ts";
import { Random } from "../../../src/support/random.ts";

test.each([
  [3, "Leader"],
  [5, "Follower"],
])("of %i servers, it is the write of a %s", (servers, role) => {
  const world = new World({ parameters: { ...faultFreeParameters, servers }, keepsMessages: true });
  const roles = new Set<string>();

  stallWrite(world, new Random(1), faultFreeParameters.clients, (move) => {
    world.apply(move);
    for (const { pending } of world.hosts) {
      const [first, ...later] = pending.filter(({ logChangedFrom }) => logChangedFrom > 0);
      if (first && later.some((step) => step.logChangedFrom < first.logChangedFrom))
        roles.add(first.role);
    }
  });

  expect([...roles]).toEqual([role]);
  expect(world.violation).toBeNull();
});
