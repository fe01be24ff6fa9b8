/** The long cases of line-length.costly.test.ts. */
import { statSync } from "node:fs";
import { expect, test } from "vitest";
import type { Outcome } from "../../../src/server/running-server.ts";
import { MAX_LINE_BYTES } from "../../../src/trace/format.ts";
import { expectValid, propose, until } from "../cluster.ts";
import { COMMAND, cluster, longestLine } from "./line-length.setup.ts";

// The next test has the same bound, with a snapshot that takes long.
test("also where the commands under way are of characters that take six bytes each", async () => {
  const leader = await cluster.leader();
  const { id } = leader.status();
  // No peer receives these commands, so none is committed or replaced by a snapshot.
  cluster.passes = () => false;
  const before = leader.status().lastIndex;
  const outcomes: Outcome[] = [];
  for (let number = 0; number < 2900; number++) {
    void propose(leader, COMMAND).then((outcome) => outcomes.push(outcome));
  }
  await until(() => (leader.status().lastIndex > before ? true : null));
  await until(() => (statSync(cluster.traceOf(id)).size > 2_000_000 ? true : null));
  expect(outcomes.some(({ status }) => status === "refused")).toBe(true);
  await cluster.stopAll();
  cluster.passes = () => true;
  for (let times = 0; times < 2; times++) {
    await cluster.startAll();
    await cluster.leader();
    await cluster.settle();
    await cluster.stopAll();
  }
  expect(await longestLine(cluster.traceOf(id))).toBeLessThan(MAX_LINE_BYTES);
  await expectValid(cluster.folder);
}, 120_000);
