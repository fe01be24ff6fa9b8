/** A folder that this release has used, then an earlier one again, and then this one. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { freePorts } from "../../../src/fuzz/cluster/network/ports.ts";
import * as current from "../../../src/index.ts";
import { sample } from "../../sample.ts";
import { Register, until } from "../cluster.ts";
import { failingFrom } from "../storage/failing-files.ts";
import { loadRelease, RELEASES, type Release } from "./releases.ts";

const NEVER = 1e9;

// Release 0.4.0 is the last that claims the folder of a failed start, and knows no stamps.
const TRIED = sample(RELEASES, (commit) =>
  [RELEASES[0], "03ecde0", RELEASES.at(-1)].includes(commit),
);

describe.each(TRIED)("after a roll-back to %s", (commit) => {
  let root: string;
  let earlier: Release;
  let traceFile: string | null;
  let files: current.Files;
  beforeEach(async () => {
    traceFile = null;
    files = current.nodeFiles;
    root = mkdtempSync(join(tmpdir(), "lockstep-roll-back-"));
    earlier = await loadRelease(commit, root);
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  /** Starts the server, executes commands and stops. @returns how many commands it has in all */
  async function run(release: Release, commands: number, snapshotBytes = NEVER): Promise<number> {
    const machine = new Register();
    const [port] = await freePorts(1);
    const server = await release.startServer({
      id: "s1",
      clusterId: "roll-back",
      servers: { s1: `127.0.0.1:${port}` },
      folder: join(root, "s1"),
      machine,
      traceFile,
      ...(release === current ? { files } : {}),
      segmentBytes: 4096,
      limits: { snapshotBytes },
      timing: { heartbeatMs: 10, electionTimeoutMs: 30 },
    });
    try {
      await server.waitForLeader();
      for (let count = 0; count < commands; count++) await server.execute("v".repeat(900));
      if (snapshotBytes !== NEVER) await until(() => server.status().snapshotIndex > 0 || null);
    } finally {
      await server.stop();
    }
    return machine.commands.length;
  }

  function lastSegment(): string {
    const wal = join(root, "s1", "wal");
    return join(wal, readdirSync(wal).sort().at(-1) as string);
  }

  test("what the earlier release wrote opens whole, also with a torn end", async () => {
    await run(earlier, 5);
    await run(current, 5);
    expect(await run(earlier, 10)).toBe(20);
    const bytes = readFileSync(lastSegment());
    bytes.write("torn", bytes.length - 4);
    writeFileSync(lastSegment(), bytes);
    expect(await run(current, 1)).toBe(21);
    rmSync(lastSegment());
    await expect(run(current, 1)).rejects.toMatchObject({ name: "LogDamage" });
  });

  test("a first start that failed at any point does not make its log foreign", async () => {
    let served = 0;
    for (let changes = 0; ; changes++) {
      rmSync(join(root, "s1"), { recursive: true, force: true });
      files = failingFrom(changes);
      await run(current, 0).catch(() => {});
      files = current.nodeFiles;
      if (existsSync(join(root, "s1", "server.json"))) break;
      // A release that knows no file `flushed` rejects a folder that has only that.
      const isRejected = await run(earlier, 6).then(
        () => false,
        (error) => /not empty/.test(error.message) || Promise.reject(error),
      );
      if (isRejected) continue;
      served++;
      expect([await run(current, 1), await run(current, 1)]).toEqual([7, 8]);
    }
    expect(served).toBeGreaterThanOrEqual(3);
  });

  test("a loss that the earlier release has written over is still rejected", async () => {
    await run(current, 10);
    rmSync(lastSegment());
    // Releases from 0.4.0 on have a flush mark, and detect the loss themselves.
    if (RELEASES.indexOf(commit) >= RELEASES.indexOf("03ecde0"))
      await expect(run(earlier, 10)).rejects.toThrow("is missing");
    else await run(earlier, 10);
    await expect(run(current, 1)).rejects.toMatchObject({ name: "LogDamage" });
  });

  test("the earlier release reads a stamped snapshot, or rejects its version", async () => {
    await run(current, 10, 4000);
    expect(readdirSync(join(root, "s1", "snapshots"))).not.toEqual([]);
    if (commit === "d836773") await expect(run(earlier, 0)).rejects.toThrow("version 3");
    else expect(await run(earlier, 1)).toBe(11);
    expect(await run(current, 1)).toBe(commit === "d836773" ? 11 : 12);
  });

  test("the earlier release continues the trace from a stamped log", async () => {
    traceFile = join(root, "s1.jsonl");
    await run(current, 10);
    expect(await run(earlier, 10)).toBe(20);
    expect(await run(current, 1)).toBe(21);
    const [, ...events] = readFileSync(traceFile, "utf8").trim().split("\n");
    expect(events.map((line) => JSON.parse(line).seq)).toEqual(events.map((_, at) => at + 1));
  });

  test("a history that the earlier release has rewritten is not mistaken for damage", async () => {
    await run(current, 0);
    // Every release that knows histories writes the file so: on one line, with all fields it found.
    const path = join(root, "s1", "server.json");
    const { history: _, ...found } = JSON.parse(readFileSync(path, "utf8"));
    writeFileSync(path, `${JSON.stringify(found)}\n`);
    await run(earlier, 1);
    expect(await run(current, 1)).toBe(2);
  });
});
