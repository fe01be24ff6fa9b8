/** Five servers with sessions change their release one by one, each by `kill -9` under load. */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { ClientError, SessionClient } from "../../../src/index.ts";
import { freePorts } from "../../../src/server/cluster/network/ports.ts";
import { sampled } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { until } from "../cluster.ts";
import { unpackLastRelease } from "./releases.ts";

const IDS = ["s1", "s2", "s3", "s4", "s5"];

/** More than the servers' `maxSessions`, so sessions end and are opened all the time. */
const CLIENTS = 4;

const PLANS = {
  "an upgrade from the last release and a roll-back": {
    releases: ["old", "new", "old"],
    snapshotBytes: 30_000,
  },
  // Without snapshots, the old release replays each record.
  "a roll-back of a new cluster": { releases: ["new", "old"], snapshotBytes: 1e9 },
} as const;
const NAMES = Object.keys(PLANS) as (keyof typeof PLANS)[];

sampled(NAMES, (name) => name === NAMES[0])("%s: no write is lost or changed", async (name) => {
  const { releases, snapshotBytes } = PLANS[name];
  const root = makeTemporaryFolder();
  const libraries = {
    old: unpackLastRelease(root),
    new: new URL("../../../dist/src/index.js", import.meta.url).href,
  };
  const ports = await freePorts(IDS.length);
  const servers = Object.fromEntries(IDS.map((id, at) => [id, `127.0.0.1:${ports[at]}`]));
  const clients = Array.from({ length: CLIENTS }, () => new SessionClient({ servers }));
  const children = new Map<string, ChildProcess>();
  let isOver = false;

  async function kill(id: string): Promise<void> {
    const child = children.get(id);
    if (child?.kill("SIGKILL")) await once(child, "exit");
  }
  async function restart(id: string, release: "old" | "new"): Promise<void> {
    await kill(id);
    const options = {
      id,
      clusterId: "c",
      founding: !children.has(id),
      servers,
      folder: join(root, id),
      segmentBytes: 1 << 18,
      limits: { snapshotBytes },
    };
    const program = join(import.meta.dirname, "list-server.mjs");
    const child = fork(program, [libraries[release], JSON.stringify(options)], { execArgv: [] });
    children.set(id, child);
    expect((await Promise.race([once(child, "message"), once(child, "exit")]))[0]).toBe("started");
  }
  onTestFinished(async () => {
    isOver = true;
    for (const client of clients) client.close();
    await Promise.all(IDS.map(kill));
  });

  const acknowledged: string[] = [];
  async function writeInTurn(): Promise<void> {
    for (let count = 0; !isOver; count++) {
      try {
        await clients[count % CLIENTS]?.propose(`write ${count}`);
        acknowledged.push(`write ${count}`);
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
      }
    }
  }
  async function waitForWrites(): Promise<void> {
    const wanted = acknowledged.length + 10;
    await until(() => acknowledged.length >= wanted || null, 120);
  }

  const [first, ...later] = releases;
  await Promise.all(IDS.map((id) => restart(id, first)));
  const writing = writeInTurn();
  for (const release of later) {
    for (const id of IDS) {
      await waitForWrites();
      await restart(id, release);
    }
  }
  await waitForWrites();
  isOver = true;
  await writing;

  for (const child of children.values()) {
    const commands = await until(async () => {
      child.send("list");
      const [list] = (await once(child, "message")) as [string[]];
      return list.includes(acknowledged.at(-1) ?? "") ? list : null;
    });
    expect(commands.filter((command) => acknowledged.includes(command))).toEqual(acknowledged);
    expect(commands.filter((command) => !/^write \d+$/.test(command))).toEqual([]);
  }
});
