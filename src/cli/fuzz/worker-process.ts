/** A worker process that makes runs. */
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { AdapterError } from "../../fuzz/adapter/protocol.ts";
import type { Runner } from "../../fuzz/sim/search/search.ts";
import { packageFolder } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { startChild } from "../../support/processes/children.ts";
import { FUZZ_WORKER, SINGLE_FILE } from "../../support/single-file.ts";
import type { Job, Reply, WorkerMessage } from "./worker.ts";

function workerProgram(): string {
  if (SINGLE_FILE !== null) return fileURLToPath(import.meta.url);
  return join(packageFolder(), "dist", "src", "cli", "fuzz", "worker.js");
}

export class WorkerProcess<Result> {
  readonly #child: ChildProcess;
  /**
   * The promise of the latest run. It stays after it is settled, because settling it again does
   * nothing.
   */
  #waiting: { resolve(result: Result): void; reject(error: Error): void } | null = null;
  /** The first failure. Every later run is rejected with it. */
  #error: Error | null = null;
  readonly #hasAdapter: boolean;

  constructor(job: Job) {
    this.#hasAdapter = job.kind === "adapter";
    this.#child = startChild(process.execPath, [workerProgram(), FUZZ_WORKER], {
      // The worker's own guard ends its adapter, and can tell that from the adapter's daemons.
      sparesDaemons: true,
      serialization: "advanced",
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    this.#child.on("message", (reply: Reply<Result>) => {
      if ("result" in reply) this.#waiting?.resolve(reply.result);
      else
        this.#fail(reply.isAdapterError ? new AdapterError(reply.error) : new Error(reply.error));
    });
    const failWorker = (how: string) =>
      this.#fail(new EnvironmentError(`A worker process ${how}. Try fewer with --workers.`));
    this.#child.on("error", ({ message }) => failWorker(`failed: ${message}`));
    this.#child.on("exit", (code, signal) =>
      failWorker(`ended with ${signal ?? `exit code ${code}`}`),
    );
    this.#send({ job });
  }

  /** Makes one run. Wait for its result before the next call. */
  readonly run: Runner<Result> = (plan) =>
    new Promise((resolve, reject) => {
      if (this.#error !== null) return reject(this.#error);
      this.#waiting = { resolve, reject };
      this.#send({ plan });
    });

  close(): void {
    if (this.#child.connected) this.#child.disconnect();
    // With an adapter, wait for the worker, so that the adapter can write its last files before
    // Lockstep ends.
    if (!this.#hasAdapter) this.#child.unref();
  }

  #send(message: WorkerMessage): void {
    if (this.#child.connected) this.#child.send(message);
  }

  #fail(error: Error): void {
    this.#error ??= error;
    this.#waiting?.reject(this.#error);
  }
}
