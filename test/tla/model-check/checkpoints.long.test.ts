/** The long cases of checkpoints.test.ts. */
import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { latestCheckpoint } from "../../../src/tla/model-check/checkpoints.ts";
import { locateJava } from "../../../src/tla/setup/java.ts";
import { lockstep, MAIN, ROOT } from "../../cli/program.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

let folder: string;

beforeEach(() => {
  folder = makeTemporaryFolder();
});

/** The home of a Java whose TLC takes one minute between checkpoints for one second. */
async function makeHastyJava(): Promise<string> {
  const { java } = await locateJava();
  const home = join(folder, "java");
  const script = `#!/bin/bash
args=()
while [ $# -gt 0 ]; do
  if [ "$1 $2" = "-checkpoint 1" ]; then
    args=(-Dtlc2.TLCGlobals.chkpt=1000 -Dtlc2.TLC.progressInterval=1 "\${args[@]}")
    shift
  else
    args+=("$1")
  fi
  shift
done
exec "${java}" "\${args[@]}"
`;
  mkdirSync(join(home, "bin"), { recursive: true });
  writeFileSync(join(home, "bin", "java"), script, { mode: 0o755 });
  return home;
}

test("a run that is killed half way gives the counts of one that was not", async () => {
  const saved = join(folder, "checkpoints");
  const args = ["model", "Smoke", "--workers", "2", "--json"];
  const env = { ...process.env, JAVA_HOME: await makeHastyJava() };
  const first = spawn(process.execPath, [MAIN, ...args, "--checkpoints", saved, "--every", "1"], {
    cwd: ROOT,
    env,
    stdio: "ignore",
  });
  while (latestCheckpoint(saved) === null) {
    expect(first.exitCode).toBeNull();
    await new Promise((resolve) => setTimeout(resolve, 50));
  }

  first.kill("SIGTERM");
  await new Promise((resolve) => first.once("exit", resolve));
  const second = await lockstep([...args, "--resume", saved]);
  expect(second.exitCode).toBe(0);
  expect(JSON.parse(second.stdout)).toMatchObject({
    models: [{ result: "pass", distinctStates: 34_970, ok: true }],
  });
}, 1_200_000);
