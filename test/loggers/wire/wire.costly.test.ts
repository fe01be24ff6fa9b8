/**
 * Each program of threads/ writes the same run. n1 is elected, and four threads each send its first
 * entry to n2 50 times. Meanwhile n3 asks for votes until another thread restarts it. Then the file
 * is opened again, and n2 applies the entry: in wrong.ndjson with another command.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isLong, sample } from "../../sample.ts";
import { checkTraces } from "../../trace-check/assuming.ts";
import { has, run, withLoggers } from "./folder.ts";

const hasGo = has("go", "version");
const RACE = isLong ? "-race " : "";

const LANGUAGES: readonly (readonly [string, boolean, ...string[]])[] = [
  ["python", has("python3"), "python3 threads.py"],
  ["javascript", true, "node threads.mjs"],
  ["go", hasGo, `go run ${RACE}-trimpath threads.go`],
  ["rust", has("rustc"), "rustc --edition 2024 threads.rs", "./threads"],
];

function linesOf(file: string) {
  const texts = readFileSync(file, "utf8").trimEnd().split("\n");
  return texts.map((text) => JSON.parse(text));
}

const TRIED = sample(LANGUAGES, ([name]) => name !== "rust");

describe.for(TRIED)("the wire trace of %s", ([name, isHere, ...commands]) => {
  const define = test.runIf(isHere);
  define("has each line of many threads, and is checked", async () => {
    const folder = withLoggers("threads");
    for (const command of commands) expect(run(command, folder)).toEqual({ status: 0, output: "" });

    const lines = linesOf(join(folder, "right.ndjson"));
    const [n1, n2, n3] = ["n1", "n2", "n3"].map((id) =>
      lines.filter(({ server }) => server === id),
    );
    const upTo = (count = 0) => Array.from({ length: count }, (_, place) => place + 1);
    expect(n1?.map(({ seq }) => seq)).toEqual(upTo(404));
    expect(n2?.map(({ seq }) => seq)).toEqual([...upTo(404), 1, 2, 3]);
    expect(n3?.map(({ seq }) => seq)).toEqual(upTo(n3?.length));
    expect(n3?.at(-2)).toHaveProperty("sent");
    expect(n3?.at(-1)).toHaveProperty("restarted");
    expect(n2?.slice(-3)).toMatchObject([
      { restarted: true },
      { applied: { index: 1 } },
      { applied: { index: 1, stateDigest: "5f" } },
    ]);

    expect(await checkTraces(join(folder, "right.ndjson"))).toMatchObject({ passed: true });
    expect(await checkTraces(join(folder, "wrong.ndjson"))).toMatchObject({
      divergences: [{ property: "MayApply" }],
    });
    // In Go, the wrapper marks a forced step.
    if (name === "go") return;
    const [question] = (await checkTraces(join(folder, "unended.ndjson"))).malformed;
    expect(question?.remedy).toContain("End the step");
    expect(await checkTraces(join(folder, "forced.ndjson"))).toMatchObject({
      certified: true,
      traces: 2,
      events: 2,
      assumed: [expect.stringContaining("voters n1 n2)")],
    });
    if (name !== "rust") return;
    expect(linesOf(join(folder, "changing.ndjson"))).toMatchObject([
      { voters: ["n1", "n2"], votersChange: true },
    ]);
    const members = join(folder, "members.ndjson");
    expect(await checkTraces(members)).toMatchObject({ passed: true });
    expect(linesOf(members).at(-1).sent.entries).toMatchObject([
      { configuration: { voters: ["n1"], newVoters: ["n1", "n2"] } },
    ]);
    expect(linesOf(join(folder, "sets.ndjson")).at(-1).sent.entries).toMatchObject([
      { configuration: { voterSets: [["n1"], ["n2"], ["n3"]] } },
    ]);
    expect(await checkTraces(join(folder, "snapshot-n1.ndjson"))).toMatchObject({
      certified: true,
    });
    expect((await checkTraces(join(folder, "snapshot-n2.ndjson"))).divergences).toHaveLength(1);
  });
});
