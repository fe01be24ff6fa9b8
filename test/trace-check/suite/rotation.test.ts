/** A rotated part is found by its lines, whatever its name. Other files beside a trace stay out. */
import { brotliCompressSync, deflateRawSync, gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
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

/** The names of the files that are read, besides the trace's first part. */
async function listParts(first: string, others: Record<string, Content>, read?: readonly string[]) {
  const folder = saveFiles({ "raft.log": first, ...others });
  const { sources } = await listTraces([folder], { read });
  const names = sources.map(({ file }) => file.slice(folder.length + 1).replaceAll("\\", "/"));
  return names.filter((name) => name !== "raft.log").sort();
}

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
      "only-applied": write('{"server":"n2","applied":{"index":1,"command":"x"}}\n'),
      "only-restart": write('{"server":"n2","restarted":true}\n'),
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

test("a page that shows lines of a bare trace is no part", async () => {
  const page = `# A run\n\nn1 asks for votes:\n\n\`\`\`\n${NEWER.split("\n", 2).join("\n")}\n\`\`\`\n`;
  expect(await listParts(OLDER, { "README.md": page })).toEqual([]);
});

test("the part of one server's file is found, although its lines name no server", async () => {
  const header = '{"format":"lockstep-raft-wire","version":1,"servers":["n1"],"server":"n1"}\n';
  const applied = (index: number) => `{"applied":{"index":${index},"command":"x"}}\n`;
  const parts = { a: applied(2), b: '{"restarted":true}\n', c: '{"applied":"all"}\n' };
  expect(await listParts(header + applied(1), parts)).toEqual(["a", "b"]);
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

/** An archive with one file. Lockstep reads no checksum. */
function zip(content: Content): Buffer {
  const packed = deflateRawSync(content);
  const [header, entry, end] = [Buffer.alloc(31), Buffer.alloc(47), Buffer.alloc(22)];
  header.write("PK\x03\x04");
  header.writeUInt16LE(1, 26);
  entry.write("PK\x01\x02");
  entry.writeUInt16LE(8, 10);
  entry.writeUInt32LE(packed.length, 20);
  entry.writeUInt16LE(1, 28);
  end.write("PK\x05\x06");
  end.writeUInt16LE(1, 10);
  end.writeUInt32LE(header.length + packed.length, 16);
  return Buffer.concat([header, packed, entry, end]);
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
])("with noAssumptions, %s", ([name, pack]) => {
  const isAccepted = async (content: Uint8Array) => {
    const folder = saveFiles({ "raft.log": rename(OLDER), [name]: content });
    return (await checkTraces(folder, { read: RENAMED, noAssumptions: true })).accepted;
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
