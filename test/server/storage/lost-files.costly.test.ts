/** Files of a server that are lost, damaged or put back from an older copy: at rest, and while it runs. */
import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MemoryFiles } from "../../../src/server/simulator/memory-files.ts";
import { FolderLock, LockLost } from "../../../src/server/storage/folder-lock.ts";
import { readIdentity, writeIdentity } from "../../../src/server/storage/identity-file.ts";
import { nodeFiles } from "../../../src/server/storage/node-files.ts";
import { planRecovery, recoverFolder } from "../../../src/server/storage/recover-folder.ts";
import { FileLost, LogDamage } from "../../../src/server/storage/storage.ts";
import { sampled } from "../../sample.ts";
import { LocalCluster, propose, until } from "../cluster.ts";

let cluster: LocalCluster;
let folder: string;
beforeEach(async () => {
  cluster = new LocalCluster(1, { segmentBytes: 4096, traceFile: null });
  folder = cluster.folderOf("s1");
  await cluster.start("s1");
  for (let count = 1; count <= 10; count++) await cluster.execute(`${"v".repeat(900)} ${count}`);
});
afterEach(() => cluster.remove());

function segments(): string[] {
  const names = readdirSync(join(folder, "wal")).filter((name) => name.endsWith(".wal"));
  return names.sort().map((name) => join(folder, "wal", name));
}

const lastSegment = (): string => segments().at(-1) as string;

function flipBit(path: string, offsetIn: (bytes: Buffer) => number): void {
  const bytes = readFileSync(path);
  const offset = offsetIn(bytes);
  bytes.writeUInt8(bytes.readUInt8(offset) ^ 1, offset);
  writeFileSync(path, bytes);
}

const stopCleanly = () => cluster.stop("s1");

/** Leaves the folder as a killed process would: with nothing that a stop writes. */
async function kill(): Promise<void> {
  const isKept = (path: string) => !/(lock|\.draft)$/.test(path);
  cpSync(folder, `${folder}.killed`, { recursive: true, filter: isKept });
  await cluster.stop("s1");
  rmSync(folder, { recursive: true });
  renameSync(`${folder}.killed`, folder);
}

describe.each([
  ["a clean stop", stopCleanly],
  ["a kill", kill],
])("after %s", (_, end) => {
  test("a lost last segment is rejected, and only recover accepts the loss", async () => {
    await end();
    const lost = lastSegment();
    rmSync(lost);
    await expect(cluster.start("s1")).rejects.toMatchObject({ name: "LogDamage", file: lost });
    expect((await planRecovery(nodeFiles, folder, ["s1"])).damage).toContain(lost);
    await expect(cluster.start("s1")).rejects.toThrow(LogDamage);
    await recoverFolder(nodeFiles, folder, ["s1"]);
    await cluster.start("s1");
    expect(Number((await cluster.execute("next")).answer)).toBeLessThan(11);
  });

  test("one bit in the last record is rejected, and the record is not cut", async () => {
    await cluster.execute("the last one");
    await end();
    flipBit(lastSegment(), (bytes) => bytes.lastIndexOf("the last one"));
    const damaged = readFileSync(lastSegment());
    await expect(cluster.start("s1")).rejects.toThrow(LogDamage);
    expect(readFileSync(lastSegment())).toEqual(damaged);
  });

  test("an older copy of the last segment is rejected", async () => {
    const [path, older] = [lastSegment(), readFileSync(lastSegment())];
    await cluster.execute("later");
    await end();
    writeFileSync(path, older);
    await expect(cluster.start("s1")).rejects.toThrow(LogDamage);
  });

  test("one bit in the mark is repaired, and the mark still counts", async () => {
    await end();
    const whole = readFileSync(join(folder, "flushed"));
    flipBit(join(folder, "flushed"), () => 16);
    const last = lastSegment();
    renameSync(last, `${folder}.segment`);
    await expect(cluster.start("s1")).rejects.toThrow(LogDamage);
    renameSync(`${folder}.segment`, last);
    await cluster.start("s1");
    expect(readFileSync(join(folder, "flushed"))).toEqual(whole);
    expect((await cluster.execute("next")).answer).toBe("11");
  });
});

test("a lost mark is rejected: the end of the log may be lost with it", async () => {
  await stopCleanly();
  const file = join(folder, "flushed");
  rmSync(file);
  await expect(cluster.start("s1")).rejects.toMatchObject({ name: "LogDamage", file });
});

test("an older copy of server.json is rejected", async () => {
  await stopCleanly();
  const file = join(folder, "server.json");
  const older = readFileSync(file);
  await recoverFolder(nodeFiles, folder, ["s1"]);
  writeFileSync(file, older);
  await expect(cluster.start("s1")).rejects.toMatchObject({ name: "LogDamage", file });
});

test("a copy of server.json from before a new stamp is rejected", async () => {
  await stopCleanly();
  const file = join(folder, "server.json");
  const older = readFileSync(file);
  // A start writes a new stamp in this way, before it opens the log.
  const fields = (await readIdentity(nodeFiles, folder)) ?? {};
  await writeIdentity(nodeFiles, folder, { ...fields, revision: Number(fields.revision) + 1 });
  await cluster.start("s1");
  await stopCleanly();
  writeFileSync(file, older);
  await expect(cluster.start("s1")).rejects.toMatchObject({ name: "LogDamage", file });
});

test("no flipped bit changes what server.json says", async () => {
  await stopCleanly();
  const whole = readFileSync(join(folder, "server.json"));
  const read = (bytes: Buffer) =>
    readIdentity(MemoryFiles.of(new Map([["f/server.json", bytes]])), "f");
  const fields = (await read(whole)) ?? {};
  expect(fields).toMatchObject({ id: "s1", hasFlushMark: true });
  for (let bit = 0; bit < 8 * whole.length; bit++) {
    const bytes = Buffer.from(whole);
    bytes.writeUInt8(whole.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
    const found = await read(bytes).catch((error: Error) => error);
    expect(found).toMatchObject(found instanceof Error ? { name: "SettingError" } : fields);
  }
});

describe("a running server", () => {
  function replaceByCopy(path: string): void {
    cpSync(path, `${path}.copy`);
    renameSync(`${path}.copy`, path);
  }

  test.each([
    ["its folder is removed", () => rmSync(folder, { recursive: true }), LockLost],
    ["its folder is moved", () => renameSync(folder, `${folder}.old`), LockLost],
    ["its lock is removed", () => rmSync(join(folder, "lock")), LockLost],
    ["its last segment is removed", () => rmSync(lastSegment()), FileLost],
  ])("acknowledges nothing after %s", async (_, lose, kind) => {
    const server = await cluster.leader();
    lose();
    expect((await propose(server, "lost")).status).not.toBe("executed");
    expect(await server.stopped).toBeInstanceOf(kind);
  });

  // Each case waits for the next look at the files.
  sampled(
    [
      ["an earlier segment is removed", () => rmSync(segments()[0] as string)],
      ["its last segment is replaced", () => replaceByCopy(lastSegment())],
      ["a segment is cut short", () => truncateSync(lastSegment(), 100)],
      ["the mark is removed", () => rmSync(join(folder, "flushed"))],
    ],
    (_, position) => position % 2 === 0,
  )("stops without any write after %s", async (_, lose) => {
    const server = await cluster.leader();
    lose();
    expect(await server.stopped).toBeInstanceOf(FileLost);
  });

  test("whose mark is removed leaves a true one, and starts again", async () => {
    const server = await cluster.leader();
    rmSync(join(folder, "flushed"));
    await server.stopped;
    await cluster.start("s1");
    expect((await cluster.execute("next")).answer).toBe("11");
  });

  test("whose files are all overwritten with older copies does not start again", async () => {
    const paths = [join(folder, "flushed"), ...segments()];
    const older = paths.map((path) => [path, readFileSync(path)] as const);
    await cluster.execute("later");
    for (const [path, bytes] of older) writeFileSync(path, bytes);
    await stopCleanly();
    await expect(cluster.start("s1")).rejects.toThrow(LogDamage);
  });

  test.each([
    ["removed", (path: string) => rmSync(path)],
    ["damaged", (path: string) => flipBit(path, (bytes) => bytes.indexOf("s1"))],
  ])("writes a %s server.json again", async (_, lose) => {
    const path = join(folder, "server.json");
    lose(path);
    await until(() => (existsSync(path) && readFileSync(path).includes('"id": "s1"')) || null);
    await stopCleanly();
    await cluster.start("s1");
    expect((await cluster.execute("next")).answer).toBe("11");
  });

  test("writes a removed snapshot again, before anybody reads it", async () => {
    await stopCleanly();
    const server = await cluster.start("s1", { limits: { snapshotBytes: 1000 } });
    while (server.status().snapshotIndex === 0) await cluster.execute("v".repeat(900));
    const { answer } = await cluster.execute("last");
    const snapshots = join(folder, "snapshots");
    const whole = () => readdirSync(snapshots).filter((name) => name.endsWith(".snapshot"));
    const inUse = () =>
      whole().find((name) => parseInt(name, 10) === server.status().snapshotIndex);
    rmSync(join(snapshots, inUse() as string));
    await until(() => inUse() ?? null);
    await stopCleanly();
    await cluster.start("s1");
    expect((await cluster.execute("next")).answer).toBe(String(Number(answer) + 1));
  });

  test("that has lost its lock leaves the folder to the new owner, and changes nothing", async () => {
    const server = await cluster.leader();
    rmSync(join(folder, "lock"));
    const other = await FolderLock.acquire(folder);
    const contents = () =>
      [join(folder, "flushed"), ...segments()].map((path) => readFileSync(path));
    const before = contents();
    await propose(server, "lost");
    expect(await server.stopped).toBeInstanceOf(LockLost);
    expect(contents()).toEqual(before);
    other.assertHeld();
    await other.release();
  });
});
