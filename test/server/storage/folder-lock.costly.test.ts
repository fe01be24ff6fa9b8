import { type ChildProcess, fork, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, linkSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, vi } from "vitest";
import { SettingError } from "../../../src/server/settings/settings.ts";
import { systemError } from "../../../src/server/storage/files.ts";
import { FolderInUse, FolderLock } from "../../../src/server/storage/folder-lock.ts";
import { startFromSystemTool } from "../../../src/server/storage/lock-owner.ts";
import { isLong } from "../../sample.ts";
import { makeTemporaryFolder, test } from "../../temporary.ts";
import { around } from "./system-calls.ts";

let folder: string;
beforeEach(() => {
  folder = makeTemporaryFolder();
});

/** The text of a lock whose owner is dead. */
function deadOwner(token: string): string {
  return `${spawnSync(process.execPath, ["--version"]).pid} 123 ${token}\n`;
}

function write(name: string, text: string): void {
  writeFileSync(join(folder, name), text);
}

test("a folder has one user at a time, and is free again once it is released", async () => {
  const lock = await FolderLock.acquire(folder);
  await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
  expect(readdirSync(folder)).toEqual(["lock"]);
  await lock.release();
  expect(readdirSync(folder)).toEqual([]);
  await (await FolderLock.acquire(folder)).release();
});

test("a lock that names no process is not taken over: its owner may still be writing it", async () => {
  for (const text of ["", "torn", "12 34"]) {
    write("lock", text);
    await expect(FolderLock.acquire(folder)).rejects.toThrow(SettingError);
    expect(readFileSync(join(folder, "lock"), "utf8")).toBe(text);
  }
});

describe("the lock of a dead process", () => {
  test("is taken over", async () => {
    write("lock", deadOwner("abc"));
    const lock = await FolderLock.acquire(folder);
    expect(readFileSync(join(folder, "lock"), "utf8")).toMatch(new RegExp(`^${process.pid} `));
    expect(readdirSync(folder)).toEqual(["lock"]);
    await lock.release();
  });

  test("belongs to the process that takes it over, even before that has finished", async ({
    folder: other,
  }) => {
    write("lock", deadOwner("abc"));
    await FolderLock.acquire(other);
    linkSync(join(other, "lock"), join(folder, "lock.after-abc"));
    rmSync(other, { recursive: true });
    await expect(FolderLock.acquire(folder)).rejects.toThrow(`in use by process ${process.pid}`);
  });

  test("is taken over after others that died while they took it over", async () => {
    write("lock", deadOwner("aaa"));
    write("lock.after-aaa", deadOwner("bbb"));
    write("lock.after-bbb", deadOwner("ccc"));
    write("lock.after-eee", deadOwner("fff"));
    await FolderLock.acquire(folder);
    expect(readFileSync(join(folder, "lock"), "utf8")).toMatch(new RegExp(`^${process.pid} `));
    expect(readdirSync(folder)).toEqual(["lock"]);
    await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
  });

  test("goes to exactly one of many processes that take it over at once", async () => {
    write("lock", deadOwner("abc"));
    const attempts = await Promise.allSettled(
      Array.from({ length: 20 }, () => FolderLock.acquire(folder)),
    );
    expect(attempts.filter(({ status }) => status === "fulfilled").length).toBe(1);
  });
});

test.runIf(existsSync("/proc/self/stat"))(
  "a process that reuses the id of a dead one is not mistaken for it",
  async () => {
    write("lock", `${process.pid} 1 abc\n`);
    await (await FolderLock.acquire(folder)).release();
  },
);

test.runIf(spawnSync("ps", ["-p", String(process.pid)]).status === 0)(
  "without /proc, the system's programs say when a process began",
  () => {
    const first = startFromSystemTool(process.ppid);
    expect(first).toMatch(/^\S{10,}$/);
    expect(startFromSystemTool(process.ppid)).toBe(first);
    expect(startFromSystemTool(spawnSync(process.execPath, ["--version"]).pid)).toBeNull();
  },
);

test("the lock of a running process with an unknown start time is respected", async () => {
  write("lock", `${process.pid} - abc\n`);
  await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
});

test("the lock of a running process of another user is respected", async () => {
  write("lock", `${process.pid} - abc\n`);
  const kill = vi.spyOn(process, "kill").mockImplementation(() => {
    throw systemError("EPERM", "kill");
  });
  try {
    await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
  } finally {
    kill.mockRestore();
  }
});

describe("of three processes that start at the same moment", () => {
  const ROUNDS = isLong ? 150 : 40;
  let racers: readonly ChildProcess[];
  beforeEach(async () => {
    const program = join(import.meta.dirname, "lock-racer.mjs");
    racers = [1, 2, 3].map(() => fork(program));
    await Promise.all(racers.map((racer) => once(racer, "spawn")));
  });
  afterEach(() => {
    for (const racer of racers) racer.kill("SIGKILL");
  });

  async function ask(message: { folder: string; at: number } | "release"): Promise<unknown[]> {
    return await Promise.all(
      racers.map(async (racer) => {
        const answer = once(racer, "message");
        racer.send(message);
        return (await answer)[0];
      }),
    );
  }

  test.each([
    ["an empty folder", null],
    ["a folder that a dead one has left", deadOwner("abc")],
  ])("one has %s", async (_, left) => {
    for (let round = 0; round < ROUNDS; round++) {
      if (left !== null) write("lock", left);
      const answers = await ask({ folder, at: Date.now() + 3 });
      expect([...answers].sort()).toEqual(["FolderInUse", "FolderInUse", "has it"]);
      await ask("release");
      expect(readdirSync(folder)).toEqual([]);
    }
  });
});

describe("a process that takes over too late", () => {
  const LIVING = `${process.pid} - def\n`;

  test.each(["before", "after"])(
    "gives way to one that ended its takeover right %s the link",
    async (when) => {
      write("lock", deadOwner("abc"));
      write("lock.after-abc", LIVING);
      const endTakeover = () => {
        write("lock", LIVING);
        rmSync(join(folder, "lock.after-abc"));
      };
      around("link", async (link, [, to]) => {
        if (!to?.endsWith("after-abc")) return await link();
        if (when === "after") return await link().finally(endTakeover);
        endTakeover();
        return await link();
      });
      await expect(FolderLock.acquire(folder)).rejects.toMatchObject({ name: "FolderInUse" });
      expect(readdirSync(folder)).toEqual(["lock"]);
      expect(readFileSync(join(folder, "lock"), "utf8")).toBe(LIVING);
    },
  );

  test("may find that the winner has removed its link", async () => {
    write("lock", deadOwner("abc"));
    around("link", async (link, [, to = ""]) => {
      await link();
      write("lock", LIVING);
      rmSync(to);
    });
    await expect(FolderLock.acquire(folder)).rejects.toThrow(FolderInUse);
  });

  test("may remove its link while the winner clears up", async () => {
    write("lock", deadOwner("abc"));
    around("readdir", (list) => list().finally(() => rmSync(join(folder, "lock.after-abc"))));
    await expect(FolderLock.acquire(folder)).resolves.toBeInstanceOf(FolderLock);
  });
});

test.each([
  ["EPERM", "has no hard links", 1],
  ["ENOTSUP", "has no hard links", 1],
  ["ENOSYS", "has no hard links", 1],
  ["EIO", "EIO: link", 1],
  ["EEXIST", "several processes in turn", 100],
])("if links fail with %s, the error says: %s", async (code, text, attempts) => {
  const link = vi.fn().mockRejectedValue(systemError(code, "link"));
  around("link", link);
  await expect(FolderLock.acquire(folder)).rejects.toThrow(text);
  expect(link).toHaveBeenCalledTimes(attempts);
  expect(readdirSync(folder)).toEqual([]);
});

test("an unreadable lock is not mistaken for a missing one", async () => {
  write("lock", deadOwner("abc"));
  around("readFile", () => Promise.reject(systemError("EIO", "read")));
  await expect(FolderLock.acquire(folder)).rejects.toThrow("EIO");
});

test("a second release leaves the lock of the next owner", async () => {
  const first = await FolderLock.acquire(folder);
  await Promise.all([first.release(), first.release()]);
  await FolderLock.acquire(folder);
  await first.release();
  expect(readdirSync(folder)).toEqual(["lock"]);
});

test("a lock is flushed and closed before it gets its name: a power loss leaves no empty one", async () => {
  let isFlushedAndClosed = () => false;
  around("open", async (open) => {
    const file = await open();
    const sync = vi.spyOn(file, "sync");
    isFlushedAndClosed = () => sync.mock.calls.length === 1 && file.fd === -1;
    return file;
  });
  const atLinks: boolean[] = [];
  around("link", (link) => {
    atLinks.push(isFlushedAndClosed());
    return link();
  });
  await FolderLock.acquire(folder);
  expect(atLinks).toEqual([true]);
});

test.runIf(existsSync("/proc/self/stat"))(
  "a lock has the start time of its process: field 22 of proc(5)",
  async () => {
    await FolderLock.acquire(folder);
    const fields = readFileSync("/proc/self/stat", "utf8")
      .replace(/\(.*\)/, "name")
      .split(" ");
    expect(readFileSync(join(folder, "lock"), "utf8")).toMatch(
      new RegExp(`^${process.pid} ${fields[21]} [0-9a-f]{33}\n$`),
    );
  },
);
