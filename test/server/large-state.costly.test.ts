/** A state of many parts, which changes while its snapshot is written, sent and restored. */

import { afterEach, expect, test } from "vitest";
import { KeyValueMachine, type NodeServer } from "../../src/index.ts";
import { MemoryFiles } from "../../src/server/simulator/memory-files.ts";
import { startServer } from "../../src/server/start-server.ts";
import { encodeCommand, encodeQuery } from "../../src/store/index.ts";
import { Random } from "../../src/support/random.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const KEYS = 24;
const textOf = (key: number, round: number): string => `${round} `.padEnd(10_000 + key, "ä");

let folder = "";
afterEach(() => {
  folder = "";
});

/** One server on files in memory. Null where it fails before it leads. */
async function start(files: MemoryFiles): Promise<NodeServer | null> {
  try {
    const server = await startServer({
      founding: true,
      id: "s1",
      clusterId: "test",
      servers: { s1: "127.0.0.1:1" },
      folder,
      files,
      machine: new KeyValueMachine(),
      timing: { heartbeatMs: 5, electionTimeoutMs: 10 },
      limits: { snapshotBytes: 50_000 },
      segmentBytes: 64 * 1024,
      openTransport: async () => ({ send: () => {}, close: async () => {} }),
    });
    const leads = server.waitForLeader().then(() => true);
    return (await Promise.race([leads, server.stopped.then(() => false)])) ? server : null;
  } catch {
    return null;
  }
}

function put(server: NodeServer, key: number, round: number) {
  const operation = { type: "put", key: String(key), value: textOf(key, round) } as const;
  return server.execute(encodeCommand({ operation }));
}

test("a crash while the snapshot of a changing state is written loses nothing", async () => {
  folder = makeTemporaryFolder();
  let files = new MemoryFiles();
  const rounds = new Array<number>(KEYS).fill(0);
  let snapshots = 0;
  for (let seed = 1; seed <= 12; seed++) {
    const random = new Random(seed);
    const server = await start(files);
    if (server === null) throw new Error("it does not start");
    for (const [key, round] of rounds.entries()) {
      if (round === 0) continue;
      const read = await server.query(encodeQuery({ type: "get", key: String(key) }));
      const { value } = JSON.parse("answer" in read ? read.answer : "{}");
      // The last one may have been executed, and not been answered.
      const isLater = value === textOf(key, round + 1);
      if (isLater) rounds[key] = round + 1;
      expect(isLater || value === textOf(key, round)).toBe(true);
    }
    snapshots += server.status().snapshotIndex > 0 ? 1 : 0;
    let callsLeft = 20 + random.below(150);
    files.beforeCall = () => {
      if (callsLeft-- <= 0) throw new Error("the power failed");
    };
    for (let key = random.below(KEYS); ; key = (key + 1) % KEYS) {
      const { status } = await put(server, key, (rounds[key] ?? 0) + 1);
      if (status !== "executed") break;
      rounds[key] = (rounds[key] ?? 0) + 1;
    }
    await server.stop();
    files = files.afterPowerLoss(random);
  }
  expect(snapshots).toBeGreaterThan(5);
});

test("a subclass of the store that overrides restore gets the whole text", async () => {
  const texts: string[] = [];
  class Noting extends KeyValueMachine {
    override restore(text: string): void {
      texts.push(text);
      super.restore(text);
    }
  }
  const text = [...new KeyValueMachine().snapshot()].join("");
  async function* parts(): AsyncGenerator<string> {
    yield text.slice(0, 9);
    yield text.slice(9);
  }
  await new Noting().restoreParts(parts());
  expect(texts).toEqual([text]);
});
