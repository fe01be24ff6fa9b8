/** What the advice about names does with single shapes of a trace, and with their unsafe twins. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { checkPaths, createCompiledEngine } from "../../../trace-check/index.ts";
import type { Line } from "../damage/correct-runs.ts";
import { check } from "../reports/run-check.ts";
import { saveFiles } from "../suite/traces.ts";
import { type Rewrite, rewritten } from "../wire/rewrite.ts";
import { toText } from "./folders.ts";
import { findNextCommand, followAdvice } from "./follow.ts";

const HEADER = { format: "lockstep-raft-wire", version: 1, servers: ["n1", "n2", "n3"] };

const send = (from: string, to: string, message: Line): Line[] => [
  { server: from, sent: { ...message, to } },
  { server: to, received: { ...message, from } },
];
const elect = (candidate: string) => [
  ...send(candidate, "n2", { type: "RequestVote", term: 1, lastLogIndex: 0, lastLogTerm: 0 }),
  ...send("n2", candidate, { type: "RequestVoteResponse", term: 1, voteGranted: true }),
];
const append = (
  prevLogIndex: number,
  leaderCommit = prevLogIndex,
  matchIndex = prevLogIndex + 1,
) => [
  ...send("n1", "n2", {
    type: "AppendEntries",
    term: 1,
    prevLogIndex,
    prevLogTerm: Math.min(prevLogIndex, 1),
    entries: [{ term: 1, command: `set ${prevLogIndex}` }],
    leaderCommit,
  }),
  ...send("n2", "n1", { type: "AppendEntriesResponse", term: 1, success: true, matchIndex }),
];
const CORRECT = [HEADER, ...elect("n1"), ...append(0), ...append(1), ...append(2)];
const VOTES_TWICE = [...CORRECT, ...elect("n3")];

const renamed =
  (from: string, to: string): Rewrite =>
  ({ [from]: value, ...others }) => ({ ...others, [to]: value });
const inEnum: Rewrite = ({ type, from, to, term, ...fields }) => ({
  from,
  to,
  term,
  message: { [type.replace("RequestVote", "Campaign")]: fields },
});

async function writeMapping(...traces: readonly (readonly Line[])[]) {
  const folder = saveFiles(
    Object.fromEntries(traces.map((it, at) => [`${at}.ndjson`, toText(it)])),
  );
  const file = join(folder, "raft.mapping");
  const { stdout } = await check("--write-mapping", file, folder);
  return { folder, file, stdout, mapping: readFileSync(file, "utf8") };
}

test("a proposal ignores only the unknown variant of an enum, and prints its table", async () => {
  const gossip = send("n2", "n1", { type: "Gossip", term: 1, load: 3 });
  const { mapping, stdout } = await writeMapping(rewritten([...CORRECT, ...gossip], inEnum));
  expect(mapping).toContain("\n(no type)/Gossip=ignore ");
  expect(stdout).toMatch(/with it +1 passed\n.*then run +npx lockstep check --mapping /s);
  const twin = await checkTraces({ lines: rewritten(VOTES_TWICE, inEnum) }, { mapping });
  expect(twin.rows[0]?.verdict).toBe("FAILED");
});

test("an unknown variant with a flag may be a vote, so it is left to fill in", async () => {
  const other = send("n2", "n3", { type: "Zork", term: 1, yes: true });
  const { mapping, stdout, file, folder } = await writeMapping(
    rewritten([...CORRECT, ...other], inEnum),
  );
  expect(mapping).toMatch(/\n\(no type\)\/Zork=\? .*"yes":true/);
  expect(findNextCommand(stdout)).toBeUndefined();
  await expect(check("--mapping", file, folder)).rejects.toThrow("is still to be filled in");

  writeFileSync(file, mapping.replace("Zork=?", "Zork=ignore"));
  expect((await check("--mapping", file, folder)).stdout).toMatch(/^PASSED/);
});

test("no command ignores an acknowledgement of an unknown type", async () => {
  const hide: Rewrite = ({ from, to, ...it }) =>
    it.success
      ? { type: "next_position", from, to, next: it.matchIndex + 1, success: true }
      : { ...it, from, to };
  expect(await followAdvice([rewritten(CORRECT, hide)])).toMatchObject({
    ending: "line to fill in",
    stdout: expect.stringContaining("next_position=?"),
  });
});

test("a proposal does not pick the entry with which a wrong acknowledgement passes", async () => {
  const tooFar = [HEADER, ...elect("n1"), ...append(0, 0, 2), ...append(1, 1, 3)];
  const { mapping } = await writeMapping(rewritten(tooFar, renamed("matchIndex", "ack")));
  expect(mapping).toMatch(/matchIndex=\? .*would break AcknowledgedIndex/);
  expect(mapping).not.toMatch(/^\S*matchIndex=ack/m);
});

test("traces whose values suggest different places of a tuple get one entry", async () => {
  const asTuples = (place: number) =>
    rewritten(CORRECT, ({ entries, ...it }) => ({
      ...it,
      entries: entries?.map(({ command }: Line) => [place, command, 1]),
    }));
  const { mapping } = await writeMapping(asTuples(1), asTuples(7), asTuples(1));
  expect(mapping.match(/^entry\.term=\S+/gm)).toEqual(["entry.term=2"]);
});

test("a sender that is an object leaves the logger's names as they are", async () => {
  const addSender: Rewrite = (it) => ({ ...it, sender: { id: it.from ?? "me" } });
  const findVerdict = async (lines: readonly Line[]) =>
    (await checkTraces({ lines: rewritten(lines, addSender) })).rows[0]?.verdict;
  expect([await findVerdict(CORRECT), await findVerdict(VOTES_TWICE)]).toEqual([
    "PASSED",
    "FAILED",
  ]);
});

test("a slip in a line that was filled in is noticed, and gets no command that repeats it", async () => {
  const folder = saveFiles({
    "a.ndjson": toText(rewritten(CORRECT, renamed("leaderCommit", "decided"))),
  });
  const file = join(folder, "raft.mapping");
  writeFileSync(file, "leaderCommit=decidd\nignore=decided");
  const { stdout } = await check("--mapping", file, folder);
  expect(stdout).toContain("Did you mean decided?");
  expect(findNextCommand(stdout)).toBeUndefined();
  const corrected = await check("--read", "leaderCommit=decidd", folder);
  expect(findNextCommand(corrected.stdout)).toContain("leaderCommit=decided");
});

const inOwnTypes: Rewrite = (it) =>
  it.entries ? { ...renamed("prevLogTerm", "base_term")(it), type: "ReplicateImpl" } : it;

test("the first trace has the question at once, and a later one is not guessed again", async () => {
  const content = Buffer.from(toText(rewritten(CORRECT, inOwnTypes)));
  const events: string[] = [];
  await checkPaths(
    ["a", "b"].map((file) => ({ file, content })),
    {
      engine: createCompiledEngine(),
      onStage: (describe) => events.push(describe().slice(0, 1)),
      onNamesQuestion: (command) => events.push(command),
    },
  );
  const [first = "", later = ""] = events
    .join("")
    .split("lockstep check --write-mapping raft.mapping a b");
  expect([first, later]).toEqual([expect.stringMatching(/^a+$/), expect.stringMatching(/^b+$/)]);
  // Each letter is one reading of a trace.
  expect(later.length).toBeLessThanOrEqual(Math.min(4, first.length - 2));
});

test("the guesses of an earlier trace hide neither a pass nor a fault of a later one", async () => {
  const early = [HEADER, ...elect("n1"), ...append(0, 1)];
  const own = [CORRECT, early].map((it) => rewritten(it, inOwnTypes));
  const traces = [...own, CORRECT, VOTES_TWICE].map((lines, at) => ({ name: `${at}`, lines }));
  const { rows } = await checkTraces(traces);
  expect(rows.map(({ verdict }) => verdict)).toEqual([
    "UNCERTIFIED",
    "NO VERDICT",
    "PASSED",
    "FAILED",
  ]);
  expect(rows[1]?.entry).toBeUndefined();
});

/** The entries have the mark of a logger, and the state machine gets one field. */
function applyRecord(command: string): Line[] {
  const asRecords: Rewrite = ({ entries, ...it }) => ({
    ...it,
    entries: entries?.map(({ term, command }: Line) => ({
      class: "Record",
      term,
      action: command,
    })),
  });
  return [...rewritten(CORRECT, asRecords), { server: "n1", applied: { index: 1, command } }];
}

test("a proposal finds the payload beside a logger's class, and a failure shows it", async () => {
  const { mapping } = await writeMapping(applyRecord("set 0"));
  expect(mapping).toContain("\nentry.payload=action ");
  expect(await checkTraces({ lines: applyRecord("set 0") }, { mapping })).toMatchObject({
    certified: true,
  });
  const twin = await checkTraces({ lines: applyRecord("set 1") }, { mapping });
  expect(twin.rows[0]?.causes[0]?.text).toMatch(/applies "set 1".* has .*"set 0"/);
});

test("a trace that may need entry.payload gets that advice, and no proposed expectation", async () => {
  const { rows } = await checkTraces({ lines: applyRecord("set 0") }, { mapping: "" });
  expect(rows).toMatchObject([{ causes: [{ cause: "unmatchedCommand" }] }]);
  expect(rows[0]?.entry).toBeUndefined();
});

test.for(["NO_VERDICT", "unconfirmedGuess"])("%s also accepts a guessed name", async (name) => {
  const trace = { name: "TestA", lines: rewritten(CORRECT, renamed("voteGranted", "ok")) };
  const options = { expect: `TestA ${name} # own names` };
  expect(await checkTraces(trace, options)).toMatchObject({
    accepted: true,
    rows: [{ verdict: "UNCERTIFIED" }],
  });
});

test("a failure names no field by the path of another type of message", async () => {
  const inBody: Rewrite = ({ type, from, to, term, ...fields }) => ({
    ...fields,
    type,
    from,
    to,
    body: { [type]: { epoch: term } },
  });
  const types = ["RequestVote", "RequestVoteResponse", "AppendEntries", "AppendEntriesResponse"];
  const read = types.map((type) => `${type}:term=body.${type}.epoch`);
  const { divergences } = await checkTraces({ lines: rewritten(VOTES_TWICE, inBody) }, { read });
  expect(JSON.stringify(divergences)).toContain(": epoch 1");
});
