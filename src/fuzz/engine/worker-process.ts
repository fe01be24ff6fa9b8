/** A worker process that makes runs. */
import type { ChildProcess } from "node:child_process";
import { EnvironmentError } from "../../support/environment-error.ts";
import { startChild } from "../../support/processes/children.ts";
import type { Runner } from "./target.ts";

/** A message to a worker. The job comes first. */
export type WorkerMessage<Job, Plan> = { readonly job: Job } | { readonly plan: Plan };

/** An error loses its class on its way, so it has a kind. */
export type Reply<Result> =
  { readonly result: Result } | { readonly error: string; readonly kind: UserErrorKind | "bug" };

/** What the user's program has caused: an error, or a run that has no verdict. */
export type UserErrorKind = "error" | "question";

export interface WorkerOptions {
  /** The arguments of Node that start the worker's program. */
  readonly args: readonly string[];
  /** What that program needs to make a runner of the target. */
  readonly job: unknown;
  /** Whether Lockstep must outlive the worker, which may still write files. */
  readonly writesFiles: boolean;
  makeUserError(message: string, kind: UserErrorKind): Error;
}

export class WorkerProcess<Plan, Result> {
  /** Resolves when the process has ended. Await it only with `writesFiles`. */
  readonly ended: Promise<unknown>;
  readonly #child: ChildProcess;
  /**
   * The promise of the latest run. It stays after it is settled, because settling it again does
   * nothing.
   */
  #waiting: { resolve(result: Result): void; reject(error: Error): void } | null = null;
  /** The first failure. Every later run is rejected with it. */
  #error: Error | null = null;
  readonly #writesFiles: boolean;

  constructor({ args, job, writesFiles, makeUserError }: WorkerOptions) {
    this.#writesFiles = writesFiles;
    this.#child = startChild(process.execPath, args, {
      // The worker's own guard ends its children, and can tell those from their daemons.
      sparesDaemons: true,
      serialization: "advanced",
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    this.#child.on("message", (reply: Reply<Result>) => {
      if ("result" in reply) this.#waiting?.resolve(reply.result);
      else if (reply.kind === "bug") this.#fail(new Error(reply.error));
      else this.#fail(makeUserError(reply.error, reply.kind));
    });
    const failWorker = (how: string) =>
      this.#fail(new EnvironmentError(`A worker process ${how}. Try fewer with --workers.`));
    this.#child.on("error", ({ message }) => failWorker(`failed: ${message}`));
    this.#child.on("exit", (code, signal) =>
      failWorker(`ended with ${signal ?? `exit code ${code}`}`),
    );
    this.ended = new Promise((resolve) => this.#child.once("exit", resolve).once("error", resolve));
    this.#send({ job });
  }

  /** Makes one run. Wait for its result before the next call. */
  readonly run: Runner<Plan, Result> = (plan) =>
    new Promise((resolve, reject) => {
      if (this.#error !== null) return reject(this.#error);
      this.#waiting = { resolve, reject };
      this.#send({ plan });
    });

  close(): void {
    if (this.#child.connected) this.#child.disconnect();
    if (!this.#writesFiles) this.#child.unref();
  }

  #send(message: WorkerMessage<unknown, Plan>): void {
    if (this.#child.connected) this.#child.send(message);
  }

  #fail(error: Error): void {
    this.#error ??= error;
    this.#waiting?.reject(this.#error);
  }
}
