import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { MAIN } from "../program.ts";

const ENDLESS = `---- MODULE Endless ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Next == n' = n + 1 /\\ \\A k \\in 1..1000 : k + n > 0
====`;

test("a signal ends a search of the compiled engine", () =>
  withScratchFolder("lockstep-signal-", async (cwd) => {
    writeFileSync(join(cwd, "Endless.tla"), ENDLESS);
    writeFileSync(join(cwd, "Endless.cfg"), "INIT Init NEXT Next");
    const args = [MAIN, "model", "Endless.cfg", "--engine", "compiled"];
    const child = spawn(process.execPath, args, { cwd, stdio: ["ignore", "ignore", "pipe"] });
    onTestFinished(() => void child.kill("SIGKILL"));
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      if (text.includes("in the queue")) child.kill("SIGINT");
    });
    expect(await once(child, "close")).toEqual([null, "SIGINT"]);
  }));

test("a signal ends `model First`, and its scratch folder is removed", () =>
  withScratchFolder("lockstep-signal-", async (folder) => {
    const args = [MAIN, "model", "First", "--engine", "compiled", "--workers", "1"];
    const env = { ...process.env, TMPDIR: folder };
    const child = spawn(process.execPath, args, { env, stdio: ["ignore", "ignore", "pipe"] });
    onTestFinished(() => void child.kill("SIGKILL"));
    const listScratch = () => readdirSync(folder).filter((it) => it.startsWith("lockstep-first-"));
    let during: string[] = [];
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      if (!text.includes("in the queue") || child.killed) return;
      during = listScratch();
      child.kill("SIGTERM");
    });

    expect(await once(child, "close")).toEqual([null, "SIGTERM"]);
    expect(during).toHaveLength(1);
    await expect.poll(listScratch, { timeout: 240_000 }).toEqual([]);
  }));
