/** The long cases of manual.test.ts. */

import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { readDocument } from "../../docs/documents.ts";
import { buildPatchedDriver, hashicorpWithLoggers, PLANTED } from "../../peers/go-driver.ts";
import { HASHICORP_WIRE_CORRECTIONS } from "../../peers/plants.ts";
import { HASHICORP_WIRE_PLANTS } from "../../peers/wire-plants.ts";
import { checkTraces } from "../../trace-check/assuming.ts";
import { newFolder, run, withLoggers } from "./folder.ts";
import { applyDiff, diffOf } from "./manual.ts";

const HASHICORP = diffOf("hashicorp/raft");
const LAB = diffOf("A Raft on blocking calls");

/** The stand-in for the lab, changed as the page says. `servers` ends the call of CheckedNetwork. */
function makeLab(servers = "Numbered(n))"): string {
  const folder = withLoggers("lab", "module 6.5840\n\ngo 1.15\n");
  applyDiff(LAB.replace("Numbered(n))", servers), folder);
  return folder;
}

/** The stand-in's replies have the unknown number TryNext, so a first run asks about it. */
async function answerQuestion(): Promise<string> {
  const folder = makeLab();
  const { output } = run("go test -v -count=1 -run Restarts ./raft", folder);
  expect(output).toMatch(/UNCERTIFIED.*TryNext.* --write-mapping /s);
  // Release 0.6.0 asked for this setting instead, so users' tests have it.
  const read = ["matchIndex=matchIndex"];
  expect((await checkTraces(join(folder, "raft", "traces"), { read })).certified).toBe(true);
  return "AppendEntriesResponse:ignore=TryNext";
}

// They compile Go, and run clusters in real time.
describe("the page's test", { timeout: 900_000 }, () => {
  test("passes a Raft on blocking calls, and fails it with a bug", async () => {
    const setting = await answerQuestion();
    const folder = makeLab(`Numbered(n), rafttrace.Header{"read": []string{"${setting}"}})`);
    const traces = () => readdirSync(join(folder, "raft", "traces"));
    // As the workflow of docs/ci.md does it.
    const env = { LOCKSTEP_TRACES: join(folder, "traces") };
    expect(readDocument("docs/ci.md")).toMatch(/LOCKSTEP_TRACES: .*workspace.*\/traces\n/);
    const correct = run("go test -v -race -count=1 ./raft", folder, env);
    expect(correct.status, correct.output).toBe(0);
    expect(correct.output).toMatch(/lockstep check: .*PASSED/s);
    expect((await checkTraces(env.LOCKSTEP_TRACES)).certified).toBe(true);
    const wrong = run("go test -count=1 -run UnderFaults ./raft", folder, { BUG: "1" });
    expect(wrong).toEqual({ status: 1, output: expect.stringMatching(/MayApply/) });
    expect(traces()).toHaveLength(1);
  });

  test("passes hashicorp/raft once it is corrected, and fails it with a bug", async () => {
    const [peer, library] = [hashicorpWithLoggers(newFolder()), newFolder()];
    await buildPatchedDriver(
      library,
      [...HASHICORP_WIRE_CORRECTIONS, ...HASHICORP_WIRE_PLANTS],
      peer,
    );
    const example = join(peer.source, "example");
    cpSync(join(import.meta.dirname, "hashicorp"), example, { recursive: true });
    applyDiff(
      HASHICORP.replace("lockstep-raft.test/hashicorp", "lockstep-raft.test/peers/hashicorp-raft"),
      example,
    );
    const env = { GOFLAGS: `-modfile=${join(library, "go.mod")}` };
    const correct = run("go test -race -count=1 .", example, env);
    expect(correct.status, correct.output).toBe(0);
    const wrong = run("go test -count=1 .", example, {
      ...env,
      [PLANTED]: "commits without a majority",
    });
    expect(wrong).toEqual({ status: 1, output: expect.stringMatching(/IsCommitted|MayApply/) });
  });
});

test("the wrapper for hashicorp/raft adds no interface, and keeps the order of a pipeline", () => {
  const folder = join(hashicorpWithLoggers(newFolder()).source, "rafttrace");
  const file = "hashicorp-interfaces_test.go";
  cpSync(join(import.meta.dirname, file), join(folder, file));
  expect(run("go test .", folder)).toMatchObject({ status: 0 });
});
