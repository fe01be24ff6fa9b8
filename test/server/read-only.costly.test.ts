/** A check of the files needs no right to write them. The checks run without the rights of root. */
import { spawnSync } from "node:child_process";
import { chownSync } from "node:fs";
import { afterEach, beforeEach, expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";

const NOBODY = 65534;

let folder: string;
beforeEach(() => {
  folder = makeTemporaryFolder();
  if (process.getuid?.() === 0) chownSync(folder, NOBODY, NOBODY);
});
afterEach(() => {
  spawnSync("chmod", ["-R", "u+w", folder]);
});

/** Runs code beside a `server` that has a snapshot. Returns what the code prints. */
function besideServer(code: string): string {
  const locate = (path: string) => JSON.stringify(new URL(`../../src/${path}`, import.meta.url));
  const program = `
    import { execFileSync } from "node:child_process";
    import { nodeFiles, startServer } from ${locate("index.ts")};
    import { planRecovery } from ${locate("server/storage/recover-folder.ts")};
    if (process.getuid() === 0) process.setuid(${NOBODY});
    const folder = process.argv[1];
    const server = await startServer({
founding: true,
      id: "s1", clusterId: "c", servers: { s1: "127.0.0.1:0" }, folder,
      timing: { heartbeatMs: 20, electionTimeoutMs: 50 }, limits: { snapshotBytes: 1000 },
      machine: { apply: () => "", query: () => "", snapshot: () => [String(performance.now())], restore() {} },
    });
    await server.waitForLeader();
    while (server.status().snapshotIndex === 0) await server.execute("x");
    const chmod = (mode, path) => execFileSync("chmod", ["-R", mode, path]);
    const plan = () =>
      planRecovery(nodeFiles, folder, ["s1"]).then(({ id }) => id, ({ name }) => name);
    ${code}`;
  const args = ["--input-type=module", "-e", program, folder];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", cwd: folder });
  return (stdout + stderr).trim();
}

const onUnix = test.runIf(process.platform !== "win32");

onUnix("a server checks files that were made read-only, and stops cleanly", () => {
  const printed = besideServer(`
    const files = execFileSync("find", [folder, "-type", "f", "!", "-name", "*.draft"]);
    for (const file of String(files).trim().split("\\n")) chmod("a-w", file);
    await server.stop();
    console.log(String(await server.stopped));`);
  expect(printed).toBe("null");
});

onUnix("the plan of a recovery reads a read-only folder, unless its server runs", () => {
  const printed = besideServer(`
    execFileSync("chmod", ["a-w", folder]);
    console.log(await plan());
    execFileSync("chmod", ["u+w", folder]);
    await server.stop();
    chmod("a-w", folder);
    console.log(await plan());`);
  expect(printed).toBe("FolderInUse\ns1");
});
