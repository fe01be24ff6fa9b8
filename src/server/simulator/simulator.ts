import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { locateProgram } from "../../support/programs.ts";
import type { RunRequest, RunResult } from "./run.ts";

/** Killed servers leave their traces open. The end of their thread closes them. */
const RUNS_PER_THREAD = 200;

/** Runs the real code of `src/server` on a simulated disk, network and clock, in a thread of its own. */
export class Simulator {
  #worker: Worker | null = null;
  #runs = 0;
  readonly #program: string;

  /** @param program what the thread runs. A test gives one with a planted defect. */
  constructor(program = locateProgram("src/server/simulator/worker.ts")) {
    this.#program = program;
  }

  /** One run at a time. The same request gives the same result. */
  async run(request: RunRequest): Promise<RunResult> {
    if (++this.#runs % RUNS_PER_THREAD === 0) await this.close();
    this.#worker ??= new Worker(this.#program);
    this.#worker.postMessage(request);
    const [result] = await once(this.#worker, "message");
    return result;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = null;
  }
}
