import { codeOf } from "../../support/system-error.ts";

/** How often a running server checks its folder. */
const CHECK_MILLISECONDS = 1000;

/** Running out of file descriptors does not mean that a file is lost. */
export function lacksDescriptors(error: unknown): boolean {
  return codeOf(error) === "EMFILE" || codeOf(error) === "ENFILE";
}

/** Repeats a check of the server's folder, so that an idle server notices a loss too. */
export class FolderWatch {
  readonly #timer: NodeJS.Timeout;
  #running: Promise<Error | null> | null = null;
  #runningSince: number | null = null;
  readonly #check: () => Promise<void>;
  readonly #onFailure: (error: Error) => void;

  constructor(check: () => Promise<void>, onFailure: (error: Error) => void) {
    this.#check = check;
    this.#onFailure = onFailure;
    this.#timer = setInterval(() => this.#begin(), CHECK_MILLISECONDS).unref();
  }

  /** Resolves after a check that began after this call. Rejects if that lacked descriptors. */
  async checkNow(): Promise<void> {
    await this.#running;
    const shortage = await this.#begin();
    if (shortage !== null) throw shortage;
  }

  /**
   * Begins a check, unless one is running. Resolves to the error if the check lacked descriptors,
   * and otherwise to null. Any other error goes to `onFailure`.
   */
  #begin(): Promise<Error | null> {
    this.#runningSince ??= performance.now();
    this.#running ??= this.#check()
      .then(() => null)
      .catch((error: Error) => {
        if (lacksDescriptors(error)) return error;
        this.#onFailure(error);
        return null;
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
