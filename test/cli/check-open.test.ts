/** `lockstep check --open`: the explorer, or the report, is written and handed to the browser. */
import { chmodSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { divergingTrace, write } from "../trace-check/reports/run-check.ts";
import { lockstepAgain } from "./program.ts";

describe.skipIf(process.platform === "win32")("lockstep check --open", () => {
  let folder = "";
  let trace = "";
  let browser = "";
  const opened = () => join(folder, "opened");
  beforeAll(async () => {
    folder = makeTemporaryFolder();
    trace = await write(join(folder, "bad.ndjson"), await divergingTrace());
    browser = join(folder, "browser");
    // The file is renamed, so that a test never reads it before it is written.
    const script = `printf %s "$1" > "${opened()}.new" && mv "${opened()}.new" "${opened()}"`;
    writeFileSync(browser, `#!/bin/sh\n${script}\n`);
    chmodSync(browser, 0o755);
  });

  const open = (program: string, ...args: readonly string[]) =>
    lockstepAgain(["check", "--engine", "compiled", "--open", ...args], {
      env: { ...process.env, BROWSER: program, TMPDIR: folder },
      cwd: folder,
    });

  /** The browser is not waited for. */
  async function whatWasOpened(): Promise<string> {
    for (let tries = 0; tries < 200 && !existsSync(opened()); tries++) {
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    return fileURLToPath(readFileSync(opened(), "utf8"));
  }

  test("opens the explorer at the one divergence, and prints where the report is", async () => {
    rmSync(opened(), { force: true });
    const { exitCode, stdout, stderr } = await open(browser, trace);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^FAILED /);
    const page = await whatWasOpened();
    expect(stderr).toContain(`the divergence is in ${page}`);
    expect(readFileSync(page, "utf8")).toContain(
      '<script id="trace" type="application/x-ndjson">{"name":',
    );
    const report = /the report in (\S+?);?$/m.exec(stderr)?.[1] ?? "";
    expect(readFileSync(report, "utf8")).toContain("FAILED: not every step is a step of Raft");
  });

  test("opens the report that is written anyway", async () => {
    rmSync(opened(), { force: true });
    const page = join(folder, "page.html");
    await open(browser, trace, "--report", `html=${page}`);
    expect(await whatWasOpened()).toBe(page);
  });

  test("opens the report if several traces diverge", async () => {
    rmSync(opened(), { force: true });
    const other = await write(join(folder, "other.ndjson"), await divergingTrace());
    const { stderr } = await open(browser, trace, other);
    const page = await whatWasOpened();
    expect(stderr).toContain(`the report is in ${page}`);
  });

  test("prints the report's path if nothing can open it", async () => {
    const { exitCode, stderr } = await open(join(folder, "no-such-browser"), trace);
    expect(exitCode).toBe(1);
    expect(stderr).toContain("no browser was found");
  });
});
