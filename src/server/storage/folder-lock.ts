import { randomBytes } from "node:crypto";
import { closeSync, futimes, openSync } from "node:fs";
import { link, open, readdir, readFile, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { codeOf } from "../../support/system-error.ts";
import { SettingError } from "../settings/settings.ts";
import {
  livingOwner,
  lockInKernel,
  type Owner,
  ownText,
  parseOwner,
  TOUCH_MILLISECONDS,
} from "./lock-owner.ts";
import { type FileId, isFileAt, readFileId } from "./node-files.ts";
import { REPLACE } from "./storage.ts";

/** A folder is in use by another process. */
export class FolderInUse extends Error {
  constructor(folder: string, owner: string) {
    super(
      `${folder} is in use by ${owner}: two servers on one folder would destroy it. Stop that ` +
        "process first. If it is another server, correct the path of this one's folder.",
    );
    this.name = "FolderInUse";
  }
}

/** A process no longer has the lock of its folder, and must not write there any more. */
export class LockLost extends Error {
  constructor(folder: string) {
    super(
      `${folder} is no longer this server's: its lock was removed or replaced. If the folder ` +
        "is still the same, stop any other process that uses it, and start this server again. If it " +
        `is gone, or was put back from a copy, do not start this server. ${REPLACE}`,
    );
    this.name = "LockLost";
  }
}

const LOCK = "lock";

/** The prefix of `lock.after-TOKEN`. That file names the successor of the owner with that token. */
const SUCCESSOR = "lock.after-";
const SUCCESSOR_NAME = /^lock\.after-[0-9a-f]+$/;

/** How often the lock may change its owner during one `acquire`, before that gives up. */
const MAX_ATTEMPTS = 100;

/**
 * The lock of a folder: no other process may use the folder until it is released or this process
 * ends.
 *
 * A process writes a draft, and gives it the name `lock` with a hard link. The link fails if the
 * name exists. So the file is always complete, and only one process gets it.
 *
 * If the owner of a lock with the token T is dead, the process that links `lock.after-T` takes
 * over. Again only one can. If that process is dead too, its successor is next, and so on. The last
 * process in this chain renames its draft to `lock`, and only then removes the chain's links. So a
 * process that creates such a link late finds that `lock` has changed, and knows that it has lost.
 */
export class FolderLock {
  readonly #folder: string;
  readonly #path: string;
  /** The lock file stays open. That keeps the kernel's lock, and no other file can get its id. */
  readonly #descriptor: number;
  readonly #id: FileId;
  readonly #timer: NodeJS.Timeout;
  #touching: Promise<void> | null = null;
  #released: Promise<void> | null = null;

  private constructor(folder: string, descriptor: number) {
    this.#folder = folder;
    this.#path = join(folder, LOCK);
    this.#descriptor = descriptor;
    this.#id = readFileId(descriptor);
    this.#timer = setInterval(() => this.#touch(), TOUCH_MILLISECONDS).unref();
  }

  /**
   * Acquires the lock of a folder, also one that a dead process has left.
   *
   * @throws FolderInUse if a running process has it; SettingError if the lock names no process, or
   * the file system has no hard links
   */
  static async acquire(folder: string): Promise<FolderLock> {
    const draft = join(folder, `${LOCK}.${randomBytes(8).toString("hex")}.draft`);
    const descriptor = openSync(draft, "wx");
    try {
      // On SMB the kernel's lock forbids writes through another descriptor, so the text comes first.
      await writeThrough(draft, ownText({ hasKernelLock: true }));
      // Both texts have the same length, so the second one overwrites the first completely.
      if (lockInKernel(descriptor, "-x") !== "taken")
        await writeThrough(draft, ownText({ hasKernelLock: false }));
      await new Attempt(folder, draft).run();
    } catch (error) {
      closeSync(descriptor);
      throw error;
    } finally {
      await rm(draft, { force: true });
    }
    return new FolderLock(folder, descriptor);
  }

  /**
   * Checks that no process has the lock now, and writes nothing.
   *
   * @throws FolderInUse; SettingError if the lock names no process
   */
  static async assertFree(folder: string): Promise<void> {
    const path = join(folder, LOCK);
    const owner = await ownerIn(path);
    const living = owner === null ? null : await livingOwner(owner, path);
    if (living !== null) throw new FolderInUse(folder, living);
  }

  /** @throws LockLost if the lock file, or the whole folder, was removed or replaced */
  assertHeld(): void {
    if (!isFileAt(this.#id, this.#path)) throw new LockLost(this.#folder);
  }

  /** Gives up the lock. It leaves the lock of another process alone. */
  release(): Promise<void> {
    this.#released ??= this.#release();
    return this.#released;
  }

  async #release(): Promise<void> {
    clearInterval(this.#timer);
    await this.#touching;
    try {
      if (isFileAt(this.#id, this.#path)) await rm(this.#path, { force: true });
    } finally {
      closeSync(this.#descriptor);
    }
  }

  /** Shows that this process runs, to a process that can see neither its id nor the kernel's lock. */
  #touch(): void {
    const now = new Date();
    this.#touching ??= new Promise((resolve) => {
      futimes(this.#descriptor, now, now, () => {
        this.#touching = null;
        resolve();
      });
    });
  }
}

/** One call of `acquire`: it gives the draft the name `lock`, or throws. */
class Attempt {
  readonly #folder: string;
  readonly #path: string;
  /** The file that names this process. */
  readonly #draft: string;

  constructor(folder: string, draft: string) {
    this.#folder = folder;
    this.#path = join(folder, LOCK);
    this.#draft = draft;
  }

  async run(): Promise<void> {
    for (let attempts = 0; attempts < MAX_ATTEMPTS; attempts++) {
      if (await this.#link(this.#path)) return;
      const owner = await ownerIn(this.#path);
      // Without an owner, the lock was released just now, and the next link may succeed.
      if (owner !== null && (await this.#takeOverFrom(owner))) return;
    }
    throw new FolderInUse(this.#folder, "several processes in turn");
  }

  /**
   * Follows the chain of dead successors, and joins it at its end. The comment on `FolderLock` explains
   * the chain. Returns false if the lock has changed its owner meanwhile.
   *
   * @param first the owner that `lock` names
   * @throws FolderInUse if that owner, or one of its successors, still runs
   */
  async #takeOverFrom(first: Owner): Promise<boolean> {
    for (let [owner, ownerFile] = [first, this.#path]; ;) {
      const living = await livingOwner(owner, ownerFile);
      if (living !== null) throw new FolderInUse(this.#folder, living);
      const successorFile = join(this.#folder, `${SUCCESSOR}${owner.token}`);
      if (await this.#link(successorFile)) return await this.#replaceLock(first, successorFile);
      // Another process has made this link first. It may have died since.
      const successor = await ownerIn(successorFile);
      // A link is removed only after `lock` has changed.
      if (successor === null) return false;
      [owner, ownerFile] = [successor, successorFile];
    }
  }

  /**
   * Replaces the lock of a dead owner. Returns false if the lock has changed meanwhile: then
   * another process was faster.
   */
  async #replaceLock(first: Owner, successor: string): Promise<boolean> {
    if ((await readIfThere(this.#path)) !== first.text) {
      await rm(successor, { force: true });
      return false;
    }
    await rename(this.#draft, this.#path);
    const names = await readdir(this.#folder);
    for (const name of names.filter((found) => SUCCESSOR_NAME.test(found))) {
      await rm(join(this.#folder, name), { force: true });
    }
    return true;
  }

  /** Gives the draft a second name. Returns false if a file with that name exists. */
  async #link(path: string): Promise<boolean> {
    try {
      // A link is atomic, and unlike a rename it never replaces a file. So only one process gets
      // the name.
      await link(this.#draft, path);
      return true;
    } catch (error) {
      const code = codeOf(error);
      if (code === "EEXIST") return false;
      if (code !== "EPERM" && code !== "ENOTSUP" && code !== "ENOSYS") throw error;
      throw new SettingError(
        `${this.#folder} cannot be locked: its file system has no hard links (${code}). Use another file system.`,
      );
    }
  }
}

/** Null if the file does not exist. */
async function ownerIn(path: string): Promise<Owner | null> {
  const text = await readIfThere(path);
  if (text === null) return null;
  const owner = parseOwner(text);
  if (owner !== null) return owner;
  throw new SettingError(
    `${path} does not say which process uses the folder. If no server runs there, remove that file.`,
  );
}

/** Writes a file from its start and flushes it, so that it is not empty after a power loss. */
async function writeThrough(path: string, text: string): Promise<void> {
  const file = await open(path, "r+");
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

async function readIfThere(path: string): Promise<string | null> {
  try {
    return await readFile(path, "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return null;
    // On SMB a file can be opened, but not read, while another process has the kernel's lock.
    if (codeOf(error) === "EACCES" && (error as { syscall?: string }).syscall === "read") {
      throw new FolderInUse(dirname(path), "another process");
    }
    throw error;
  }
}
