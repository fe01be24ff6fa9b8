import { closeSync } from "node:fs";
import { isatty } from "node:tty";
import { takeOver } from "../../../cli/signals.ts";

/**
 * Takes SIGHUP for the rest of the process, so that it never ends a server at once. A terminal
 * sends it when it closes, and a service manager for a reload.
 */
export class Hangups {
  #handler: (() => void) | null = null;
  #isWaiting = false;

  constructor() {
    forgetClosedTerminals();
    takeOver("SIGHUP", () => {
      if (this.#handler === null) this.#isWaiting = true;
      else this.#handler();
    });
  }

  /** Calls `handler` at each SIGHUP from now on. The first handler also gets one that came before it. */
  handle(handler: () => void): void {
    this.#handler = handler;
    if (this.#isWaiting) handler();
    this.#isWaiting = false;
  }
}

/** At its exit, Node restores the settings of each terminal. It aborts if one was closed. */
function forgetClosedTerminals(): void {
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  process.once("exit", () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}
