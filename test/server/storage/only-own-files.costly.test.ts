/** A file is ours before we write or delete it. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { beforeEach, expect, test } from "vitest";
import {
  type Files,
  nodeFiles,
  restoreBackup,
  saveBackup,
  startServer,
  Unfinished,
} from "../../../src/index.ts";
import { segmentName } from "../../../src/server/storage/wal/segment.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { Register } from "../cluster.ts";
import { failingFrom } from "./failing-files.ts";

let root: string;
beforeEach(() => {
  root = makeTemporaryFolder();
});

const optionsOf = (name: string) => ({
  id: "s1",
  clusterId: "c",
  servers: { s1: "127.0.0.1:0" },
  folder: join(root, name),
  segmentBytes: 4096,
});
const BACKUP = { index: 5, term: 1, texts: ['["restored"]'] };

function restore(files: Files = nodeFiles) {
  return restoreBackup({ ...optionsOf("new"), backup: BACKUP, files });
}

async function restoreHalf(): Promise<void> {
  const rename: Files["rename"] = (from, to) =>
    to.endsWith("server.json") ? Promise.reject(new Error("no room")) : nodeFiles.rename(from, to);
  await expect(restore({ ...nodeFiles, rename })).rejects.toThrow(Unfinished);
}

/** Runs a server until it has a command and a snapshot. Returns all its commands. */
async function serve(name: string): Promise<readonly string[]> {
  const machine = new Register();
  const timing = { heartbeatMs: 5, electionTimeoutMs: 10 };
  const server = await startServer({ ...optionsOf(name), founding: true, machine, timing });
  await server.waitForLeader();
  await server.execute("served");
  await server.takeSnapshot();
  await server.stop();
  return machine.commands;
}

function link(inner: string, target: string): void {
  rmSync(join(root, "new", inner), { recursive: true, force: true });
  symlinkSync(target, join(root, "new", inner));
}

const contentsOf = (folder: string) =>
  readdirSync(folder).map((name) => [name, readFileSync(join(folder, name))]);

test.each([
  ["a new folder", async () => void mkdirSync(join(root, "new"))],
  ["a half restored folder", restoreHalf],
])(
  "%s may link to folders with other files, which a restore and a server keep",
  async (_, prepare) => {
    await prepare();
    const foreign = ["wal", "snapshots"].flatMap((inner) => {
      mkdirSync(join(root, inner));
      link(inner, join(root, inner));
      return ["accounts.txt", "letter.draft"].map((name) => join(root, inner, name));
    });
    for (const path of foreign) writeFileSync(path, "mine");
    await restore();
    expect(await serve("new")).toEqual(["restored", "served"]);
    expect(foreign.filter(existsSync)).toEqual(foreign);
  },
);

test.each(["wal", "snapshots"])(
  "a restore rejects a link to another server's %s",
  async (inner) => {
    await serve("other");
    const other = join(root, "other", inner);
    const before = contentsOf(other);
    await restoreHalf();
    link(inner, other);
    await expect(restore()).rejects.toThrow("is not a file of the unfinished restore");
    rmSync(join(root, "new"), { recursive: true });
    mkdirSync(join(root, "new"));
    link(inner, other);
    await expect(restore()).rejects.toThrow("is not empty");
    expect(contentsOf(other)).toEqual(before);
  },
);

test.each([`wal/${segmentName(1)}`, "snapshots/000000000009-1.snapshot"])(
  "a restore keeps a file without a stamp behind a link: %s",
  async (name) => {
    const [inner = ""] = name.split("/");
    for (const folder of ["new", inner]) mkdirSync(join(root, folder));
    writeFileSync(join(root, "new", "restoring"), "");
    writeFileSync(join(root, name), "mine");
    link(inner, join(root, inner));
    await expect(restore()).rejects.toThrow("is not a file of the unfinished restore");
    expect(readFileSync(join(root, name), "utf8")).toBe("mine");
  },
);

test.each([
  ["an iterator", () => BACKUP.texts.values()],
  ["a stream", () => Readable.from(BACKUP.texts)],
])("a program's backup from %s is not taken for empty at its second use", async (_, source) => {
  const backup = { ...BACKUP, texts: source() };
  // A name that is taken does not use it up.
  await expect(saveBackup(root, backup)).rejects.toThrow("already exists");
  await restoreBackup({ ...optionsOf("first"), backup });
  await expect(restoreBackup({ ...optionsOf("second"), backup })).rejects.toThrow("only once");
  await expect(saveBackup(join(root, "backup"), backup)).rejects.toThrow("only once");
  expect(await serve("first")).toEqual(["restored", "served"]);
});

test("a repeated restore that fails at any change of a file can be run again", async () => {
  for (let changes = 0; ; changes++) {
    await restoreHalf();
    const isDone = await restore(failingFrom(changes)).then(
      () => true,
      () => false,
    );
    // If only its last step has failed, the folder is complete.
    if (!existsSync(join(root, "new", "server.json"))) await restore();
    if (isDone)
      return expect([changes > 8, await serve("new")]).toEqual([true, ["restored", "served"]]);
    rmSync(join(root, "new"), { recursive: true });
  }
});

test("of two backups into one file, the first to finish stays whole", async () => {
  const file = join(root, "backup");
  writeFileSync(`${file}.draft`, "mine");
  async function* slowly() {
    yield "x".repeat(100_000);
    await saveBackup(file, BACKUP);
    yield "x".repeat(100_000);
  }
  await expect(saveBackup(file, { ...BACKUP, texts: slowly() })).rejects.toThrow("already exists");
  expect(readdirSync(root).sort()).toEqual(["backup", "backup.draft"]);
  expect(readFileSync(`${file}.draft`, "utf8")).toBe("mine");
  await restoreBackup({ ...optionsOf("new"), backup: file });
  expect(await serve("new")).toEqual(["restored", "served"]);
});
