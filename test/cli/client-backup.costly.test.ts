/** A backup whose leader stops in order. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { KeyValueMachine, type NodeServer, StoreClient, startServer } from "../../src/index.ts";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { writeBackup } from "../../src/server/commands/client/backup.ts";
import { makeTemporaryFolder } from "../temporary.ts";

let folder: string;
let running: NodeServer[];
let client: StoreClient;

beforeEach(async () => {
  folder = makeTemporaryFolder();
  const ports = await freePorts(3);
  const servers = Object.fromEntries(ports.map((port, at) => [`s${at + 1}`, `127.0.0.1:${port}`]));
  const common = { clusterId: "c", servers, segmentBytes: 2 ** 18 };
  running = await Promise.all(
    Object.keys(servers).map((id) =>
      startServer({
        ...common,
        founding: true,
        id,
        folder: join(folder, id),
        machine: new KeyValueMachine(),
      }),
    ),
  );
  client = new StoreClient({ servers, timeoutMilliseconds: 120_000 });
  await client.put("colour", "green");
});
afterEach(async () => {
  client.close();
  await Promise.all(running.map((server) => server.stop()));
});

/** The server of the first backup stops before its first part. */
function interruptOnce(): Pick<StoreClient, "backup"> {
  let isFirst = true;
  return {
    async backup(copyOf) {
      const backup = await client.backup(copyOf);
      if (!isFirst) return backup;
      isFirst = false;
      const source = running.find((server) => {
        const { id, role } = server.status();
        return copyOf === undefined ? role === "Leader" : id === copyOf;
      });
      await source?.stop();
      return backup;
    },
  };
}

test("begins again at the next leader", async () => {
  const file = join(folder, "monday");
  const reasons: string[] = [];
  await writeBackup(interruptOnce(), { file, copyOf: undefined }, ({ reason }) =>
    reasons.push(reason),
  );
  expect(reasons).toHaveLength(1);
  expect(readFileSync(file, "utf8")).toContain("green");
});

test("a copy of a server that stops says to begin again, and leaves no file", async () => {
  const copyOf = running.find((server) => server.status().role === "Leader")?.status().id;
  const written = writeBackup(interruptOnce(), { file: join(folder, "monday"), copyOf }, () => {});
  await expect(written).rejects.toThrow(/: begin the backup again$/);
  expect(readdirSync(folder).sort()).toEqual(["s1", "s2", "s3"]);
});
