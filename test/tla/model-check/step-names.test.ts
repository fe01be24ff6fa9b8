import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { runHere } from "./run-here.ts";

const MODULE = String.raw`---- MODULE Scripted ----
EXTENDS RaftSnapshots
VARIABLE phase
Begin == Init /\ SnapshotsInit /\ phase = 1
Small == \A s \in Server : currentTerm[s] <= 1 /\ Len(log[s]) <= 1
Play == (CASE phase = 1 -> SnapshotsNext) /\ phase' = phase
NoSnapshot == \A s \in Server : snapshotIndex[s] = 0
====`;

const CONFIGURATION = `CONSTANTS Server = {s1, s2} Command = {} NoOp = NoOp Nil = Nil
INIT Begin NEXT Play CONSTRAINT Small INVARIANT NoSnapshot`;

test("a step that only compacts the log is not shown as an ignored message", () =>
  withScratchFolder("lockstep-names-", async (folder) => {
    writeFileSync(join(folder, "Scripted.tla"), MODULE);
    writeFileSync(join(folder, "Scripted.cfg"), CONFIGURATION);

    const { stdout } = await runHere(folder, ["Scripted.cfg", "--engine", "compiled"]);

    expect(stdout).toMatch(/ {2}Apply\(.*\n.*\n +\d+ {2}Play\n +snapshotIndex/);
  }));
