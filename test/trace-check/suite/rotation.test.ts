/** A rotated part is found by its lines, whatever its name. Other files beside a trace stay out. */
import { brotliCompressSync, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { zipOf } from "../../../src/support/zip.ts";
import { checkTraces, listTraces } from "../../../trace-check/index.ts";
import { good, saveFiles, toText, voteTwice } from "./traces.ts";

const WHOLE = toText(voteTwice());
const OLDER = toText(good());
const NEWER = WHOLE.slice(OLDER.length);

type Content = string | Uint8Array;

interface Style {
  readonly write: (text: string) => string;
  readonly read?: readonly string[];
}

const eachLine = (write: (line: string) => string) => (text: string) => text.replace(/.+/g, write);
const rename = (text: string) =>
  text
    .replaceAll('"server"', '"who"')
    .replaceAll('"sent"', '"tx"')
    .replaceAll('"received"', '"rx"');
const RENAMED = ["line.server=who", "line.sent=tx", "line.received=rx"];

const STYLES: Readonly<Record<string, Style>> = {
  "the format's names": { write: (text) => text },
  "another name of the term": {
    write: (text) => text.replaceAll('"term"', '"epoch"'),
    read: ["term=epoch", "entry.term=epoch"],
  },
  "terms as text": { write: (text) => text.replace(/"term":(\d+)/g, '"term":"$1"') },
  capitals: {
    write: (text) => text.replace(/"(server|sent|received|type|term)"/g, (it) => it.toUpperCase()),
  },
  "own names of the lines": { write: rename, read: RENAMED },
  "a mapping in the header": {
    write: (text) => rename(text).replace('"version"', `"read":${JSON.stringify(RENAMED)},$&`),
  },
  "a prefix": { write: eachLine((line) => `2027-01-04 10:00:01 INFO ${line}`) },
  "a word before each line": { write: eachLine((line) => `TRACE ${line}`) },
  "a prefix, and text between the lines": {
    write: eachLine((line) => `10:00:01 INFO ${line}\n10:00:01 DEBUG tick\n10:00:02 DEBUG tock`),
  },
};

const NAMES = [
  "raft.1.log",
  "raft.out",
  "xab",
  "@400000005f.s",
  ".raft.1",
  "raft.log.bak",
  "a/b.c",
];

/** The names of the files that are read besides the trace's first part, and of the assumptions. */
async function sortFiles(first: string, others: Record<string, Content>, read?: readonly string[]) {
  const folder = saveFiles({ "raft.log": first, ...others });
  const { sources, unreadTraces } = await listTraces([folder], { read });
  const toName = (file: string) => file.slice(folder.length + 1).replaceAll("\\", "/");
  const parts = sources.map(({ file }) => toName(file)).filter((name) => name !== "raft.log");
  return { parts: parts.sort(), assumed: unreadTraces.map(toName).sort() };
}

const listParts = async (...files: Parameters<typeof sortFiles>) =>
  (await sortFiles(...files)).parts;

describe.for(Object.entries(STYLES))("with %s", ([, { write, read }]) => {
  const [older, newer] = [write(OLDER), write(NEWER)];

  test("the first part passes, and a folder with both parts gets a question", async () => {
    const options = read === undefined ? {} : { read };
    expect(await checkTraces(saveFiles({ "raft-1.log": older }), options)).toMatchObject({
      passed: true,
    });
    const folder = saveFiles({ "raft-1.log": older, current: newer });
    expect((await checkTraces(folder, options)).malformed).toHaveLength(1);
  });

  test("a part is found under any name and in any form", async () => {
    const forms: Record<string, Content> = {
      plain: newer,
      "one-line": write(`${NEWER.split("\n", 1)}\n`),
      joiner: write(NEWER.replace(/"server":"n\d"/g, '"server":"n9"')),
      cut: newer.slice(40),
      banner: `Log file created\nat 10:00\n${newer}`,
      gzip: gzipSync(newer),
      utf16: Buffer.from(`\ufeff${newer}`, "utf16le"),
      windows: newer.replaceAll("\n", "\r\n"),
      // `copytruncate` leaves zeros before the next line.
      zeros: "\0".repeat(5000) + newer,
    };
    const files = Object.entries(forms).flatMap(([form, content]) =>
      NAMES.map((name) => [`${form}/${name}`, content] as const),
    );
    const all = Object.fromEntries([...files, ["raft-1.log.zip", zip(newer)]]);
    expect(await listParts(older, all, read)).toEqual(Object.keys(all).sort());
  });

  test("a file with only commands is an assumption, and one with only restarts is nothing", async () => {
    const others = {
      "faults.jsonl": write('{"server":"n2","killed":true}\n{"server":"n2","restarted":true}\n'),
      "harness.log": `starting n1\n${write('{"server":"n2","restarted":true}\n')}done\n`,
      progress: write('{"server":"n2","applied":{"index":7,"command":"x"}}\n'),
    };
    expect(await sortFiles(older, others, read)).toEqual({
      parts: [],
      assumed: ["progress"],
    });
  });

  test.for(["", "starting\n"])("a quote is no part and no assumption (%j)", async (banner) => {
    const [, first, ...rest] = older.trimEnd().split("\n");
    const tail = rest.join("\n");
    const others = {
      "README.md": `# Traces\nA line:\n\n    ${first}\n`,
      "raft_test.go": `package raft\nconst want = \`\n${first}\n\`\n`,
      "TEST-raft.xml": `<system-out><![CDATA[ ...truncated\n${tail}\n]]></system-out>\n`,
      "raft.log.orig": `${tail}\n`,
    };
    expect(await sortFiles(banner + older, others, read)).toEqual({ parts: [], assumed: [] });
  });

  test("a part behind much text is found under any name", async () => {
    const files = Object.fromEntries(NAMES.map((it) => [it, "INFO idle\n".repeat(2000) + newer]));
    expect(await listParts(older, files, read)).toEqual([...NAMES].sort());
  });

  test("other files are not read", async () => {
    const quoted = write(NEWER).split("\n", 1).join();
    const others = {
      "stdout.txt": `=== RUN TestVote\n    raft_test.go:12: wrote ${quoted}\n--- PASS\nok\n`,
      "report.txt": `FAILED: 1 of 1 trace\n  what  a second vote\n  line  ${NEWER.split("\n", 1)}\n`,
      "server.log": '{"level":"info","server":"n1","who":"n1","msg":"elected","term":1}\n',
      "metrics.jsonl": '{"server":"n1","who":"n1","sent":{"bytes":5},"rx":{"bytes":7}}\n',
      "status.json": '{"server":"n1","who":"n1","state":{"term":1,"role":"leader"}}\n',
      "n1.log": "10:00:01 INFO n1 becomes the leader of term 1\n",
      "report.json": JSON.stringify(await checkTraces(voteTwice())),
      "indented.json": JSON.stringify(await checkTraces(voteTwice()), null, 2),
      ".raft.log.swp": `b0VIM 9.0\0\0\x10\0\n${newer}`,
      "traces.zip": zip(write(WHOLE)),
    };
    expect(await listParts(older, others, read)).toEqual([]);
  });
});

test("a page that shows lines of another run is an assumption", async () => {
  const page = `# A run\n\nn1 asks for votes:\n\n\`\`\`\n${NEWER.split("\n", 2).join("\n")}\n\`\`\`\n`;
  expect(await sortFiles(OLDER, { "a.md": page })).toEqual({ parts: [], assumed: ["a.md"] });
});

const prefixed = (prefix: string, text: string) => text.replace(/^(?=.)/gm, prefix);
const OLDER_LINES = OLDER.slice(OLDER.indexOf("\n") + 1);

test.for([
  ["10:00:01 [main] INFO ", "10:00:02 [pool-1-thread-2] INFO "],
  ["INFO:raft:", "DEBUG:raft:"],
] as const)("beside the prefix %j, a part with %j is found", async ([first, later]) => {
  const text = "INFO idle\n".repeat(30);
  const part = text + prefixed(later, NEWER) + text;
  const files = { "raft.1.txt": part, "raft.txt.1": part };
  expect(await listParts(prefixed(first, OLDER), files)).toEqual(Object.keys(files));
});

test("a patch is no part, and one that has replaced lines is an assumption", async () => {
  const added = `--- a\n+++ b\n${prefixed("+", OLDER_LINES)}`;
  const replaced = added + prefixed("-", OLDER_LINES.replace(/"term":1/g, '"term":9'));
  expect(await sortFiles(OLDER, { added, replaced })).toEqual({ parts: [], assumed: ["replaced"] });
});

test("a part that only repeats lines is an assumption, unless their times are new", async () => {
  expect(await sortFiles(OLDER, { xab: OLDER_LINES })).toEqual({ parts: [], assumed: ["xab"] });
  const later = { xab: prefixed("10:00:02 ", OLDER_LINES) };
  expect(await listParts(prefixed("10:00:01 ", OLDER), later)).toEqual(["xab"]);
});

test("a line is new although a trace that is put aside has it", async () => {
  expect(await listParts(OLDER, { "bad.ndjson.disabled": WHOLE, xab: NEWER })).toEqual(["xab"]);
});

test("a zip archive with a header and its own parts is an assumption", async () => {
  const files = { "last-week.zip": zip(NEWER, OLDER) };
  expect(await sortFiles(OLDER, files)).toEqual({ parts: [], assumed: ["last-week.zip"] });
});

test("a file that Lockstep cannot unpack gets a question, or is an assumption", async () => {
  const parts = ["raft-2027-01-04.log.xz", "raft.log.1.xz", "run.ndjson.xz"];
  const assumed = ["build.log.xz", "raft-1.log.xz", "raft.1.log.xz"];
  const xz = Uint8Array.of(0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00);
  const files = Object.fromEntries([...parts, ...assumed].map((name) => [name, xz]));
  expect(await sortFiles(OLDER, files)).toEqual({ parts, assumed });
});

test("the part of one server's file is noticed, although its lines name no server", async () => {
  const header = '{"format":"lockstep-raft-wire","version":1,"servers":["n1"],"server":"n1"}\n';
  const applied = (index: number) => `{"applied":{"index":${index},"command":"x"}}\n`;
  const parts = { a: applied(2), b: '{"restarted":true}\n', c: '{"applied":"all"}\n' };
  const sent = '{"sent":{"type":"RequestVoteRequest","to":"n2","term":1}}\n';
  expect(await sortFiles(header + applied(1), { ...parts, sent })).toEqual({
    parts: ["sent"],
    assumed: ["a"],
  });
});

test("a call with only a state is a part, and a server's status is not", async () => {
  const header = '{"format":"lockstep-raft-handlers","version":1,"servers":["n1"]}\n';
  const call = (more: string) =>
    `{"server":"n1","state":{"currentTerm":1,"votedFor":"n1","role":"Leader","log":[]${more}}}\n`;
  const files = {
    part: call(',"snapshotIndex":1'),
    status: '{"server":"n1","state":{"term":1,"role":"leader"}}\n',
    values: '{"server":"n1","applied":["x","y"]}\n',
  };
  expect(await listParts(header + call(""), files)).toEqual(["part"]);
});

function zip(...contents: readonly Content[]): Buffer {
  return zipOf(new Map(contents.map((content, at) => [`${at}.log`, content])));
}

function tar(content: Content): Buffer {
  const header = Buffer.alloc(512);
  header.write("logs/n1");
  return Buffer.concat([header, Buffer.from(content), Buffer.alloc(1024)]);
}

describe.for<[string, (content: Content) => Uint8Array]>([
  ["more.tar", tar],
  ["more.tgz", (content) => gzipSync(tar(content))],
  ["more.tar.gz", (content) => gzipSync(tar(content))],
  ["more.zip", zip],
  ["more.br", (content) => brotliCompressSync(content)],
])("beside a trace, %s", ([name, pack]) => {
  const isAccepted = async (content: Uint8Array) => {
    const folder = saveFiles({ "raft.log": rename(OLDER), [name]: content });
    return (await checkTraces(folder, { read: RENAMED })).accepted;
  };

  test("is accepted if it has only a program's own logs", async () => {
    expect(await isAccepted(pack('INFO n1 listens\n{"who":"n1","msg":"up"}\n'))).toBe(true);
  });

  test.for<[string, Content]>([
    ["a trace", WHOLE],
    ["a part in the program's own names", rename(NEWER)],
    ["a file that is packed again", gzipSync("INFO n1 listens\n")],
  ])("is not accepted if it has %s", async ([, content]) => {
    expect(await isAccepted(pack(content))).toBe(false);
  });
});
