import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { checkCommand } from "../../src/cli/check/check.ts";
import { History } from "../../src/server/cluster/workload/history.ts";
import type { StoreAnswer } from "../../src/store/index.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const folder = makeTemporaryFolder();

async function check(file: string, ...more: readonly string[]) {
  let stdout = "";
  const io = {
    stdout: (text: string) => (stdout += text),
    stderr: () => {},
    env: {},
    color: false,
  };
  const exitCode = await checkCommand.run(["--history", file, ...more], io);
  return { exitCode, stdout };
}

/** The file of a run in which a client wrote "a" and then read this. */
function historyOf(read: string | null): string {
  const lines: string[] = [];
  const history = new History((line) => lines.push(line));
  const done = (value: string | null): StoreAnswer => ({ status: "done", value });
  const put = history.invoke(1, { type: "put", key: "k", value: "a" });
  history.answer(put, done(null));
  history.answer(history.invoke(2, { type: "get", key: "k" }), done(read));
  history.finish();
  const file = join(folder, `${read}.jsonl`);
  writeFileSync(file, lines.join(""));
  return file;
}

describe("lockstep check --history", () => {
  it("checks a saved history as the run did", async () => {
    const right = await check(historyOf("a"));
    expect(right.exitCode).toBe(0);
    expect(right.stdout).toContain("PASSED  2 operations on 1 key");
    const stale = historyOf(null);
    const wrong = await check(stale);
    expect(wrong.exitCode).toBe(1);
    expect(wrong.stdout).toContain("FAILED  not linearizable: ");
    expect(JSON.parse((await check(stale, "--json")).stdout)).toMatchObject({
      verdict: "violated",
      fault: { key: "k" },
    });
  });

  it("a file that is not a history is an error", async () => {
    const file = join(folder, "other.jsonl");
    for (const text of ["{}\n", "no JSON\n", "null\n", ""]) {
      writeFileSync(file, text);
      await expect(check(file)).rejects.toThrow("expected the history.jsonl of a run");
    }
    await expect(check(join(folder, "nowhere"))).rejects.toThrow("cannot be read");
    await expect(check("")).rejects.toThrow("--history");
  });
});
