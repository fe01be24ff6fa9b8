/** The long cases of hung-machine.costly.test.ts. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, test } from "vitest";
import { decodeRejection, isFinal } from "../../src/server/codec/client.ts";
import { expectValid, LocalCluster, type Register, until } from "./cluster.ts";
import { cluster, hang, useCluster } from "./hung-machine.setup.ts";

test("a hung leader hands over, and gives up its clients; the traces pass", async () => {
  useCluster(new LocalCluster(3));
  await cluster.startAll();
  await cluster.execute("before");
  const old = await cluster.leader();
  const { id } = old.status();
  const call = hang(cluster.machines.get(id) as Register, "apply");
  const outcome = await old.execute("during");
  expect(outcome).toMatchObject({ status: "unknown", reason: expect.stringContaining("apply") });
  // A client must try another server after this reason.
  expect(outcome.status === "unknown" && isFinal(decodeRejection(outcome.reason))).toBe(false);
  await cluster.execute("after");
  await expect((await cluster.leader()).transferLeadership(id)).rejects.toThrow("not take over");
  call.end();
  await cluster.settle();
  expect(cluster.machines.get(id)?.commands).toEqual(["before", "during", "after"]);
  await cluster.stopAll();
  await expectValid(cluster.folder);
});

test("a leader that was only slow still answers its commands after the hand-over", async () => {
  useCluster(new LocalCluster(3));
  await cluster.startAll();
  await cluster.execute("before");
  const old = await cluster.leader();
  const call = hang(cluster.machines.get(old.status().id) as Register, "apply");
  const outcome = old.execute("during");
  await until(() => (call.hasBegun && old.status().role !== "Leader") || null);
  const elsewhere = await cluster.execute("after");
  // The former leader looks at its state machine once in each heartbeat interval.
  await pause(100);
  call.end();
  expect(await outcome).toMatchObject({ status: "executed", answer: "2" });
  expect(elsewhere.answer).toBe("3");
});
