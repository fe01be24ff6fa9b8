import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { makeAuthority, makeCertificate } from "../server/certificates.ts";
import { until } from "../server/cluster.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { MAIN } from "./program.ts";

const folder = makeTemporaryFolder();
let child: ChildProcess | null = null;
afterEach(() => {
  child?.kill("SIGKILL");
});

test("lockstep serve reloads its certificates at SIGHUP, and keeps the old ones while the files do not match", async () => {
  const authority = await makeAuthority();
  const write = async (names: readonly ("certificate" | "key")[]): Promise<void> => {
    const made = await makeCertificate(authority, { names: ["s1"] });
    for (const name of names) writeFileSync(join(folder, name), made[name]);
  };
  writeFileSync(join(folder, "authority"), authority.certificate);
  await write(["certificate", "key"]);
  const tls = ["authority", "certificate", "key"].flatMap((name) => [`--tls-${name}`, name]);
  const flags = ["--id", "s1", "--cluster", "test", "--folder", "s1", "--server", "s1=127.0.0.1:0"];
  child = spawn(process.execPath, [MAIN, "serve", "--founding", ...flags, ...tls], { cwd: folder });
  let log = "";
  child.stderr?.on("data", (piece) => {
    log += piece;
  });
  const exited = once(child, "exit");
  const logged = async (text: string): Promise<void> => {
    await until(() => (log.includes(text) ? true : null), 60);
  };
  await logged('"role":"Leader"');
  await write(["certificate"]);
  child.kill("SIGHUP");
  await logged("the new certificate is not valid");
  await write(["certificate", "key"]);
  child.kill("SIGHUP");
  await logged("certificate renewed");
  child.kill("SIGTERM");
  expect(await exited).toEqual([0, null]);
});
