/** No file of a trace is left out of the verdict on its folder. */
import { execSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { MAX_LINE_BYTES } from "../../../src/trace/format.ts";
import { checkTraces } from "../../../trace-check/index.ts";
import { good, saveFiles, toText, voteTwice } from "./traces.ts";

const WHOLE = toText(voteTwice());
const OLDER = toText(good());
const NEWER = WHOLE.slice(OLDER.length);
const RECORD = '{"level":"info","msg":"listening"}\n';

test.for([
  ["raft.log", NEWER],
  ["raft.log.1", WHOLE],
  ["raft.log-20270101.gz", gzipSync(NEWER)],
  ["other.log", "INFO idle\n".repeat(5000) + NEWER],
  ["raft-1.log.gz", gzipSync(WHOLE)],
  ["TestCluster.test_vote", WHOLE],
  ["trace.json", WHOLE],
  ["TestCluster.test_pre_vote_off", WHOLE],
  ["A.NDJSON", WHOLE],
  ["a.ndjson.zst", Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0xff)],
  ["a.ndjson.gz", Uint8Array.of(0x1f, 0x8b, 0xff, 0xff, 0xff)],
] as const)("%s gets the verdict that it gets when it is named", async ([name, content]) => {
  const folder = saveFiles({ "raft-1.log": OLDER, [name]: content });
  const { malformed, divergences } = await checkTraces(join(folder, name));
  expect(await checkTraces(folder)).toMatchObject({ passed: false, malformed, divergences });
});

test("a part in the program's own names is found too", async () => {
  const rename = (text: string) => text.replaceAll('"server"', '"who"');
  const folder = saveFiles({ "raft.log.1": rename(OLDER), "raft.log": rename(NEWER) });
  const { malformed } = await checkTraces(folder, { read: ["line.server=who"] });
  expect(malformed).toMatchObject([{ remedy: expect.stringContaining("cat OLD NEW") }]);
});

test("other logs, copies and source code do not change the verdict", async () => {
  const folder = saveFiles({
    "raft.log": OLDER,
    "raft.log.gz": gzipSync(OLDER),
    "raft.log.bak": WHOLE,
    "raft.log~": WHOLE,
    "app.log": `${RECORD}{"server":"n1","state":"leader","sent":5}\n`,
    "binary.log": Uint8Array.of(0xc3, 0x28, 0x0a),
    "report.json": JSON.stringify(await checkTraces(voteTwice())),
    "logger.py": `HEADER = ${WHOLE}`,
  });
  // Only the file that has a whole trace inside needs a name.
  expect(await checkTraces(folder, { allow: ["unreadTrace"] })).toMatchObject({
    certified: true,
    traces: 1,
    assumptions: [{ file: expect.stringContaining("logger.py") }],
  });
});

const LINE = NEWER.split("\n", 1).join();
const STATE = '{"pid":7,"server":"n2","state":{"currentTerm":1}}\n';
const XZ = Uint8Array.of(0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00);

test.for([
  ["server.log", '{"time":1,"msg":"elected","server":"n1","state":{"term":1,"role":"leader"}}\n'],
  ["server.log", '{"time":1,"server":"n1","applied":{"index":1}}\n'],
  ["status.json", '{"server":"n1","state":{"term":1,"leader":"n2"}}'],
  ["data/n1.json", '{"state":{"currentTerm":1,"votedFor":"n1"}}'],
  ["data/n2.json", '{"received":{"type":"RequestVoteRequest","from":"n1","term":1}}'],
  ["app.log", '{"level":"debug","node":"n1","received":{"type":"RequestVote","term":1}}\n'],
  ["raft.log", Buffer.from("started caf\xe9\n", "latin1")],
  ["raft.log", `${"x".repeat(MAX_LINE_BYTES + 300_000)}\n`],
  ["raft.tar.gz", gzipSync(Uint8Array.of(0xc3, 0x28, 0x0a))],
  [
    "lockstep.log",
    `NO VERDICT\n  to do  Begin the file with ${WHOLE.split("\n", 1)}.\n  then run\n`,
  ],
  ["test.log", `    raft_test.go:12: wrote ${LINE}\n`],
  ["other-cluster.log", NEWER.replaceAll(/"n(\d)"/g, '"node$1"')],
  ["build.log.xz", XZ],
  ["raft.log.xz", XZ],
  ["faulty.ndjson.disabled", WHOLE],
  ["faulty.ndjson.old", WHOLE],
  ["faulty.skip", WHOLE],
  ["n1.json", '{"server":"n1","applied":["x","y"]}'],
  ["raft.ndjson.meta.json", '{"seed":42,"leader":"n1"}'],
  ["._raft.ndjson", "\0\x05\x16\x07\0\x02\0\0Mac OS X"],
] as const)("%s beside a whole trace is not read (%#)", async ([name, content]) => {
  const report = await checkTraces(saveFiles({ "raft.ndjson": OLDER, [name]: content }), {
    allow: ["unreadTrace"],
  });
  expect(report).toMatchObject({ certified: true, traces: 1, malformed: [] });
  expect(report.notes.join().includes(name)).toBe(!/(status|n1)\.json$/.test(name));
});

test.for([
  ["a packed part", { "raft.log": OLDER, "raft.log-20270101.xz": XZ }],
  ["a part behind one that is named as old", { "raft.log.old": OLDER, "raft.log": NEWER }],
  ["a part that is named as old", { "raft.log": OLDER, "raft.log.old": NEWER }],
  [
    "a part with a further key",
    { "a.ndjson": OLDER, "b.log": NEWER.replace(/^\{/gm, '{"pid":7,') },
  ],
  ["a part with a prefix", { "a.ndjson": OLDER, "b.log": NEWER.replace(/^\{/gm, "10:00:01 {") }],
  ["a part in another folder", { "old/raft.log.1": OLDER, "rest.log": NEWER }],
  ["a text that begins with a state", { "a.ndjson": OLDER, "b.txt": STATE + NEWER }],
  ["a part in UTF-16", { "a.ndjson": OLDER, "b.log": Buffer.from(`\ufeff${NEWER}`, "utf16le") }],
  ["a part behind bytes", { "a.ndjson": OLDER, "b.log": Buffer.from(`\xe9\n${NEWER}`, "latin1") }],
  ["a part with a new kind of line", { "a.log.1": OLDER, "a.log": '{"who":"n1","ran":"x"}\n' }],
] as const)("%s gets a question", async ([, files]) => {
  expect((await checkTraces(saveFiles(files))).malformed).not.toEqual([]);
});

test.for([
  ["a packed part with a word", { "raft.log": OLDER, "raft-2027-Jan-02.log.xz": XZ }],
  ["a packed trace", { "good.jsonl": OLDER, "bad.jsonl.xz": XZ }],
  [
    "a moved part of a joiner",
    { "raft.log": OLDER, "old/raft.log.1": NEWER.replaceAll(/"n\d"/g, '"n9"') },
  ],
  ["a moved part with a state", { "raft.log": OLDER, "old/raft.log.1": STATE }],
  ["a part of another process", { "raft-4711.log": OLDER, "raft-4712.log": STATE }],
  ["one line with a prefix", { "raft.log": OLDER, "raft.1.log": `10:00:01 ${LINE}\n` }],
] as const)("%s is in doubt, and gets a note", async ([, files]) => {
  const { malformed, notes } = await checkTraces(saveFiles(files));
  expect(malformed).toEqual([]);
  expect(notes.join()).toContain(Object.keys(files)[1]);
});

test("each file that fails by itself fails its folder, or a note names it", async () => {
  const endings = [
    "",
    ".out",
    ".py",
    ".log",
    ".log.bak",
    ".ndjson~",
    ".backup",
    ".bin",
    ".json.gz",
  ];
  const texts = [WHOLE, `starting\n${WHOLE}`, `\x01\n${WHOLE}`, WHOLE.replace(/^\{/gm, "10:00 {")];
  const files = ["run", ".run", "._run"].flatMap((name) =>
    endings.flatMap((ending) =>
      texts.map((text, number) => [
        `${name}-${"abcd"[number]}${ending}`,
        ending.endsWith(".gz") ? gzipSync(text) : text,
      ]),
    ),
  );
  const folder = saveFiles({ "good.ndjson": OLDER, ...Object.fromEntries(files) });
  const { rows, notes } = await checkTraces(folder);
  const isReported = (file: string) =>
    rows.some(({ name, verdict }) => name === file && verdict === "FAILED") ||
    notes.some((note) => note.startsWith(`${file}: not read`));
  expect(files.filter(([name]) => !isReported(join(folder, `${name}`)))).toEqual([]);
});

test("a log of etcd's raft is checked, although it has no header", async () => {
  const log = readFileSync(join(import.meta.dirname, "../etcd-raft/asks-before-write.ndjson.gz"));
  const report = await checkTraces(saveFiles({ "etcd.log.gz": log }), { from: "etcd-raft" });
  expect(report.divergences).toHaveLength(1);
});

test.for(["n2.log.old", "archive/n2.log.old"])("a whole trace %s is checked", async (name) => {
  const { divergences } = await checkTraces(saveFiles({ [name]: WHOLE, "n2.log": OLDER }));
  expect(divergences).toHaveLength(1);
});

test("a server's storage is no part, although it keeps lines of the trace", async () => {
  const folder = saveFiles({ "raft.ndjson": OLDER, "data/segment-1": `wal\x01\x02${NEWER}` });
  expect(await checkTraces(folder)).toMatchObject({ certified: true, malformed: [] });
});

test("a server's own log is no part of the trace of another server", async () => {
  const folder = saveFiles({ "n1.log": OLDER, "n2.log": '{"server":"n2","msg":"started"}\n' });
  expect(await checkTraces(folder)).toMatchObject({ certified: true, malformed: [] });
});

test.for([
  ["traces/n1.log", "logs/n1.log"],
  ["node-7001.jsonl", "node.jsonl"],
] as const)("beside the trace %s, the log %s is no rotation", async ([trace, log]) => {
  const folder = saveFiles({ [trace]: OLDER, [log]: '{"server":"n1","msg":"started"}\n' });
  expect(await checkTraces(folder)).toMatchObject({ certified: true, malformed: [] });
});

test.for(["wire", "handlers"])("a %s header with too many servers is refused", async (kind) => {
  const servers = Array.from({ length: 100_000 }, (_, number) => `s${number}`);
  const lines = [{ format: `lockstep-raft-${kind}`, version: 1, servers }, { server: "s1" }];
  expect((await checkTraces(saveFiles({ "a.ndjson": toText({ lines }) }))).malformed).toMatchObject(
    [{ line: 1, problem: "there are more than 1000 servers" }],
  );
});

const wrap = (write: (line: string) => unknown) =>
  toText({ lines: WHOLE.trimEnd().split("\n").map(write) });

test.runIf(spawnSync("jq", ["--version"]).status === 0).for([
  ["the field log", wrap((line) => ({ log: `${line}\n` })) + toText({ lines: [{ log: "bye\n" }] })],
  ["the field MESSAGE", RECORD + wrap((line) => ({ MESSAGE: line }))],
  ["the field fields.@raft", RECORD + wrap((line) => ({ fields: { "@raft": JSON.parse(line) } }))],
  ["the field msg", WHOLE.replace(/.+/g, (line) => `level=info msg=${JSON.stringify(line)} a="b"`)],
  ["other records", RECORD + WHOLE],
  ["another record", OLDER + RECORD + NEWER],
] as const)("the question names %s, and its command gives the trace", async ([words, content]) => {
  const [{ problem, command = "" } = {}] = (
    await checkTraces(saveFiles({ "my raft.log": content }))
  ).malformed;
  expect(problem).toContain(words);
  expect(execSync(command.replace("lockstep check -", "cat"), { encoding: "utf8" })).toBe(WHOLE);
});
