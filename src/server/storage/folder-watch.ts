import { codeOf } from "./files.ts";

/** How often a running server checks its folder. */
const CHECK_MILLISECONDS = 1000;

/** Repeats a check of the server's folder, so that an idle server notices a loss too. */
export class FolderWatch {
  readonly #timer: NodeJS.Timeout;
  #running: Promise<void> | null = null;
  #runningSince: number | null = null;
  readonly #check: () => Promise<void>;
  readonly #onFailure: (error: Error) => void;

  constructor(check: () => Promise<void>, onFailure: (error: Error) => void) {
    this.#check = check;
    this.#onFailure = onFailure;
    this.#timer = setInterval(() => this.#begin(), CHECK_MILLISECONDS).unref();
  }

  /** Resolves after a check that began after this call. */
  async checkNow(): Promise<void> {
    await this.#running;
    await this.#begin();
  }

  #begin(): Promise<void> {
    this.#runningSince ??= performance.now();
    this.#running ??= this.#check()
      .catch((error: Error) => {
        // Running out of file descriptors does not mean that a file is lost.
        if (codeOf(error) !== "EMFILE" && codeOf(error) !== "ENFILE") this.#onFailure(error);
      })
      .finally(() => {
        this.#running = null;
        this.#runningSince = null;
      });
    return this.#running;
  }

  /** When the current check began; null if there is none. */
  get runningSince(): number | null {
    return this.#runningSince;
  }

  /** Resolves when the last check has finished. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#running;
  }
}
