/**
 * The two pipes of an adapter, used without the event loop. A short call and its answer cost much
 * less this way, and a search waits for an answer after every few moves.
 */
import { once } from "node:events";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import { Worker } from "node:worker_threads";
import { askSystem } from "../../../../support/processes/children.ts";

/** No text in UTF-8 has this byte. */
const WAKE_UP = 0xff;
const WAKE_UP_MILLISECONDS = 25;

/** A full pipe does not accept the byte, but then its reader is not blocked. */
const WAKER = `
  const { constants, openSync, writeSync } = require("node:fs");
  const { parentPort, workerData } = require("node:worker_threads");
  const pipe = openSync(workerData, constants.O_WRONLY | constants.O_NONBLOCK);
  setInterval(() => {
    try { writeSync(pipe, Buffer.of(${WAKE_UP})); } catch {}
  }, ${WAKE_UP_MILLISECONDS});
  parentPort.postMessage("open");
`;

/**
 * A blocked thread handles no signal and no timer. So a second thread writes a byte into the pipe
 * at short intervals, and the reader then lets the event loop run.
 *
 * For example, an adapter hangs, and `read` waits for its answer. Within 25 ms the byte arrives.
 * The timer of `--timeout` and a Ctrl-C then get their turn.
 */
export class BlockingPipe {
  /** The file descriptor for the adapter's standard input. */
  readonly readingEnd: number;
  /** The file descriptor for the adapter's standard output. */
  readonly writingEnd: number;
  /** Writes to the adapter through the event loop. */
  readonly calls: Socket;
  /** Our end of the adapter's input. `calls` owns it, and closes it. */
  readonly #callsEnd: number;
  /**
   * Our two ends of the adapter's output. A read of the first waits for text, and one of the second
   * never does.
   */
  readonly #blockingEnd: number;
  readonly #pollingEnd: number;
  readonly #waker: Worker;
  readonly #buffer = Buffer.allocUnsafe(1 << 16);
  readonly #decoder = new StringDecoder();
  #wasWoken = false;

  /** Null on a system without named pipes, such as Windows. */
  static async open(): Promise<BlockingPipe | null> {
    if (process.platform === "win32") return null;
    let folder: string | undefined;
    let pipe: BlockingPipe | undefined;
    try {
      folder = mkdtempSync(join(tmpdir(), "lockstep-pipe-"));
      const paths = [join(folder, "calls"), join(folder, "answers")] as const;
      if (askSystem("mkfifo", paths).status !== 0) return null;
      pipe = new BlockingPipe(...paths);
      await once(pipe.#waker, "message");
      pipe.#waker.unref();
      return pipe;
    } catch {
      pipe?.close();
      return null;
    } finally {
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
    }
  }

  private constructor(calls: string, answers: string) {
    // In this order, no end waits for another one to be opened.
    const firstReader = openSync(calls, constants.O_RDONLY | constants.O_NONBLOCK);
    this.#callsEnd = openSync(calls, constants.O_WRONLY | constants.O_NONBLOCK);
    this.readingEnd = openSync(calls, constants.O_RDONLY);
    closeSync(firstReader);
    this.calls = new Socket({ fd: this.#callsEnd, readable: false });
    this.#pollingEnd = openSync(answers, constants.O_RDONLY | constants.O_NONBLOCK);
    this.writingEnd = openSync(answers, constants.O_WRONLY);
    this.#blockingEnd = openSync(answers, constants.O_RDONLY);
    this.#waker = new Worker(WAKER, { eval: true, workerData: answers, execArgv: [] });
  }

  /**
   * Never blocks, because the adapter may be waiting for us to read. What does not fit into the pipe
   * is left to the event loop.
   */
  write(text: string): void {
    const { calls } = this;
    let written = 0;
    try {
      if (calls.writable && calls.writableLength === 0) written = writeSync(this.#callsEnd, text);
    } catch {
      // The pipe is full.
    }
    if (written < Buffer.byteLength(text)) calls.write(Buffer.from(text).subarray(written));
  }

  /** Blocks until there is text, or until the event loop is due. The text may be empty. */
  read(): string {
    return this.#readFrom(this.#blockingEnd);
  }

  /** The text that is in the pipe now. */
  readRest(): string {
    let text = "";
    try {
      for (let part = "start"; part !== ""; text += part) part = this.#readFrom(this.#pollingEnd);
    } catch {
      // The pipe is empty.
    }
    return text;
  }

  /** Whether the reader must let the event loop run. It is true once for each interval. */
  takeWakeUp(): boolean {
    const wasWoken = this.#wasWoken;
    this.#wasWoken = false;
    return wasWoken;
  }

  close(): void {
    void this.#waker.terminate();
    this.calls.destroy();
    for (const end of [this.readingEnd, this.writingEnd, this.#blockingEnd, this.#pollingEnd])
      closeSync(end);
  }

  #readFrom(end: number): string {
    const buffer = this.#buffer;
    const bytes = buffer.subarray(0, readSync(end, buffer, 0, buffer.length, null));
    if (!bytes.includes(WAKE_UP)) return this.#decoder.write(bytes);
    this.#wasWoken = true;
    return this.#decoder.write(bytes.filter((byte) => byte !== WAKE_UP));
  }
}
