/**
 * Any command, answer and snapshot arrives unchanged: through the log, the network, a snapshot, a
 * backup and a restore.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { drawValues } from "../../src/fuzz/moves/draw.ts";
import {
  type AnyStateMachine,
  BytesMachine,
  ClusterClient,
  type Data,
  type NodeServer,
  restoreBackup,
  SessionClient,
  SessionMachine,
  saveBackup,
} from "../../src/index.ts";
import { bytesOfText, textOfBytes } from "../../src/server/backup/lossless-text.ts";
import { MARKS, WRAPPERS, withSeal } from "../../src/server/machine/snapshot-marks.ts";
import { encodeSessionCommand } from "../../src/server/session-commands.ts";
import { isLong } from "../sample.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { until } from "./cluster.ts";

const SEED = 76;
const COUNT = isLong ? 1000 : 40;

const OF_A_SESSION = encodeSessionCommand({ type: "keyed", key: "k", command: "inside" });
/** As in the backup of a cluster with these wrappers. */
const SEALED_MARK = [...withSeal([MARKS.SessionMachine], WRAPPERS, 1)].join("");
const OUR_MARKS = [
  "§time 5 ",
  "§time 55",
  "§time 1 §time 2 ",
  "§time 5 §members ",
  "§members ",
  "§session ",
  OF_A_SESSION,
  `§time 5 ${OF_A_SESSION}`,
  "§sessions ",
  `${MARKS.SessionMachine}],"answered":[]}\n`,
  ...Object.values(MARKS),
  SEALED_MARK,
];
const AWKWARD = [
  "",
  "\ud83d",
  "\ude00",
  "\ud83d\ude00",
  "\ud7ff",
  "\ufeff",
  "\ufffd",
  "\0",
  "\n",
  ",",
];

const codeUnit = fc.integer({ min: 0, max: 0xffff }).map((unit) => String.fromCharCode(unit));
const anyText = fc
  .array(fc.oneof(fc.constantFrom(...OUR_MARKS, ...AWKWARD), fc.string({ unit: codeUnit })), {
    maxLength: 4,
  })
  .map((pieces) => pieces.join(""));

/** Longer than a part of a snapshot or a backup, so that a part ends inside a pair. */
const LONG = `x${"\u{1F600}".repeat(40_000)}\ud83d`;
const TEXTS = [
  ...OUR_MARKS,
  ...AWKWARD,
  LONG,
  ...drawValues(anyText, { seed: SEED, count: COUNT }),
];
const BYTES = [
  ...OUR_MARKS.map((mark) => Buffer.from(mark)),
  Buffer.alloc(0),
  Buffer.from(LONG),
  ...drawValues(fc.uint8Array(), { seed: SEED, count: COUNT }).map((bytes) => Buffer.from(bytes)),
];

/** Answers each command and query with itself. Its state is all commands in a row. */
class Echo {
  pieces: Data[] = [];
  readonly apply = (command: Data) => {
    this.pieces.push(command);
    return command;
  };
  readonly query = (query: Data) => query;
  readonly snapshot = () => [...this.pieces];
  readonly restore = (state: Data) => {
    this.pieces = [state];
  };
}

/** Reads its state in parts. */
class EchoInParts extends Echo {
  readonly timestamps = true;
  readonly snapshotIsCopy = true;
  readonly restoreParts = async (parts: AsyncIterable<string>) => {
    this.pieces = [];
    for await (const part of parts) this.pieces.push(part);
  };
}

/** A text that is equal only for equal data, and that a failed test can print. */
function printed(pieces: readonly Data[]): string {
  const isText = pieces.every((piece) => typeof piece === "string");
  return JSON.stringify(
    isText ? pieces.join("") : Buffer.concat(pieces as Buffer[]).toString("hex"),
  );
}

const plain = (echo: never): AnyStateMachine => echo;
const sessions = (echo: never) => new SessionMachine(echo);
const bytes = (echo: never) => new BytesMachine(echo);
const sessionsOfBytes = (echo: never) => new SessionMachine(bytes(echo));

let cluster: ChangingCluster | undefined;
afterEach(() => cluster?.remove());

test.each([
  ["text", Echo, plain, TEXTS, MARKS.SessionMachine],
  ["text with timestamps", EchoInParts, plain, TEXTS, SEALED_MARK],
  ["text in sessions", EchoInParts, sessions, TEXTS, MARKS.BytesMachine],
  ["bytes", Echo, bytes, BYTES, Buffer.from([0xff])],
  ["bytes in sessions", Echo, sessionsOfBytes, BYTES, Buffer.from([0])],
] as const)("%s: nothing is changed on any way", async (name, Machine, wrap, sent, first) => {
  const here = await ChangingCluster.start(0, 3);
  cluster = here;
  const serversOf = (id: string) => ({ [id]: here.addressOf(id) });
  async function start(id: string, joins = false) {
    const echo = new Machine();
    const own = { joins, servers: serversOf(id), limits: { snapshotBytes: 1e9 } };
    const timing = { heartbeatMs: 20, electionTimeoutMs: 60 };
    return { echo, server: await here.start(id, { ...own, timing, machine: wrap(echo as never) }) };
  }
  const accepted: Data[] = [];
  async function expectAll(way: string, { echo, server }: { echo: Echo; server: NodeServer }) {
    await until(() => server.status().lastApplied >= index || null);
    expect(printed(echo.pieces) === printed(accepted), way).toBe(true);
  }
  const leader = await start("s1");
  const hasSessions = name.includes("sessions");
  const client = new (hasSessions ? SessionClient : ClusterClient)({ servers: serversOf("s1") });
  const reader = new ClusterClient({ servers: serversOf("s1") });
  onTestFinished(() => void [client.close(), reader.close()]);
  let index = 0;
  // The first command is the beginning of each snapshot.
  for (const command of [first, ...sent] as Data[]) {
    expect(printed([await client.read(command)])).toBe(printed([command]));
    const isText = typeof command === "string" && !hasSessions;
    if (isText && (command.startsWith("§members ") || command.trimEnd() === OF_A_SESSION)) {
      expect(await leader.server.execute(command)).toMatchObject({ status: "refused" });
      await expect(client.propose(command)).rejects.toMatchObject({ code: "refused" });
      continue;
    }
    const executed = await client.propose(command);
    expect(printed([executed.answer])).toBe(printed([command]));
    accepted.push(command);
    ({ index } = executed);
  }
  expect(accepted.length).toBeGreaterThan(0.8 * sent.length);
  await expectAll("apply", leader);

  const add = (id: string) =>
    reader.changeMembers({ type: "add", id, address: here.addressOf(id), learner: true });
  const follower = await start("s2", true);
  await add("s2");
  await expectAll("entries over the network", follower);
  await here.stop("s1");
  const restarted = await start("s1");
  await expectAll("the log", restarted);
  await restarted.server.takeSnapshot();
  await here.stop("s1");
  await expectAll("a snapshot", await start("s1"));
  const late = await start("s3", true);
  await add("s3");
  await expectAll("a snapshot over the network", late);
  expect(late.server.status().snapshotIndex).toBeGreaterThanOrEqual(index);

  const file = join(here.folder, "backup");
  await saveBackup(file, await reader.backup());
  // Only a text with half of a pair needs the version that earlier releases reject.
  expect(readFileSync(file, "utf8")).toContain(`"version":${sent === TEXTS ? 2 : 1},`);
  const inMemory = await late.server.backup({ latest: false });
  await here.stop("s1");
  for (const [id, backup] of [
    ["file", file],
    ["memory", inMemory],
  ] as const) {
    const echo = new Machine();
    const own = { id, servers: { [id]: here.addressOf("s1") }, folder: here.folderOf(id) };
    await restoreBackup({ ...own, backup, clusterId: "changing", segmentBytes: 4096 });
    const options = { ...own, joins: false, listen: "127.0.0.1:0", machine: wrap(echo as never) };
    await expectAll(`a backup in ${id}`, { echo, server: await here.start(id, options) });
  }
});

test("a backup's text is the same wherever its bytes are cut", async () => {
  const property = fc.property(anyText, fc.integer({ min: 1, max: 7 }), async (text, size) => {
    const whole = bytesOfText(text);
    async function* pieces() {
      for (let at = 0; at < whole.length; at += size) yield whole.subarray(at, at + size);
    }
    let read = "";
    for await (const part of textOfBytes(pieces())) read += part;
    expect(JSON.stringify(read)).toBe(JSON.stringify(text));
  });
  await fc.assert(property, { seed: SEED, numRuns: 10 * COUNT });
});
