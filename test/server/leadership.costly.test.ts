import { afterEach, expect, test } from "vitest";
import { NoSuccessor, type ServerEvent } from "../../src/index.ts";
import { readTrace } from "../../src/trace/index.ts";
import { lockstepAgain } from "../cli/program.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { expectValid, until } from "./cluster.ts";

let cluster: ChangingCluster;
afterEach(() => cluster.remove());

/** The servers that began an election because a leader asked them to. */
async function successors(): Promise<readonly string[]> {
  const traces = ["s1", "s2", "s3"].map((id) => readTrace(`${cluster.folder}/traces/${id}.ndjson`));
  const events = (await Promise.all(traces)).flatMap((trace) => trace.events);
  return events.filter(({ action }) => action === "HandleTimeoutNow").map(({ server }) => server);
}

test("a leader hands over when it is asked and when it is stopped; no command is in doubt", async () => {
  // A leader gives a transfer up after an election timeout, and a busy machine needs that long.
  const timing = { heartbeatMs: 40, electionTimeoutMs: 2000 };
  cluster = await ChangingCluster.start(3, 3, true, { timing });
  const { client } = cluster;
  let isOver = false;
  const writes = (async () => {
    for (let count = 1; ; count++) {
      await client.put("count", `${count}`);
      if (isOver) return count;
    }
  })();
  const first = await cluster.leader();
  const { id } = first.status();
  const to = ["s1", "s2", "s3"].find((each) => each !== id) ?? "";
  expect(await first.transferLeadership(to)).toBe(to);
  await expect(first.transferLeadership()).rejects.toThrow(NoSuccessor);
  await expect(first.transferLeadership()).rejects.toThrow(`server ${id} does not lead`);

  await cluster.stop(to);
  const second = (await cluster.leader()).status().id;
  expect(second).not.toBe(to);
  isOver = true;
  const written = await writes;
  expect(await client.get("count")).toBe(`${written}`);
  // The traces are consistent with each other only after all servers have ended.
  for (const each of [...cluster.running.keys()]) await cluster.stop(each);
  const asked = await successors();
  expect(asked).toContain(to);
  expect(asked).toContain(second);
  await expectValid(`${cluster.folder}/traces`);
});

const matches = (event: object) => (reported: ServerEvent) =>
  Object.entries(event).every(([name, value]) => Reflect.get(reported, name) === value);

test("a leader that loses its majority steps down, says so, and answers at once", async () => {
  cluster = await ChangingCluster.start(3, 3);
  await cluster.client.put("a", "1");
  const first = (await cluster.leader()).status().id;
  const reported: ServerEvent[] = [];
  const isTold = (event: object) => until(() => (reported.some(matches(event)) ? true : null));
  await cluster.stop(first);
  const server = await cluster.start(first, { onEvent: (event) => reported.push(event) });
  await server.waitForLeader();
  await cluster.client.transferLeadership(first);
  await isTold({ type: "leader", leader: first });
  const { leaderSince = "" } = server.status();
  const others = ["s1", "s2", "s3"].filter((each) => each !== first);
  for (const other of others) {
    // Simulates a crash: a server that stops normally would first be asked to take over.
    await cluster.running.get(other)?.fail(new Error("it crashes"));
    cluster.running.delete(other);
  }
  await isTold({ type: "majority", isHeard: false });
  expect(reported.at(-2)).toMatchObject({ type: "leader", leader: null });
  expect(server.status()).toMatchObject({ knownLeader: null, hearsMajority: false });
  expect(Date.parse(server.status().leaderSince ?? "")).toBeGreaterThan(Date.parse(leaderSince));
  expect(await server.execute("{}")).toEqual({ status: "notLeader", leader: null });
  await cluster.start(others[0] ?? "");
  await isTold({ type: "majority", isHeard: true });
});

test("by the command line, and not to a server that does not answer", async () => {
  cluster = await ChangingCluster.start(3, 3);
  const { id } = (await cluster.leader()).status();
  const [down = "", to = ""] = ["s1", "s2", "s3"].filter((each) => each !== id);
  await cluster.stop(down);
  const env = {
    LOCKSTEP_SERVERS: ["s1", "s2", "s3"].map((each) => `${each}=${cluster.addressOf(each)}`).join(),
  };
  const rejected = await lockstepAgain(["client", "transfer", down], { env });
  expect(rejected).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("does not answer"),
  });
  // On a busy machine the leader can lose its term meanwhile. Then it is asked again.
  const done = await until(async () => {
    const other = (await cluster.leader()).status().id === id ? to : id;
    const said = await lockstepAgain(["client", "transfer"], { env });
    return said.stdout === `done: ${other} leads\n` ? said : null;
  });
  expect(done.exitCode).toBe(0);
});
