/** An adapter in a process of its own. */

import type { ChildProcessByStdio } from "node:child_process";
import { once } from "node:events";
import type { Readable, Writable } from "node:stream";
import { setImmediate as yieldToEventLoop } from "node:timers/promises";
import { keepWhole } from "../../../../support/keep-whole.ts";
import { escapeSeparators } from "../../../../support/lines.ts";
import { killChild, startChild } from "../../../../support/processes/children.ts";
import { excerpt } from "../../../../support/text.ts";
import { readAnswer } from "./answer.ts";
import type { BlockingPipe } from "./blocking-pipe.ts";
import { type Adapter, AdapterError, LateAnswer } from "./protocol.ts";

const MAX_LINE_LENGTH = 16 * 1024 * 1024;
const MAX_OUTPUT_LENGTH = 8000;
const MAX_OUTPUT_LINES = 50;
const TRIAL_CALLS = 3;
/**
 * After so much text on standard error, we poll for the answer. While we block, nobody reads that
 * pipe, and the adapter would wait once it is full.
 */
const LOUD_LENGTH = 4096;
const TRIAL_SECONDS = 2;
/** How long an adapter may take to clean up, once its input has ended. */
const CLEAN_UP_SECONDS = 2;
/** How long to wait for the pipes of an adapter that has ended. */
const LAST_OUTPUT_MILLISECONDS = 250;

/** How to start an adapter, and how long to wait for it. */
export interface ChildOptions {
  /** For the system's shell. */
  readonly command: string;
  readonly cwd?: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The account that runs it, if it is not ours. */
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
  /** Whether a daemon that the command starts may outlive it. */
  readonly sparesDaemons?: boolean;
  /** How long an answer may take. */
  readonly seconds: number;
  /** The same for the first answer, which may wait for a compiler. By default six times as long. */
  readonly startSeconds?: number;
  /** The advice to print if it ends before its first answer. By default: check the command. */
  readonly startAdvice?: string | undefined;
  /** The same if its first answer does not come. By default: how to read and write lines. */
  readonly slowStartAdvice?: string | undefined;
}

type Answers = (string | AdapterError)[];

/** Its standard input and output are null if it has a blocking pipe. */
type Child = ChildProcessByStdio<Writable | null, Readable | null, Readable>;

/**
 * Calls that were written together. For example, three deliveries are three lines in one write, and
 * the adapter answers with three lines. So the simulator waits once, and not three times.
 */
interface Batch {
  readonly size: number;
  readonly answers: Answers;
  resolve(answers: Answers): void;
}

/** Starts the command at the first call, and again after it has ended. `end` and `close` end its descendants too. */
export class ChildAdapter implements Adapter {
  readonly #options: ChildOptions;
  #child: Child | null = null;
  #pipe: BlockingPipe | null;
  #timer: NodeJS.Timeout | undefined;
  #waiting: Batch | null = null;
  #acceptsBatches = false;
  /** How long an answer may take now. */
  #seconds: number;
  /** An error between two calls. The next call gets it. */
  #pendingError: AdapterError | null = null;
  #hasAnswered = false;
  #partialLine = "";
  #output = "";
  /** How many characters it has printed since the blocking pipe last woke us. */
  #printed = 0;

  /**
   * @param pipe for the first process. It is faster, but this thread can do little
   * else during a call. `end` and `close` close it.
   */
  constructor(options: ChildOptions, pipe: BlockingPipe | null = null) {
    this.#options = options;
    this.#pipe = pipe;
    this.#seconds = options.seconds;
  }

  hurry(seconds: number | null): void {
    this.#seconds = Math.min(seconds ?? Number.POSITIVE_INFINITY, this.#options.seconds);
    // A process that is still starting keeps the limit of a start.
    if (this.#child !== null && this.#hasAnswered) this.#setTimeout(this.#seconds);
  }

  async call(call: string): Promise<string> {
    const [answer = ""] = await this.#send([call]);
    if (answer instanceof AdapterError) throw answer;
    return answer;
  }

  /** Without a successful `tryBatches` it sends only the first call. The caller then asks again. */
  readonly callAll = (calls: readonly string[]): Promise<Answers> =>
    this.#send(this.#acceptsBatches ? calls : calls.slice(0, 1));

  /**
   * Tests whether the adapter accepts several lines in one write. Some adapters treat each read of
   * their input as one call. They fail this test, and are restarted.
   *
   * @param call a repeatable call that the adapter has answered before
   */
  async tryBatches(call: string): Promise<boolean> {
    const { seconds } = this.#options;
    const calls = new Array<string>(TRIAL_CALLS).fill(call);
    this.#setTimeout(Math.min(seconds, TRIAL_SECONDS));
    const answers = await this.#send(calls);
    this.#acceptsBatches = answers.every(isSuccess);
    if (this.#acceptsBatches) this.#setTimeout(seconds);
    else await this.end();
    await this.takeOutput();
    return this.#acceptsBatches;
  }

  #send(calls: readonly string[]): Promise<Answers> {
    return new Promise((resolve) => {
      const pendingError = this.#pendingError;
      this.#pendingError = null;
      if (pendingError !== null) return resolve([pendingError]);
      this.#child ??= this.#start();
      this.#waiting = { size: calls.length, answers: [], resolve };
      this.#timer?.refresh();
      (this.#pipe ?? this.#child.stdin)?.write(`${escapeSeparators(calls.join("\n"))}\n`);
      if (this.#pipe !== null) void this.#readBlocking(this.#pipe, this.#waiting);
    });
  }

  /**
   * Reads the answers of a batch from the blocking pipe. Between reads it lets the event loop run
   * if that is due.
   */
  async #readBlocking(pipe: BlockingPipe, batch: Batch): Promise<void> {
    while (this.#waiting === batch) {
      const isDue = pipe.takeWakeUp();
      if (isDue) this.#printed = 0;
      // Only the event loop reads standard error. If that pipe is full, the adapter waits.
      if (isDue || this.#printed > 0) await yieldToEventLoop();
      if (this.#waiting !== batch) return;
      this.#read(this.#printed < LOUD_LENGTH ? pipe.read() : pipe.readRest());
    }
  }

  async takeOutput(): Promise<string> {
    // Standard error is another pipe. The event loop reads it within one full iteration.
    await yieldToEventLoop();
    await yieldToEventLoop();
    const lines = excerpt(this.#output, MAX_OUTPUT_LENGTH).trimEnd().split("\n");
    this.#output = "";
    return lines.slice(-MAX_OUTPUT_LINES).join("\n");
  }

  /** Closes the adapter's input, so that it can clean up. Kills it if it does not end soon. */
  async end(): Promise<void> {
    const child = this.#child;
    if (child !== null && child.exitCode === null && child.signalCode === null) {
      clearTimeout(this.#timer);
      // From now on, its output and its exit are not errors.
      child.stdout?.removeAllListeners("data").resume();
      child.removeAllListeners("close");
      // A named pipe cannot be shut down, only closed.
      this.#pipe?.calls.destroy();
      child.stdin?.end();
      const signal = AbortSignal.timeout(1000 * CLEAN_UP_SECONDS);
      await once(child, "exit", { signal }).catch(() => {});
    }
    this.close();
  }

  /** Kills the adapter at once. The next process is not blamed for what this one did last. */
  readonly close = (): void => {
    const child = this.#child;
    this.#child = null;
    this.#pendingError = null;
    clearTimeout(this.#timer);
    if (child !== null) void killChild(child);
    this.#pipe?.close();
    this.#pipe = null;
    if (child === null) return;
    child.stdin?.destroy();
    child.stdout?.destroy();
    // Its last output may still be in the pipe. A descendant that has escaped could keep the pipe open.
    setImmediate(() => setImmediate(() => child.stderr.destroy()));
  };

  /** Starts the adapter's process. From now on, its exit is an error. */
  #start(): Child {
    const { command, cwd, env, seconds, startSeconds = 6 * seconds } = this.#options;
    const { startAdvice = `Check the command: ${keepWhole(command)}` } = this.#options;
    const child = startChild(command, [], {
      shell: true,
      detached: true,
      sparesDaemons: this.#options.sparesDaemons,
      cwd,
      env: { ...env },
      ...this.#options.user,
      stdio: [this.#pipe?.readingEnd ?? "pipe", this.#pipe?.writingEnd ?? "pipe", "pipe"],
    }) as Child;
    this.#hasAnswered = false;
    this.#partialLine = "";
    this.#setTimeout(startSeconds);
    child.stdout?.setEncoding("utf8").on("data", (text: string) => this.#read(text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#output = (this.#output + text).slice(-MAX_OUTPUT_LENGTH);
      this.#printed += text.length;
    });
    // A broken pipe is reported as the exit that caused it.
    child.stdin?.on("error", () => {});
    child.on("error", ({ message }) => this.#fail(`The adapter cannot be started: ${message}.`));
    const reportEnd = (code: number | null, signal: NodeJS.Signals | null) => {
      if (child === this.#child && this.#pipe !== null) this.#read(this.#pipe.readRest());
      if (child !== this.#child) return;
      const how = signal === null ? `with exit code ${code}` : `by ${signal}`;
      if (this.#hasAnswered) this.#fail(`the adapter ended ${how}`, "NeverExits");
      else this.#fail(`The adapter ended ${how} before its first answer. ${startAdvice}`);
    };
    child.on("close", reportEnd);
    // A descendant that has escaped could hold the pipes open.
    child.on("exit", (code, signal) => {
      if (child !== this.#child) return;
      setTimeout(() => setImmediate(reportEnd, code, signal), LAST_OUTPUT_MILLISECONDS).unref();
    });
    return child;
  }

  /**
   * Sets the time limit for an answer. The one timer is refreshed at each write and each part of a
   * batch.
   */
  #setTimeout(seconds: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(async () => {
      const waiting = this.#waiting;
      const answered = waiting?.answers.length;
      // If this process was busy or suspended, the answer may be in the pipe already.
      await yieldToEventLoop();
      if (waiting === null || waiting !== this.#waiting || waiting.answers.length !== answered)
        return;
      this.#failByTimeout(seconds);
    }, 1000 * seconds);
  }

  #failByTimeout(seconds: number): void {
    const late = `gave no answer within ${seconds} s`;
    const fail = (message: string, property: AdapterError["property"] = null) =>
      this.#reject(new LateAnswer(message, property));
    if (this.#partialLine !== "") {
      fail(
        `The adapter ${late}. End this line with a newline, and flush it: ${excerpt(this.#partialLine)}`,
      );
    } else if (this.#hasAnswered) {
      fail(
        `the adapter ${late}. Look for an endless loop or a deadlock, or raise --timeout`,
        "NeverHangs",
      );
    } else {
      const advice =
        this.#options.slowStartAdvice ??
        "Read one line at a time, and flush standard output after each answer.";
      fail(`The adapter ${late}. ${advice} If it starts slowly, raise --timeout.`);
    }
  }

  /**
   * Takes text from the adapter's output. Each whole line answers the next call of the waiting
   * batch.
   */
  #read(text: string): void {
    const lines = this.#completeLines(text);
    const waiting = this.#waiting;
    const missing = waiting === null ? 0 : waiting.size - waiting.answers.length;
    if (this.#partialLine.length > MAX_LINE_LENGTH) {
      this.#fail(
        `The adapter wrote more than 16 MiB without a newline: ${excerpt(this.#partialLine)}`,
      );
    } else if (lines.length > missing) {
      // A stray line may come before the answer. So the first line that is not an answer is shown.
      const extraLine = lines.find((each) => !isAnswer(each)) ?? lines.at(-1) ?? "";
      this.#fail(
        `The adapter wrote more than one line for a call: ${excerpt(extraLine)}\nPrint all other text to standard error.`,
      );
    } else if (waiting !== null && lines.length > 0) {
      // The first answer had the longer limit of a start.
      if (!this.#hasAnswered) this.#setTimeout(this.#seconds);
      this.#hasAnswered = true;
      waiting.answers.push(...lines);
      // The limit is for each answer, and not for the whole batch.
      if (lines.length < missing) this.#timer?.refresh();
      else {
        this.#waiting = null;
        waiting.resolve(waiting.answers);
      }
    }
  }

  /** The lines that end in this text, without the blank ones. */
  #completeLines(text: string): string[] {
    const lines: string[] = [];
    let start = 0;
    for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", start)) {
      const line = (this.#partialLine + text.slice(start, end)).trim();
      if (line !== "") lines.push(line);
      this.#partialLine = "";
      start = end + 1;
    }
    this.#partialLine += text.slice(start);
    return lines;
  }

  /**
   * Kills the adapter. The waiting batch gets the error after its answers, or else the next call
   * does.
   */
  #fail(message: string, property: AdapterError["property"] = null): void {
    this.#reject(new AdapterError(message, property));
  }

  #reject(error: AdapterError): void {
    this.close();
    // `close` clears `#pendingError`, so it must come first.
    if (this.#waiting === null) this.#pendingError = error;
    else this.#waiting.resolve([...this.#waiting.answers, error]);
    this.#waiting = null;
  }
}

function isAnswer(line: string): boolean {
  try {
    readAnswer(line);
    return true;
  } catch {
    return false;
  }
}

function isSuccess(answer: string | AdapterError): boolean {
  return typeof answer === "string" && !/"error"\s*:\s*"[^"]/i.test(answer);
}
