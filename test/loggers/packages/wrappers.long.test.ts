/** The long cases of wrappers.test.ts. */
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { thin } from "../../sample.ts";
import { run } from "../wire/folder.ts";
import { applyDiff, writtenLines } from "../wire/manual.ts";
import { createProject, readBlock } from "./user.ts";

const SLOW = { timeout: 900_000 };
const HASHICORP = { page: "loggers/go.md", example: "../wire/hashicorp" };
const OPENRAFT = { page: "loggers/rust.md", example: "openraft" };

/** Copies an ordinary test, makes the page's changes, and counts their lines. */
function writeExample({ page, example }: typeof OPENRAFT, folder: string): number {
  const diff = `${readBlock(page, "diff").join("\n")}\n`;
  cpSync(join(import.meta.dirname, example), folder, { recursive: true });
  applyDiff(diff, folder);
  return writtenLines(diff);
}

test("hashicorp/raft gets a verdict", SLOW, () => {
  const { folder, execute } = createProject();
  execute("go mod init app");
  writeExample(HASHICORP, folder);
  for (const command of readBlock(HASHICORP.page, "sh")) execute(command);
  // The library has known faults. wire/manual.test.ts corrects them, and demands a pass.
  const { status, output } = run("go test -v -vet=off", folder, { LOCKSTEP: "" });
  expect(output).toMatch(status === 0 ? /PASSED|UNCERTIFIED/ : /FAILED/);
});

test.each(thin(["", "one-leader-per-term"], 1))(
  "openraft with the features [%s] is certified, and a bad store fails",
  SLOW,
  (features) => {
    const { folder, execute } = createProject();
    writeExample(OPENRAFT, folder);
    for (const command of readBlock(OPENRAFT.page, "sh")) execute(command);
    const cargoTest = `cargo test --lib --features=${features}`;
    const output = execute(cargoTest);
    expect(output).toContain("7 passed");
    expect(output.match(/lockstep check: PASSED/g)).toHaveLength(3);
    for (const SEED of ["1", "2"]) execute(`${cargoTest} under_all_faults`, { SEED });

    const traces = readdirSync(join(folder, "traces"))
      .filter((name) => name.startsWith("stress"))
      .map((name) => readFileSync(join(folder, "traces", name), "utf8"));
    for (const word of ["InstallSnapshotRequest", "restarted", "preVote", "voterSets", "applied"])
      expect(
        traces.some((trace) => trace.includes(word)),
        word,
      ).toBe(true);
    expect(traces.join()).toMatch(/InstallSnapshotRequest.*"configuration"/);
    // Some requests are lost, and some arrive twice.
    expect(new Set(traces.flatMap(countArrivals))).toEqual(new Set([0, 1, 2]));
  },
);

function countArrivals(trace: string): number[] {
  const arrivals = new Map<string, number>();
  for (const line of trace.trimEnd().split("\n")) {
    const { sent, received } = JSON.parse(line);
    if (sent?.type.endsWith("Request")) arrivals.set(sent.id, 0);
    if (received?.type.endsWith("Request"))
      arrivals.set(received.id, (arrivals.get(received.id) ?? 0) + 1);
  }
  return [...arrivals.values()];
}
