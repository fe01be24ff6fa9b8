/** The progress of `lockstep start`: a line when a stage ends, and one after a long silence. */

const SILENT_MILLISECONDS = 20_000;

export class StageProgress {
  readonly #say: (line: string) => void;
  readonly #running = new Set<string>();
  readonly #timer: NodeJS.Timeout;
  #stages = 0;

  constructor(say: (line: string) => void) {
    this.#say = say;
    const remind = () => say(`waiting for ${[...this.#running].join(", ")}`);
    this.#timer = setInterval(remind, SILENT_MILLISECONDS).unref();
  }

  /** Waits for a stage. The table at the end has its result. */
  async follow<Result>(name: string, work: Promise<Result>): Promise<Result> {
    this.#stages++;
    this.#running.add(name);
    const result = await work;

    this.#running.delete(name);
    this.#say(`${this.#stages - this.#running.size} of ${this.#stages} ended: ${name}`);
    this.#timer.refresh();
    return result;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
