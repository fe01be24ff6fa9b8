import { readFileSync } from "node:fs";
import type { Log } from "../../monitoring/log.ts";
import type { NodeServerOptions } from "../../settings/options.ts";
import { startServer } from "../../start-server.ts";
import { KeyValueMachine } from "../../state-machine.ts";
import { nodeFiles } from "../../storage/node-files.ts";
import { failingDisk } from "../disk/failing-disk.ts";
import { RecordedFiles } from "../disk/recorded-files.ts";
import { ENDS, type FromServer, type ServerConfig, type ToServer } from "./server-process.ts";

/** The options of `startServer` that replace parts of a server. */
export type Seams = Pick<NodeServerOptions, "openStorage" | "openTransport" | "rules">;

/** Shorter than the defaults, so that a lost leader is noticed and replaced quickly. */
const TIMING = { heartbeatMs: 50, electionTimeoutMs: 250 };

/** Small, so that logs are compacted and snapshots sent within seconds. */
const SEGMENT_BYTES = 64 * 1024;
const SNAPSHOT_BYTES = 32 * 1024;

/**
 * Runs the server whose configuration file is the program's argument. It ends at SIGTERM, at a
 * failure, or when its parent ends. With `seams`, a program can plant a bug in the server.
 */
export async function runServer(seams: Seams): Promise<void> {
  process.on("uncaughtExceptionMonitor", logCause);
  const [, , file] = process.argv;
  if (file === undefined) throw new Error("the configuration file is missing");
  const config = JSON.parse(readFileSync(file, "utf8")) as ServerConfig;
  const { notesFolder, links, ...own } = config;
  const disk = failingDisk(nodeFiles);
  process.on("message", (message) => {
    disk.failure = (message as ToServer).disk;
  });
  process.on("disconnect", () => process.exit());
  const server = await startServer({
    // A kill may come before the first start has claimed the folder. No fault empties one.
    founding: true,
    ...own,
    ...seams,
    through: (address) => links[address] ?? address,
    files: new RecordedFiles(disk, notesFolder),
    machine: new KeyValueMachine(),
    timing: TIMING,
    segmentBytes: SEGMENT_BYTES,
    limits: { snapshotBytes: SNAPSHOT_BYTES },
    log: logLine,
  });
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, () => server.stop());
  sendToParent({ ready: true });
  const failure = await server.stopped;
  if (failure !== null) logCause(failure);
  process.exit(failure === null ? 0 : 1);
}

const logLine: Log = (level, message, fields = {}) => {
  // The parent learns who leads only from this line of the server's log.
  if (message === "role") sendToParent({ role: String(fields.role), term: Number(fields.term) });
  const time = new Date().toISOString();
  process.stderr.write(`${JSON.stringify({ time, level, message, ...fields })}\n`);
};

function logCause(error: unknown): void {
  logLine("error", ENDS, { cause: error instanceof Error ? error.message : String(error) });
}

function sendToParent(message: FromServer): void {
  if (process.connected) process.send?.(message);
}
