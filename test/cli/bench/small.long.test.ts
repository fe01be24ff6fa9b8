/** The long cases of small.test.ts. */
import { expect, test } from "vitest";
import { simulate } from "../../../tools/bench/simulated-traces.ts";

test("the simulator does not stop a long trace of bench check", () => {
  let events = 0;
  simulate({ traces: 1, eventsEach: 300_000, servers: 3, thinkTime: 125_000 }, 1, () => events++);
  expect(events).toBe(300_000);
});
