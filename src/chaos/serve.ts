/** Connects a chaos test to its client's pipes. */

import type { Readable } from "node:stream";
import { onLines } from "../support/lines.ts";
import type { ChaosTest } from "./test.ts";

/** The client's lines, in their order. */
export class ClientLines {
  readonly #queue: string[] = [];
  #isClosed = false;
  #wake = () => {};

  constructor(input: Readable) {
    onLines(input, (line) => this.#add(line)).on("end", () => this.close());
  }

  /** All lines that have come, or the first `most` of them. Empty only at the end. */
  async take(most = Infinity): Promise<readonly string[]> {
    if (this.#queue.length === 0 && !this.#isClosed)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    return this.#queue.splice(0, most);
  }

  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  #add(line: string): void {
    if (this.#isClosed) return;
    this.#queue.push(line);
    this.#wake();
  }
}

/**
 * Answers the client until it closes its side, or until a step has blocked for `stepSeconds`.
 *
 * @throws ClientMistake
 */
export async function serveClient(
  test: ChaosTest,
  lines: ClientLines,
  reply: (line: string) => void,
  stepSeconds: number,
): Promise<void> {
  const watchdog = setInterval(() => test.failIfBlocked(stepSeconds) && lines.close(), 500);
  const flush = () => test.flush();
  // A signal ends the process at once, and the last lines may show why.
  process.on("exit", flush);
  try {
    for (let batch = await lines.take(); batch.length > 0; batch = await lines.take())
      for (const line of batch) {
        const answer = test.take(line);
        if (answer !== undefined) reply(`${typeof answer === "string" ? answer : await answer}\n`);
      }
  } finally {
    clearInterval(watchdog);
    process.off("exit", flush);
    flush();
  }
}
