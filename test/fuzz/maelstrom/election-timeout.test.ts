import { expect, test } from "vitest";
import { TimeoutMeter } from "../../../src/fuzz/maelstrom/election-timeout.ts";
import type { Packet } from "../../../src/fuzz/maelstrom/network.ts";
import { Timers } from "../../../src/fuzz/maelstrom/timers.ts";
import { VirtualClock } from "./virtual.ts";

test("elections that are read at once after a stall do not shorten the timeout", async () => {
  const clock = new VirtualClock();
  let stall = 0;
  const timers = new Timers({ now: () => clock.now() + stall, after: clock.after.bind(clock) });
  const meter = new TimeoutMeter(timers);
  clock.after(10, () => {
    stall = 5000;
  });
  // The node campaigns each second, and its first five elections have waited in the pipe.
  const moments = [
    50,
    100,
    150,
    200,
    250,
    ...Array.from({ length: 9 }, (_, at) => 1000 * (at + 1)),
  ];
  for (const [term, moment] of moments.entries())
    clock.after(moment, () =>
      meter.see({ from: "n0", sentAt: timers.now, gist: { term } } as Packet),
    );
  expect(await clock.until(meter.measure())).toBe(1000);
});
