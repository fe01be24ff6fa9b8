import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import type { Line } from "../damage/correct-runs.ts";
import { filesOf, HEADER } from "../handlers/lines.ts";
import { change, entry, Script } from "../wire/script.ts";
import { and } from "../wire/twins.ts";
import { acknowledged, rejectHeartbeat } from "../wire/twins-of-losses.ts";
import { describeVerdict, raiseIndexes } from "./cuts.ts";
import { running } from "./running.ts";

const check = (lines: readonly Line[], lateStart = true) =>
  checkTraces({ name: "run", lines }, { lateStart });
const decide = async (lines: readonly Line[]) => describeVerdict(await check(lines));

test("a pass names the start that it assumes, at any index and in any files", async () => {
  const { lines } = running();
  const small = await check(lines);
  expect(small.assumed).toEqual([
    "a safe start (n1 leads term 7, 40 committed entries, voters n1 n2 n3) in run",
  ]);

  const large = await check(raiseIndexes(lines, 50_000_000));
  expect(large.assumed?.[0]).toContain("50,000,040 committed entries");
  expect(large.hiddenEntries).toBe(small.hiddenEntries);
  expect(await checkTraces(filesOf(running({ lateStart: true }).lines))).toMatchObject({
    certified: true,
  });
});

test("without the option no past is made up, and the question offers it", async () => {
  const { lines } = running();
  const calls = join(import.meta.dirname, "../../../docs/examples/begins-late.ndjson");
  const afterRequest = lines.toSpliced(1, 2);
  for (const trace of [{ lines }, { lines: afterRequest }, calls]) {
    expect((await checkTraces(trace)).malformed[0]?.command).toContain("check --late-start");
    expect(describeVerdict(await checkTraces(trace, { lateStart: true }))).toBe("PASSED");
  }
});

test("old entries may appear later, and must then agree", async () => {
  const show = (command: string) =>
    and(running(), (it) => {
      it.append(1, 2, 7, [0, 0], [entry(1, "a"), entry(3, "b")], 42);
      it.append(1, 3, 7, [1, 1], [entry(3, command)], 42);
    }).lines;
  expect(await decide(show("b"))).toBe("PASSED");
  expect(await decide(show("c"))).toMatch(/^FAILED LogMatching/);
});

test.each<[rule: string, run: (isSafe: boolean) => Script]>([
  [
    "IsCommitted",
    (isSafe) =>
      and(running({ firstIndex: 1 }), (it) => {
        const request = it.append(1, 2, 7, [42, 7], [entry(7)], 42);
        if (isSafe) it.accept(request);
        it.commit(1, 7, [43, 7]);
      }),
  ],
  [
    "IsMajority",
    (isSafe) =>
      running()
        .elect(2, isSafe ? "3" : "", 8, [42, 7])
        .copy(2, "3", 8, [42, 7], [entry(8)]),
  ],
  [
    "KeepsPromise",
    (isSafe) => and(running().restart(2), (it) => it.ask(2, 3, 8, [isSafe ? 42 : 41, 7])),
  ],
])("no past excuses a later fault by %s, with or without the option", async (rule, run) => {
  expect(await decide(run(true).lines)).toBe("PASSED");
  for (const lateStart of [true, false])
    expect(describeVerdict(await check(run(false).lines, lateStart))).toContain(`FAILED ${rule}`);
});

test("a first commit that no reply has led to neither passes nor accuses", async () => {
  const { lines } = and(new Script(), (it) => it.append(1, 2, 7, [40, 7], [entry(7)], 40)).commit(
    1,
    7,
    [41, 7],
  );
  expect(await decide(lines)).toMatch(/^UNCERTIFIED 3: .*IsCommitted/);
});

test("a handler trace may begin with a message in flight, at any index", async () => {
  const state = {
    currentTerm: 7,
    snapshotIndex: 40,
    snapshotTerm: 6,
    commitIndex: 40,
    log: [entry(7)],
  };
  const request = {
    type: "AppendEntriesRequest",
    from: "n1",
    term: 7,
    prevLogIndex: 40,
    prevLogTerm: 6,
    entries: [entry(7)],
    leaderCommit: 40,
  };
  const reply = {
    type: "AppendEntriesResponse",
    from: "n2",
    to: "n1",
    term: 7,
    success: true,
    matchIndex: 41,
  };
  const lines = [
    HEADER,
    { server: "n2", received: request, sent: [reply], state: { ...state, role: "Follower" } },
    { server: "n1", received: reply, state: { ...state, role: "Leader", commitIndex: 41 } },
  ];
  for (const by of [0, 50_000_000]) {
    const decideWith = (...more: Line[]) => decide(raiseIndexes([...lines, ...more], by));
    expect(await decideWith()).toBe("PASSED");
    expect(await decideWith({ server: "n3", state: { ...state, role: "Leader" } })).toMatch(
      /^FAILED OneLeaderPerTerm/,
    );
    const alone = { ...state, role: "Leader", log: [entry(7), entry(7)], commitIndex: 42 };
    expect(await decideWith({ server: "n1", state: alone })).toMatch(/^UNCERTIFIED 4/);
  }
});

test("a conflict hint is the end of the log only if the mapping says so", async () => {
  const { lines } = rejectHeartbeat(acknowledged(), { conflictIndex: 1 });
  expect(describeVerdict(await checkTraces({ lines }))).toBe("PASSED");
  const read = ["AppendEntriesResponse:lastLogIndex=conflictIndex"];
  expect(describeVerdict(await checkTraces({ lines }, { read }))).toMatch(/^FAILED KeepsPromise/);
});

test("a 0 that every reply has is not the end of a log", async () => {
  const script = and(acknowledged(), (it) =>
    it.accept(it.append(1, 2, 1, [2, 1]), { lastLogIndex: 0 }),
  );
  expect(await decide(rejectHeartbeat(script, { lastLogIndex: 0 }).lines)).toBe("PASSED");
});

test("a 0 in a rejection is the end of a log only if it cannot be a default", async () => {
  const rejectWithZero = (script: Script) => rejectHeartbeat(script, { lastLogIndex: 0 }).lines;
  expect(await decide(rejectWithZero(acknowledged()))).toBe("PASSED");
  expect(await decide(rejectWithZero(rejectHeartbeat(acknowledged(), { lastLogIndex: 2 })))).toBe(
    "PASSED",
  );
  expect(await decide(rejectWithZero(rejectHeartbeat(acknowledged(), {})))).toMatch(
    /^FAILED KeepsPromise/,
  );

  const [header, ...lines] = rejectWithZero(acknowledged());
  const read = ["AppendEntriesResponse:lastLogIndex=lastLogIndex"];
  expect(await decide([{ ...header, read }, ...lines])).toMatch(/^FAILED KeepsPromise/);
});

test("a rejection shows a loss also if a RequestVote had its id", async () => {
  const { lines } = rejectHeartbeat(acknowledged(), { lastLogIndex: 1 });
  const messages = lines.flatMap((line) => line.sent ?? line.received ?? []);
  const { id } = messages.at(-1);
  for (const message of messages) if (message.type.startsWith("RequestVote")) message.id = id;
  expect(await decide(lines)).toMatch(/^FAILED KeepsPromise/);
});

test("an old disk that elects a wrong leader is blamed, and not a server that obeys it", async () => {
  const script = new Script("12345")
    .elect(1, "23", 1)
    .copy(1, "23", 1, [0, 0], [entry(1), entry(1)])
    .commit(1, 1, [2, 1])
    .restart(2)
    .elect(4, "25", 2)
    .copy(4, "3", 2, [0, 0], [entry(2)]);
  const end = { lastLogIndex: 1, lastLogTerm: 2 };
  script.send(3, 2, { type: "RequestVoteRequest", preVote: true, term: 3, ...end });
  expect((await check(script.lines)).divergences).toMatchObject([
    { property: "LogIsUpToDate", server: "n2" },
  ]);
});

test("a pass says if its first voters are not those of the header", async () => {
  const { lines } = new Script("12345")
    .copy(1, "2", 7, [39, 7], [change(7, "123"), entry(7)], 40)
    .commit(1, 7, [41, 7]);
  expect((await check(lines)).assumed?.[0]).toContain("voters n1 n2 n3 by a logged configuration");
});

test("commands that are numbered without old empty entries accuse nobody", async () => {
  const apply = (index: number, command: string) =>
    new Script("123", { firstIndex: 1 })
      .copy(1, "23", 7, [40, 7], [entry(7, "a"), entry(7, "b")], 40)
      .commit(1, 7, [42, 7])
      .apply(1, index, "a")
      .apply(1, index + 1, command).lines;
  expect(await decide(apply(41, "b"))).toBe("PASSED");
  expect(await decide(apply(40, "b"))).toMatch(/^UNCERTIFIED/);
  expect(await decide(apply(41, "c"))).toMatch(/^FAILED MayApply/);
});

test("no past lets a state machine skip entries that its server did not have", async () => {
  const trace = join(import.meta.dirname, "../search/samples/joiner-skips-the-start.ndjson");
  expect(await checkTraces(trace, { lateStart: true })).toMatchObject({ certified: false });
});
