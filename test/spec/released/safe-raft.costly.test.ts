/** Users' models of SafeRaft. Each count is what the release of that model has found. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { modelCommand } from "../../../src/cli/model/model.ts";
import { run, runHere } from "../../tla/model-check/run-here.ts";

const folder = mkdtempSync(join(tmpdir(), "lockstep-safe-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function check({
  head = "EXTENDS SafeRaft",
  spec = "Spec",
  servers = "s1",
  start = "EmptyStart",
  bound = "Len(log[s]) <= 1",
  text = "",
  settings = "",
  flags = "",
  engine = "compiled",
}) {
  writeFileSync(
    join(folder, "Mine.tla"),
    String.raw`---- MODULE Mine ----
${head}
MyDialect == [voters |-> Server, goesByApplied |-> FALSE, electionQuorum |-> 0, commitQuorum |-> 0]
MyTerms == 0 .. 1
Small == messages = {} /\ \A s \in Server : ${bound}
${text}
====`,
  );
  writeFileSync(
    join(folder, "Mine.cfg"),
    `SPECIFICATION ${spec} CONSTRAINT Small INVARIANT ElectionSafety CHECK_DEADLOCK FALSE
CONSTANTS Server = {${servers}} Command = {c1} Nil = Nil Dialect <- MyDialect Start <- ${start}
Terms <- ${head.includes("INSTANCE") ? "[SafeRaft]" : ""} MyTerms
${settings}
`,
  );
  const { code, stdout } = await runHere(
    folder,
    `Mine.cfg --engine ${engine} ${flags}`.trim().split(" "),
  );
  return `${code} ${stdout}`;
}

const CURRENT = "\\* SafeRaft: current\n";
const EARLIER = "\\* SafeRaft: 0.6.0\n";

const anyoneChanges = (action: string, successor: string, sets: string) => ({
  text: String.raw`Anyone(s, c, ${sets}) ==
  Extend(s, [term |-> currentTerm[s], command |-> c, configuration |-> ${successor}(s, ${sets})]) /\ UNCHANGED exits
OnlyLeaders == \A s \in Server : log[s] # <<>> => elections # {}`,
  settings: `${action} <- Anyone INVARIANT OnlyLeaders`,
  flags: "--expect violated:OnlyLeaders",
});

const startsWithEntry = (moreFields: string) => ({
  start: "MyStart",
  text: String.raw`First == [index |-> 0, voters |-> Server, newVoters |-> {} ${moreFields}]
MyStart == [EmptyStart EXCEPT !.log = Each(<<[term |-> 0, command |-> CHOOSE c \in Command : TRUE, configuration |-> First]>>)]
Stays == \A s \in Server : Latest(s).index = 0 => Latest(s) = First`,
  settings: "INVARIANT Stays",
});

describe("a model of an earlier release", () => {
  test.each(["", CURRENT])("finds the fault in its own ChangeConfiguration %s", async (line) => {
    const model = anyoneChanges("ChangeConfiguration", "Successor", "v, w");
    expect(await check({ ...model, settings: line + model.settings })).toMatch(
      /^0 .*OnlyLeaders is violated/,
    );
  });

  test("may have five servers", async () => {
    const bound = "currentTerm[s] = 0 /\\ votedFor[s] = Nil";
    expect(await check({ servers: "a, b, c, d, e", bound })).toMatch(
      /^0 .*because it has 5 servers/s,
    );
  });

  test("may write out a configuration, also for TLC and for --export", async () => {
    expect(await check({ ...startsWithEntry(""), engine: "both" })).toMatch(
      /^0 .*without middleSets.*Both engines agree/s,
    );
    await run(modelCommand, [join(folder, "Mine.cfg"), "--export", join(folder, "flat")]);
    expect(readFileSync(join(folder, "flat", "SafeRaft.tla"), "utf8")).not.toMatch("middleSets");
  });

  test("may define a name that SafeRaft has got since", async () => {
    expect(await check({ text: "LastSet == 1" })).toMatch(/^0 .* 41 distinct.*defines LastSet/s);
  });

  test("may instantiate SafeRaft without the later variables", async () => {
    const head = `EXTENDS Naturals, Sequences
CONSTANTS Server, Command, Nil, Dialect, Start
VARIABLES messages, currentTerm, votedFor, role, lastApplied, log, campaigned, promised, agreed
VARIABLES commitIndex, votesGranted, matchIndex, elections, committed
INSTANCE SafeRaft`;
    expect(await check({ head })).toMatch(/^0 .*release 0.3.0, because its INSTANCE lacks/s);
  });

  test("may name its release, and then gets no warning", async () => {
    expect(await check({ settings: EARLIER })).toMatch(/^0 ✓ .*every property holds, 41 distinct/);
    await expect(check({ settings: "\\* SafeRaft: 0.1.0" })).rejects.toThrow(
      /no SafeRaft of release 0.1.0/,
    );
  });
});

describe("a model of 0.7.0", () => {
  test("finds the fault in its own ChangeVoterSets", async () => {
    const model = anyoneChanges("ChangeVoterSets", "NextVoterSets", "v, w, m");
    expect(await check({ ...model, settings: `MiddleSets = {{}} ${model.settings}` })).toMatch(
      /^0 /,
    );
  });

  test("finds that fault although it also replaces ChangeConfiguration", async () => {
    const model = anyoneChanges("ChangeVoterSets", "NextVoterSets", "v, w, m");
    const text = `${model.text}\nNo(s, c, v, w) == FALSE`;
    const settings = `MiddleSets = {{}} ChangeConfiguration <- No ${model.settings}`;
    expect(await check({ ...model, text, settings })).toMatch(
      /^0 .*OnlyLeaders is violated.*release 0.7.0/s,
    );
  });

  test("is ambiguous if its own ChangeConfiguration now hides a violation", async () => {
    const text = "No(s, c, v, w) == FALSE\nStays == \\A s \\in Server : Latest(s).index = 0";
    const settings = "MiddleSets = {{}} ChangeConfiguration <- No";
    expect(await check({ text, settings })).toMatch(/^0 ✓/);
    expect(await check({ text, settings: `${settings} INVARIANT Stays` })).toMatch(
      /^2 .*ambiguous.*SafeRaft: 0.7.0/,
    );
  });

  test("may write out a configuration", async () => {
    expect(await check(startsWithEntry(", middleSets |-> {}"))).toMatch(/^0 ✓/);
  });
});

describe("a model that fits both", () => {
  test.each([
    [132, "", /^0 ✓/],
    [41, "", /^0 \?.*release 0.6.0.*no violation in 132/s],
    [41, CURRENT, /^1 ✗ Mine: the number of states has changed/],
    [42, "", /^1 .*found 132.*\\\* SafeRaft: 0.6.0/s],
  ])("expects %i states %s", async (states, settings, result) => {
    expect(await check({ settings, flags: `--expect states:${states}` })).toMatch(result);
  });

  test("fails if only the current text has a violation, and names the line to add", async () => {
    const text =
      "Keeps == \\A s \\in Server : IsJoint(Latest(s)) /\\ LastIndex(s) = 1 => Latest(s).voters = Server";
    const flags = "--expect states:41";
    expect(await check({ text, flags, settings: "INVARIANT Keeps" })).toMatch(
      /^1 .*Keeps is violated.*\\\* SafeRaft: 0.6.0/s,
    );
    expect(await check({ text, flags, settings: `${EARLIER}INVARIANT Keeps` })).toMatch(/^0 ✓/);
  });

  test("is ambiguous if only the earlier text has a violation", async () => {
    // The current MayFollow applies this rule to each change, so it would forbid all.
    const text = "Never(now, next) == FALSE\nStays == \\A s \\in Server : Latest(s).index = 0";
    const settings = "BeginsJointPhase <- Never INVARIANT Stays";
    expect(await check({ text, settings })).toMatch(
      /^2 \? .*ambiguous.*SafeRaft: current.*SafeRaft: 0.6.0.*\n.*counterexample to Stays/,
    );
    expect(await check({ text, settings, flags: "--expect violated:Stays" })).toMatch(/^0 /);
  });
});

describe("a replacement that nothing uses", () => {
  const text = "Never(s, p) == FALSE\nOwn(s, p) == TRUE\nNoVote(s, m) == FALSE";

  test.each(["AskForVote <- Never", "GrantVote <- NoVote LogIsUpToDate <- Never"])(
    "does not pass: %s",
    async (settings) => {
      expect(await check({ text, settings })).toMatch(/^1 ✗.* <- Never has no effect/s);
    },
  );

  test("does not pass by fairness, and is not sent to a text that ignores it too", async () => {
    const report = await check({
      spec: "Fair",
      text: `${text}\nFair == Spec /\\ \\A s \\in Server : WF_vars(AskForVote(s, s))`,
      settings: "AskForVote <- Never",
    });
    expect(report).toMatch(/^1 ✗.*only under WF/s);
    expect(report).not.toMatch("0.6.0");
  });

  test("is a warning for the user's own operator", async () => {
    expect(await check({ text, settings: "Own <- Never" })).toMatch(
      /^0 \?.*Warning: Own <- Never has no effect/s,
    );
  });
});

test("a violation is reported, and the bound on the terms stays", async () => {
  const report = await check({
    text: "NoLeader == elections = {}",
    settings: "INVARIANT NoLeader",
  });
  expect(report).toMatch(/^1 .*NoLeader is violated/);
  expect(report).not.toMatch("Without");
});
