/** The long cases of reports.costly.test.ts. */
import { expect, test } from "vitest";
import { withNoise } from "./noise.ts";
import { failureOf, play } from "./replays.ts";
import { smallRaft } from "./small-raft.ts";

// The test of a late reply also has a phase whose first moves are left out.
test("a counterexample shows the read that was dropped, and counts the moves that it leaves out", async () => {
  const raft = smallRaft("drops early reads");
  const { text, counterexample } = await failureOf(raft, [], true, { servers: 7 });
  expect(text).toContain("neither served nor rejected the read r1");
  expect(text).toMatch(/\d {2}read r1 at s\d/);
  expect(text).toContain(
    `only the trace has ${counterexample.ending?.leftOut.leadIn} earlier moves`,
  );
});

// world.costly.test.ts has both storms with smaller limits.
test("a replay reports whether a storm has ended", { timeout: 900_000 }, async () => {
  const dials = { handoverEvery: 0 };
  const { notes } = await play(withNoise(smallRaft(), 74_487), [], true, dials);
  expect(notes.join()).toMatch(/more than 40000 messages.*end of the storm/);
  const { text } = await failureOf(withNoise(smallRaft(), Infinity), [], true, dials);
  expect(text).toMatch(/^StormsEnd: after a storm of 40000 messages.*This loop then repeats/s);
});
