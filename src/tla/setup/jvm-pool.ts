/** A pool of warm JVMs. Starting a JVM takes longer than a small job. */
import type { ChildProcess } from "node:child_process";
import { delimiter } from "node:path";
import { killChild, startChild } from "../../support/processes/children.ts";
import { makeScratchFolder } from "../../support/scratch.ts";
import { makeJavaEnvironment } from "./java.ts";
import { prepareJvmFolder } from "./tlc-build.ts";

export interface JvmOptions {
  readonly java: string;
  /** Java's flags. */
  readonly flags: readonly string[];
  /** TLC's jar, and folders with further classes. */
  readonly classPath: readonly string[];
  /**
   * The path of a Java source file. The program prints READY, and then takes each line of standard
   * input as a job. It ends the output of a job with the line "@!@!@ENDRUN code @!@!@".
   */
  readonly program: string;
  /** A job that takes longer is killed with its JVM. By default there is no limit. */
  readonly timeoutMilliseconds?: number | undefined;
}

/** Gets what the program prints, as it comes. */
export interface Listener {
  onText(text: string): unknown;
  onError(text: string): unknown;
}

const READY = /@!@!@READY @!@!@/;
const END = /\n@!@!@ENDRUN (-?\d+) @!@!@/;

/** A marker may be split between two chunks of output. It is shorter than this. */
const KEPT_CHARACTERS = 100;

/**
 * Starts a JVM when a job arrives and all others are busy, and keeps it for later jobs. The JVMs
 * end with `close`, or with this process. Idle ones do not keep this process alive.
 */
export class JvmPool {
  readonly #options: JvmOptions;
  readonly #idle: WarmJvm[] = [];
  readonly #all = new Set<WarmJvm>();
  /** A JVM has ended before it was ready, so no other is started. */
  #isUnavailable = false;

  constructor(options: JvmOptions) {
    this.#options = options;
  }

  /**
   * Runs one job.
   *
   * @param line makes the job's input line, given a folder for temporary files
   * @returns `{ code }`, where the code is null if the JVM was killed. Returns null if the program
   * cannot start with this Java or this jar: a JRE has no compiler.
   */
  async run(
    line: (folder: string) => string,
    listener: Listener,
  ): Promise<{ readonly code: number | null } | null> {
    const jvm = this.#idle.pop() ?? (await this.#start());
    if (jvm === null) return null;
    const code = await jvm.run(line(jvm.folder), listener);
    if (jvm.hasExited) this.#all.delete(jvm);
    else this.#idle.push(jvm);
    return { code };
  }

  async close(): Promise<void> {
    await Promise.all([...this.#all].map((jvm) => jvm.end()));
    this.#all.clear();
    this.#idle.length = 0;
  }

  async #start(): Promise<WarmJvm | null> {
    if (this.#isUnavailable) return null;
    const jvm = new WarmJvm(this.#options);
    this.#all.add(jvm);
    if (await jvm.isReady) return jvm;
    this.#isUnavailable = true;
    this.#all.delete(jvm);
    return null;
  }
}

/** It is killed when this process exits. */
class WarmJvm {
  /** False if the JVM ended before it was ready, for example because a JRE cannot compile. */
  readonly isReady: Promise<boolean>;
  readonly #scratch = makeScratchFolder("lockstep-jvm-");
  readonly #child: ChildProcess;
  readonly #closed: Promise<null>;
  readonly #timeoutMilliseconds: number | undefined;
  #listener: Listener | undefined;

  constructor({ java, flags, classPath, program, timeoutMilliseconds }: JvmOptions) {
    const { folder } = this.#scratch;
    const classes = ["-cp", classPath.join(delimiter)];
    const args = [...flags, ...prepareJvmFolder(folder), ...classes, program];
    const child = startChild(java, args, {
      cwd: folder,
      stdio: "pipe",
      env: makeJavaEnvironment(),
    });
    this.#child = child;
    this.#timeoutMilliseconds = timeoutMilliseconds;
    this.#closed = new Promise((resolve) => child.once("close", () => resolve(null)));
    // A process that cannot start also emits "close", which is handled above.
    child.on("error", () => undefined);
    child.stdin.on("error", () => undefined);
    child.stdout.setEncoding("utf8").on("data", (text: string) => this.#listener?.onText(text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => this.#listener?.onError(text));
    this.isReady = this.#becomesReady();
  }

  get hasExited(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Its folder for temporary files, which is removed when it ends. */
  get folder(): string {
    return this.#scratch.folder;
  }

  /** The code of the job. If the JVM ends first, it is the JVM's exit code, or null after a kill. */
  async run(line: string, listener: Listener): Promise<number | null> {
    const timeout = this.#timeoutMilliseconds;
    const timer =
      timeout === undefined ? undefined : setTimeout(() => killChild(this.#child), timeout);
    this.#keepProcessAlive({ isAlive: true });
    this.#child.stdin?.write(`${line}\n`);
    const end = await this.#until(END, listener);
    clearTimeout(timer);
    this.#keepProcessAlive({ isAlive: false });
    return end === null ? this.#child.exitCode : Number(end[1]);
  }

  /** Waits until the program prints a marker. Null if it exits first. */
  #until(marker: RegExp, listener?: Listener): Promise<RegExpExecArray | null> {
    const printed = new Promise<RegExpExecArray>((resolve) => {
      let recent = "";
      this.#listener = {
        onError: (text) => listener?.onError(text),
        onText: (text) => {
          recent = recent.slice(-KEPT_CHARACTERS) + text;
          listener?.onText(text);
          const found = marker.exec(recent);
          if (found !== null) resolve(found);
        },
      };
    });
    return Promise.race([printed, this.#closed]);
  }

  /** Sets whether this JVM keeps Node's event loop alive. */
  #keepProcessAlive({ isAlive }: { isAlive: boolean }): void {
    const { stdin, stdout, stderr } = this.#child;
    for (const each of [this.#child, stdin, stdout, stderr]) {
      // The streams of a child are sockets, which Node's types do not say.
      const handle = each as { ref?(): void; unref?(): void } | null;
      if (isAlive) handle?.ref?.();
      else handle?.unref?.();
    }
  }

  async end(): Promise<void> {
    // Node must not exit while it waits for the JVM to end.
    this.#keepProcessAlive({ isAlive: true });
    await killChild(this.#child);
    await this.#scratch.remove();
  }

  async #becomesReady(): Promise<boolean> {
    const isReady = (await this.#until(READY)) !== null;
    if (isReady) this.#keepProcessAlive({ isAlive: false });
    else await this.#scratch.remove();
    return isReady;
  }
}
