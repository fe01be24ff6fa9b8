/** Release 0.9.0 answers a pre-vote on the asker's connection, and votes on its own. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { Link } from "../../../src/fuzz/cluster/network/link.ts";
import { freePorts } from "../../../src/fuzz/cluster/network/ports.ts";
import { SessionClient } from "../../../src/index.ts";
import { until } from "../cluster.ts";
import { loadRelease } from "./releases.ts";

const OLD = "452cb2d";

test("a server that nobody can dial does not keep a mixed majority from electing", async () => {
  const root = mkdtempSync(join(tmpdir(), "lockstep-closed-port-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true, maxRetries: 5 }));
  await loadRelease(OLD, root);
  const current = new URL("../../../dist/src/index.js", import.meta.url).href;
  const [first = 0, ...ports] = await freePorts(3);
  const [s1, s2, s3] = [first, ...ports].map((port) => `127.0.0.1:${port}`);
  const toFirst = await Link.open(first);

  async function start(id: string, library: string, electionTimeoutMs: number): Promise<void> {
    const options = {
      id,
      clusterId: "c",
      founding: true,
      servers: { s1: id === "s1" ? s1 : `127.0.0.1:${toFirst.port}`, s2, s3 },
      folder: join(root, id),
      timing: { electionTimeoutMs },
    };
    const program = join(import.meta.dirname, "list-server.mjs");
    const child = fork(program, [library, JSON.stringify(options)], { execArgv: [] });
    const exit = once(child, "exit");
    onTestFinished(async () => void (child.kill("SIGKILL") && (await exit)));
    expect((await Promise.race([once(child, "message"), exit]))[0]).toBe("started");
  }
  const write = async (servers: Record<string, string | undefined>, command: string) => {
    const client = new SessionClient({ servers: servers as Record<string, string> });
    onTestFinished(() => client.close());
    return await until(() => client.propose(command).catch(() => null), 90);
  };

  // s1 always times out first, and each of its requests for a vote restarts the others' timers.
  await start("s1", current, 500);
  await start("s2", pathToFileURL(join(root, `${OLD}.mjs`)).href, 2000);
  await start("s3", current, 2000);
  const before = await write({ s1, s2, s3 }, "before");
  await toFirst.close();
  expect((await write({ s2, s3 }, "after")).index).toBeGreaterThan(before.index);
});
