import { createServer } from "node:net";
import { dirname, sep } from "node:path";
import { codeOf } from "../../support/system-error.ts";
import type { Files } from "../storage/files.ts";
import { nodeFiles } from "../storage/node-files.ts";
import {
  type Address,
  addressText,
  assertTlsBeyondLoopback,
  bindTo,
  parseAddress,
} from "../transport/address.ts";
import { addressOf } from "../transport/address-rules.ts";
import type { AnyServerOptions } from "./options.ts";
import { SettingError } from "./settings.ts";

/**
 * Checks, before a start changes anything, that the addresses are valid. A first start also checks
 * that they are free. If one is in use, it then leaves no folder and no trace that would look like
 * a server's. Another program may still take a port after this check. The folder stays then, which
 * does no harm.
 *
 * @throws SettingError for an invalid address, AddressInUse if another program listens there
 */
export async function assertAddressesFree(files: Files, options: AnyServerOptions): Promise<void> {
  const hasTls = (options.tls ?? null) !== null;
  const addresses = addressesOf(options, hasTls);
  if (!(await isFirstStart(files, options.folder))) return;
  for (const address of addresses) await assertFree(address, hasTls);
}

async function isFirstStart(files: Files, folder: string): Promise<boolean> {
  try {
    return (await files.list(folder)).length === 0;
  } catch (error) {
    if (codeOf(error) === "ENOENT") return true;
    // Any other problem is reported when the folder is created.
    return false;
  }
}

function addressesOf(options: AnyServerOptions, hasTls: boolean): readonly Address[] {
  const { id, servers, tls = null, http } = options;
  const own: Address[] = [];
  if (options.openTransport === undefined) {
    own.push(addressOf({ id, servers, tls, listen: options.listen ?? servers[id] ?? "" }));
  }
  const api = http?.[id];
  if (api !== undefined) {
    const address = parseAddress(api);
    assertTlsBeyondLoopback(address, hasTls);
    // Port 0 asks the system for a free port, so two such addresses do not collide.
    const same = own.find((one) => one.port !== 0 && addressText(one) === addressText(address));
    if (same !== undefined) {
      throw new SettingError(
        `http.${id} is ${api}, the address for servers and clients: give the HTTP API another port.`,
      );
    }
    own.push(address);
  }
  return own;
}

async function assertFree(address: Address, hasTls: boolean): Promise<void> {
  const probe = createServer((socket) => socket.destroy());
  await bindTo(probe, address, { hasTls });
  await new Promise<void>((resolve) => probe.close(() => resolve()));
}

/**
 * Checks the paths before a start changes anything. Throws a SettingError if the folder or one of
 * its parents is a file, or if the trace is a folder. The system reports other problems later.
 */
export async function assertPathsUsable(files: Files, options: AnyServerOptions): Promise<void> {
  const { folder, traceFile = null } = options;
  const file = await fileInPath(files, folder);
  if (file !== null) {
    throw new SettingError(
      `the folder ${folder} cannot be used: ${wordsFor(file, folder)} is a file. Correct the path, and check that its disk is mounted.`,
    );
  }
  if (traceFile === null) return;
  if (traceFile.endsWith("/") || traceFile.endsWith(sep) || (await isFolder(traceFile))) {
    throw new SettingError(
      `the trace ${traceFile} cannot be written: it is a folder. Name a file.`,
    );
  }
  // The trace is always on the machine's file system, also if the folder uses other `files`.
  const above = await fileInPath(nodeFiles, dirname(traceFile));
  if (above === null) return;
  throw new SettingError(
    `the trace ${traceFile} cannot be written: ${above} is a file. Name a file in a folder.`,
  );
}

function wordsFor(file: string, folder: string): string {
  return file === folder ? "it" : file;
}

/** The part of a path that is a file instead of a folder; null if there is none. */
async function fileInPath(files: Files, path: string): Promise<string | null> {
  let file: string | null = null;
  for (let at = path; ; at = dirname(at)) {
    const code = await files.list(at).then(() => null, codeOf);
    // Each path below a file gives ENOTDIR too, so the highest such path is the file.
    if (code === "ENOTDIR") file = at;
    else if (code !== "ENOENT") return file;
    if (dirname(at) === at) return file;
  }
}

async function isFolder(path: string): Promise<boolean> {
  return await nodeFiles.list(path).then(
    () => true,
    () => false,
  );
}
