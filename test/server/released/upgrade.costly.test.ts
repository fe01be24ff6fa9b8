/** Servers of the last release and of this one in one cluster. */
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import * as current from "../../../src/index.ts";
import { freePorts } from "../../../src/server/cluster/network/ports.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { until } from "../cluster.ts";
import { type Release, unpackLastRelease } from "./releases.ts";

let folder: string;
const running = new Map<string, current.NodeServer>();
const clients: current.StoreClient[] = [];
afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await Promise.all([...running.values()].map((server) => server.stop()));
  running.clear();
});

/** An object of the user's, for which the folder keeps evidence. */
function makeOwnMachine({ KeyValueMachine, SessionMachine }: Release) {
  const store = new KeyValueMachine();
  return new SessionMachine({
    apply: store.apply.bind(store),
    query: store.query.bind(store),
    snapshot: store.snapshot.bind(store),
    restore: store.restore.bind(store),
    sessionLimits: store.sessionLimits,
  });
}

test.each([
  ["the store", ({ KeyValueMachine }: Release) => new KeyValueMachine()],
  ["a program", makeOwnMachine],
])(
  "%s of the last release is upgraded and rolled back under load, and loses nothing",
  async (_, makeMachine) => {
    folder = makeTemporaryFolder();
    const released: Release = await import(unpackLastRelease(folder));
    const ids = ["s1", "s2", "s3"];
    const ports = await freePorts(3);
    const servers = Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${ports[at]}`]));
    const logged: string[] = [];
    const serve = async (release: Release, id: string) => {
      const server = await release.startServer({
        founding: true,
        id,
        clusterId: "upgrade",
        servers,
        folder: join(folder, id),
        machine: makeMachine(release),
        log: (_, message) => logged.push(`${id}: ${message}`),
        timing: { heartbeatMs: 40, electionTimeoutMs: 300 },
        segmentBytes: 16 * 1024,
        limits: { snapshotBytes: 24 * 1024 },
      });
      running.set(id, server);
    };
    const stop = async (id: string) => {
      await running.get(id)?.stop();
      running.delete(id);
    };
    const leader = () =>
      until(
        () => [...running].find(([, server]) => server.status().role === "Leader")?.[0] ?? null,
      );
    clients.push(...[released, current].map(({ StoreClient }) => new StoreClient({ servers })));
    let round = 0;
    const write = async () => {
      round++;
      const keys = Array.from({ length: 60 }, (_, key) => `key ${key}`);
      const value = `${round} ${"x".repeat(1100)}`;
      await Promise.all(keys.map((key, at) => clients[at % 2]?.put(key, value)));
      expect(await Promise.all(clients.map((client) => client.get("key 59")))).toEqual([
        value,
        value,
      ]);
    };
    const restart = async (id: string, release: Release) => {
      const stopped = running.get(id) as current.NodeServer;
      await stop(id);
      // Under load, its log grows until it has stopped.
      const { lastIndex } = stopped.status();
      // It needs a snapshot when it comes back, whoever leads then.
      do await write();
      while ([...running.values()].some((server) => server.status().snapshotIndex <= lastIndex));
      await serve(release, id);
      const { commitIndex = 0 } = running.get(await leader())?.status() ?? {};
      await until(() => (running.get(id)?.status().lastApplied ?? 0) >= commitIndex || null);
      await write();
    };

    await Promise.all(ids.map((id) => serve(released, id)));
    await write();
    const client = clients[1] as current.StoreClient;
    expect((await client.backup()).index).toBeGreaterThan(60);
    const acknowledged: string[] = [];
    const underLoad = () => {
      let isOver = false;
      const writing = (async () => {
        while (!isOver) {
          const key = `load ${acknowledged.length}`;
          await client.put(key, key);
          acknowledged.push(key);
        }
      })();
      const end = () => {
        isOver = true;
        return writing;
      };
      return { end };
    };
    const load = underLoad();
    const first = await leader();
    await restart(first, current);
    const old = ids.filter((id) => id !== first);
    const second =
      old.find((id) => id === running.get(first)?.status().knownLeader) ?? old[0] ?? "";
    await restart(second, current);
    const last = old.find((id) => id !== second) ?? "";
    // A follower of the earlier release gets a snapshot from a leader of this one.
    logged.length = 0;
    await restart(last, released);
    expect(logged).toContain(`${last}: snapshot installed`);
    expect([first, second]).toContain(await leader());
    const transfer = () => client.transferLeadership(last).catch(String);
    await restart(last, current);
    await load.end();
    await until(async () => (await transfer()) === last || null);
    expect(await Promise.all(acknowledged.map((key) => client.get(key)))).toEqual(acknowledged);
    const histories = new Set([...running.values()].map((server) => server.status().history));
    expect([...histories]).toEqual([expect.any(String)]);
    const { members } = await client.members();
    expect(members).toHaveLength(3);
    const rollBackLoad = underLoad();
    for (const id of ids) await restart(id, released);
    await rollBackLoad.end();
    expect(await Promise.all(acknowledged.map((key) => client.get(key)))).toEqual(acknowledged);
  },
);
