import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { StoreClient } from "../../../src/index.ts";
import { freePorts } from "../../../src/server/cluster/network/ports.ts";
import { MAIN } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

/** What a cluster of release 0.1.0 had on its disks, and the values that its clients had written. */
interface Stored {
  /** By path, as base64. */
  readonly files: Readonly<Record<string, string>>;
  readonly values: Readonly<Record<string, string>>;
}

const stored: Stored = JSON.parse(
  gunzipSync(readFileSync(join(import.meta.dirname, "d836773.json.gz"))).toString("utf8"),
);

let folder: string;
const running = new Map<string, ChildProcess>();
beforeEach(() => {
  folder = makeTemporaryFolder();
  for (const [path, content] of Object.entries(stored.files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), Buffer.from(content, "base64"));
  }
});
afterEach(async () => {
  for (const id of running.keys()) await end(id);
});

/** Resolves when the server has started. */
async function serve(id: string, ...args: readonly string[]): Promise<void> {
  const all = [
    "serve",
    "--id",
    id,
    "--cluster",
    "released",
    "--folder",
    join(folder, id),
    "--json",
  ];
  const child = spawn(process.execPath, [MAIN, ...all, ...args], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  running.set(id, child);
  await once(child.stdout, "data");
}

async function end(id: string): Promise<void> {
  const child = running.get(id);
  running.delete(id);
  child?.kill("SIGKILL");
  if (child?.exitCode === null && child.signalCode === null) await once(child, "exit");
}

test("a cluster of release 0.1.0 grows to five, shrinks to three others, and has all it had", async () => {
  const ports = await freePorts(5);
  const addresses = ports.map(
    (port, position) => [`s${position + 1}`, `127.0.0.1:${port}`] as const,
  );
  const founders = addresses.slice(0, 3);
  const named = founders.flatMap(([id, address]) => ["--server", `${id}=${address}`]);
  await Promise.all(founders.map(([id]) => serve(id, ...named)));
  const client = new StoreClient({
    servers: Object.fromEntries(founders),
    timeoutMilliseconds: 30_000,
  });
  try {
    for (const [id, address] of addresses.slice(3)) {
      await serve(id, "--join", "--listen", address);
      await client.changeMembers({ type: "add", id, address });
    }
    await client.put("new", "1");
    for (const id of ["s1", "s2"]) {
      await client.changeMembers({ type: "remove", id });
      await end(id);
    }
    const { members } = await client.members();
    expect(members.map(({ id }) => id).sort()).toEqual(["s3", "s4", "s5"]);
    const found = await Promise.all(Object.keys(stored.values).map((key) => client.get(key)));
    expect(found).toEqual(Object.values(stored.values));
    expect(await client.get("key 7")).toBeNull();
    expect(await client.get("new")).toBe("1");
  } finally {
    client.close();
  }
});
