/**
 * A user's module extends MCFirst, and has a copy of a `.cfg` of 0.10.0. It keeps the verdict and the
 * counts that this release gave it.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect } from "vitest";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { sampled } from "../../sample.ts";
import { runHere } from "../../tla/model-check/run-here.ts";

const tla = String.raw;
const { folder, remove } = makeScratchFolder("lockstep-test-");
afterAll(remove);

interface UsersModel {
  readonly name: string;
  readonly base: "MCFirst" | "MCFirstFour" | "MCFirstFive";
  readonly definitions?: string;
  readonly overrides?: string;
  readonly flags?: readonly string[];
  readonly counts: readonly [distinct: number, generated: number];
}

const MODELS: readonly UsersModel[] = [
  { name: "three servers", base: "MCFirst", counts: [389_678, 641_649] },
  { name: "four servers", base: "MCFirstFour", counts: [9805, 12_951] },
  { name: "five servers", base: "MCFirstFive", counts: [76_943, 128_704] },
  {
    name: "a leader that sends one entry at a time",
    base: "MCFirst",
    definitions: tla`Small == {Budget(1, 2, 2, 0)}
SendOne(s, p, previous, count) ==
  /\ count <= 1 /\ role[s] = Leader /\ p # s
  /\ Send({[type |-> AppendEntriesRequest, from |-> s, to |-> p, term |-> currentTerm[s],
            prevLogIndex |-> previous, prevLogTerm |-> TermAt(log[s], previous),
            entries |-> SubSeq(log[s], previous + 1, previous + count), leaderCommit |-> commitIndex[s]]})
  /\ UNCHANGED <<persistentVars, volatileVars, historyVars>>`,
    overrides: "Budgets <- Small SendAppendEntries <- SendOne",
    counts: [104, 105],
  },
  {
    name: "a message of a new type",
    base: "MCFirst",
    definitions: tla`Small == {Budget(2, 0, 0, 1)}
Ping(s) ==
  /\ Send({[type |-> "Ping", from |-> s, to |-> s, term |-> currentTerm[s]]})
  /\ UNCHANGED <<persistentVars, volatileVars, historyVars>>
MySurprise == Spend("surprises") /\ (Next \/ \E s \in Server : Ping(s)) /\ inFlight' = {}`,
    overrides: "Budgets <- Small Surprise <- MySurprise",
    flags: ["--only-harm"],
    counts: [664, 927],
  },
];

sampled(MODELS, ({ counts }) => counts[0] < 10_000)(
  "$name",
  { timeout: 600_000 },
  async ({ base, definitions = "", overrides, flags = [], counts }) => {
    const released = readFileSync(new URL(`first/${base}.cfg`, import.meta.url), "utf8");
    const added = overrides === undefined ? "" : `CONSTANTS ${overrides}\n`;
    writeFileSync(join(folder, "Mine.cfg"), released + added);
    writeFileSync(
      join(folder, "Mine.tla"),
      `---- MODULE Mine ----\nEXTENDS ${base}\n${definitions}\n====\n`,
    );

    const options = ["--engine", "compiled", "--workers", "1", "--json", ...flags];
    const { code, stdout } = await runHere(folder, ["Mine.cfg", ...options]);

    const [{ distinctStates, generatedStates, problems }] = JSON.parse(stdout).models;
    expect(problems).toEqual([]);
    expect([distinctStates, generatedStates]).toEqual(counts);
    expect(code).toBe(0);
  },
);
