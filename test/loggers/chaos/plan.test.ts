/** The plan of a chaos test. plan.tsv holds all languages to the same one. */
import { expect, test } from "vitest";
import { _Plan } from "../../../loggers/raft-chaos.mjs";
import { playTable } from "./table.ts";

const NAMES = ["a", "b", "c", "d", "e"];
const SEEDS = Array.from({ length: 12 }, (_, at) => at + 1);

test("JavaScript follows the stored table (-u renews it)", async () => {
  const table = playTable();
  await expect(table).toMatchFileSnapshot("plan.tsv");
  const faults = ["cut off", "let nothing reach", "let a reach", "heal", "fail a write", "crash"];
  for (const text of [...faults, "stop", "propose", "compact", "read", "add", "remove"])
    expect(table).toContain(`; ${text}`);
});

test.for(SEEDS)("seed %i asks only running servers, heals, and stops all", (seed) => {
  const plan = new _Plan(seed, NAMES, false, ["compact", "read", "members"], () => {});
  const running = new Set<number>();
  const wrong: unknown[] = [];
  for (let step = plan.next(); step !== undefined; step = plan.next()) {
    const { kind, server } = step;
    if (server === undefined) {
      const isWhole = running.size === plan.names.length && plan.allowsWrite(1, true);
      if (plan.now > 400 && (!isWhole || plan.chooseDelays(0, 1).join() !== "0")) wrong.push(step);
      plan.noteSent(plan.now % 3, plan.now >> 4, plan.now % 2 === 0);
      plan.allowsWrite(plan.now % 3, false);
    } else if (running.has(server) === (kind === "start")) wrong.push(step);
    else if (kind === "start") running.add(server);
    else if (kind === "stop") running.delete(server);
  }
  expect([wrong, running.size, plan.names.length]).toEqual([[], 0, 3 + ((seed - 1) % 3)]);
});

test("a write that fails alone costs the rejections of an election timeout, and at least one", () => {
  const plan = new _Plan(2, NAMES, false, [], () => {});
  const waitFor = (count: number) => {
    for (const end = plan.now + count; plan.now < end; ) expect(plan.next()).toBeDefined();
  };
  const failWrite = () => {
    do waitFor(1);
    while ([1, 2, 3].every(() => plan.allowsWrite(1, true)) || plan.hasCrashed[1]);
  };
  const reject = () => [plan.allowsRejection(1), plan.allowsRejection(1), plan.allowsRejection(0)];

  failWrite();
  expect(reject()).toEqual([false, false, true]);
  waitFor(10);
  expect(reject()).toEqual([true, true, true]);
  failWrite();
  waitFor(10);
  expect(reject()).toEqual([false, true, true]);
});

test("an ordered link delays messages, but repeats and reorders none", () => {
  let [late, wrong] = [0, 0];
  for (const seed of SEEDS) {
    const plan = new _Plan(seed, NAMES, true, [], () => {});
    for (let last = 0; plan.next() !== undefined; ) {
      const [delay, ...copies] = plan.chooseDelays(0, 1);
      if (delay === undefined) continue;
      late += Number(delay > 0);
      wrong += Number(plan.now + delay < last) + copies.length;
      last = plan.now + delay;
    }
  }
  expect([late > 0, wrong]).toEqual([true, 0]);
});
