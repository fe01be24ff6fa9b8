import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { closeSync, fstatSync, openSync, readFileSync } from "node:fs";
import { killChild, startChild } from "../../../support/processes/children.ts";
import type { DiskFailure } from "../disk/failing-disk.ts";

/** The messages from a server of a local cluster to its parent process. */
export type FromServer =
  { readonly ready: true } | { readonly role: string; readonly term: number };

/** The message from the parent to a server. */
export interface ToServer {
  readonly disk: DiskFailure;
}

/** A server's configuration file, as JSON. */
export interface ServerConfig {
  readonly id: string;
  readonly clusterId: string;
  /** The `HOST:PORT` of each first server; empty for a server that joins. */
  readonly servers: Readonly<Record<string, string>>;
  readonly joins: boolean;
  /** For the address of each other server, the proxy that this server dials instead. */
  readonly links: Readonly<Record<string, string>>;
  /** All servers that may ever be members; absent if the members do not change. */
  readonly traceMembers?: { readonly first: readonly string[]; readonly later: readonly string[] };
  readonly listen: string;
  readonly folder: string;
  readonly traceFile: string;
  /** The folder of its notes about unflushed data. */
  readonly notesFolder: string;
}

export interface ServerProcessOptions {
  readonly id: string;
  /** The program, and the file with its configuration. */
  readonly program: string;
  readonly configFile: string;
  /** Its output is appended to this file. */
  readonly logFile: string;
  /** Called when it ends unexpectedly. */
  onCrash(reason: string): void;
}

/** One server of a cluster: a process that is killed, stopped and started again. */
export class ServerProcess {
  readonly id: string;
  /** The term in which it leads, according to its last message; otherwise null. */
  leadsTerm: number | null = null;
  readonly #options: ServerProcessOptions;
  /** Whether it has logged that it runs. */
  isReady = false;
  isPaused = false;
  #child: ChildProcess | null = null;
  /** The offset of this process's first line in the log, after those of earlier processes. */
  #logBegin = 0;
  /** Whether we have caused the process to end. */
  #isExpectedToEnd = false;

  constructor(options: ServerProcessOptions) {
    this.id = options.id;
    this.#options = options;
  }

  /** Whether the process exists, even if it is paused. */
  get isUp(): boolean {
    return this.#child !== null;
  }

  start(): void {
    if (this.#child !== null) return;
    const { program, configFile, logFile } = this.#options;
    const log = openSync(logFile, "a");
    this.#logBegin = fstatSync(log).size;
    const child = startChild(process.execPath, [program, configFile], {
      stdio: ["ignore", log, log, "ipc"],
      // A separate process group, so that Ctrl-C does not reach it.
      detached: true,
    });
    closeSync(log);
    this.#child = child;
    this.#isExpectedToEnd = false;
    child.on("message", (message) => this.#handleMessage(message as FromServer));
    child.on("error", (error) => this.#ended(child, error.message));
    child.on("exit", (code, signal) => this.#ended(child, signal ?? `exit code ${code}`));
  }

  /** kill -9. Resolves when the process is gone. */
  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** Sends SIGTERM, and kills the process if it has not stopped within `timeoutMs`. */
  async stop(timeoutMs: number): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    this.resume();
    const timer = setTimeout(() => killChild(child), timeoutMs);
    await this.#end("SIGTERM");
    clearTimeout(timer);
  }

  pause(): void {
    if (this.#child === null) return;
    this.isPaused = true;
    this.#child.kill("SIGSTOP");
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.#child?.kill("SIGCONT");
  }

  /** Its disk fails from now on; it may end because of that. */
  failDisk(failure: DiskFailure): void {
    this.#isExpectedToEnd = true;
    const message: ToServer = { disk: failure };
    this.#child?.send(message, () => {});
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    this.#isExpectedToEnd = true;
    child.kill(signal);
    if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
  }

  #handleMessage(message: FromServer): void {
    if ("ready" in message) this.isReady = true;
    else this.leadsTerm = message.role === "Leader" ? message.term : null;
  }

  #ended(child: ChildProcess, reason: string): void {
    if (this.#child !== child) return;
    this.#child = null;
    this.isReady = false;
    this.isPaused = false;
    this.leadsTerm = null;
    if (this.#isExpectedToEnd) return;
    const cause = causeIn(readFileSync(this.#options.logFile).toString("utf8", this.#logBegin));
    this.#options.onCrash(`${this.id} ended by itself (${reason}): ${cause}`);
  }
}

/** The message of the line in which a server logs why it ends. */
export const ENDS = "the process ends";

/** The number of lines that are quoted from a log that names no cause. */
const LAST_LINES = 5;

/** The lines that Node prints around the message of an uncaught error. */
const AROUND_THE_MESSAGE = /^\s*(at .*|\^+|Node\.js v\d.*|)$/;

/** Why a server ended: the cause that it logged, or else the end of its log without the stack. */
export function causeIn(log: string): string {
  const lines = log.split("\n").filter((line) => !AROUND_THE_MESSAGE.test(line));
  const causeLine = lines.find((line) => line.includes(`"message":"${ENDS}"`));
  return causeLine === undefined
    ? lines.slice(-LAST_LINES).join("\n")
    : JSON.parse(causeLine).cause;
}
