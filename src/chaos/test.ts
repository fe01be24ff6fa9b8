/** One chaos test: it answers its client's lines, and has each wave of runs checked. */
import { join } from "node:path";
import { counted } from "../support/counted.ts";
import { Checks } from "./checks.ts";
import { answerQuestion, findServer, NOTICES, orFail, QUESTIONS, readError } from "./lines.ts";
import { STARVED } from "./plan/stalls.ts";
import { Processes } from "./processes.ts";
import { ADVICE_ON_REAL_WORK, describeStep, MISTAKE, Run } from "./run.ts";
import { findFirstSeed, type Seeds } from "./seeds.ts";
import { ClientMistake, type Settings } from "./settings.ts";
import { Totals } from "./totals.ts";

export interface TestOptions {
  readonly settings: Settings;
  readonly seeds: Seeds;
  /** The entries of the user's mapping. */
  readonly mapping: readonly string[];
  /** For the traces. Null if the test takes only the faults of the network. */
  readonly folder: string | null;
  /** Whether green traces stay too. */
  readonly keepsTraces?: boolean;
}

/** Why a test is red, besides its traces. */
export interface Problem {
  readonly text: string;
  /** The seeds that may repeat it. */
  readonly seeds: readonly number[];
}

const NOT_ALL_STEPS =
  "has not taken all steps. If a step can get a failed write, catch that error, and give it to run.report.";

export class ChaosTest {
  readonly totals = new Totals();
  problem: Problem | undefined;
  readonly checks: Checks;
  /** Whether the client has been told that no run follows. */
  isOver = false;
  readonly #options: TestOptions;
  readonly #processes = new Processes();
  readonly #began = process.uptime();
  #runs: readonly Run[] = [];
  /** When each run has got its step. The key null is for the test's last line of any kind. */
  readonly #activeAt = new Map<Run | null, number>([[null, this.#began]]);

  constructor(options: TestOptions) {
    this.#options = options;
    this.checks = new Checks(options.settings.clock, options.keepsTraces === true);
  }

  /** Takes one line of the client. It gives the reply, if that line is a question. @throws ClientMistake */
  take(line: string): string | Promise<string> | undefined {
    const [word = "", id, ...fields] = line.split("\t");
    if (word === "runs") return this.#beginWave();

    const run = this.#runs.find((it) => it.id === Number(id));
    if (run === undefined && word === "error") return void this.#failWave(readError(fields));
    if (run === undefined) throw new ClientMistake(`This line names no open run: ${line}`);
    if (word === "next") this.#noteActivity(run);
    if (word === "begin") return `${run.servers.length}\t${run.seed}\t`;
    if (word === "address") return this.#invite(run, fields[0]);
    const question = Object.hasOwn(QUESTIONS, word) ? QUESTIONS[word] : undefined;
    if (question !== undefined) return answerQuestion(run, question, fields);
    if (!Object.hasOwn(NOTICES, word)) throw new ClientMistake(`This line is unknown: ${line}`);
    return void orFail(run, () => NOTICES[word]?.(run, fields));
  }

  /** Makes the test red if a step has lasted for so many seconds. @returns whether one has */
  failIfBlocked(seconds: number): boolean {
    const isOld = (key: Run | null) =>
      process.uptime() - (this.#activeAt.get(key) ?? Infinity) > seconds;
    const inStep = this.#runs.find((run) => run.step !== undefined && isOld(run));
    const run = inStep ?? (isOld(null) ? this.#runs[0] : undefined);
    if (run === undefined) return false;

    const advice = "If that is no deadlock, set LOCKSTEP_STEP_SECONDS to a higher limit.";
    this.#interrupt(run, `was blocked ${locate(run)} for ${counted(seconds, "second")}. ${advice}`);
    return true;
  }

  /** Writes what the open runs have logged so far. */
  flush(): void {
    for (const { recording } of this.#runs) recording?.flush();
  }

  /** Checks the open runs, and frees all that the test holds. */
  async end(): Promise<void> {
    const run = this.#runs.find(({ hasTakenAll }) => !hasTakenAll);
    if (run !== undefined) this.#noteDeath(run);
    this.#processes.close();
    this.#endWave();
    await this.checks.finish();
  }

  async #beginWave(): Promise<string> {
    const { settings, seeds, mapping, folder } = this.#options;
    for (const run of this.#runs) if (!run.hasTakenAll) run.fail(NOT_ALL_STEPS);
    this.#endWave();
    await this.checks.catchUp();

    const isRed =
      this.problem !== undefined || this.checks.redSeed !== undefined || this.totals.isHopeless;
    const next = isRed ? [] : seeds.take(settings.together, process.uptime() - this.#began);
    this.#runs = next.map((id) => {
      const seed = findFirstSeed(id);
      const name = `seed-${seed}${id === seed ? "" : "-again"}`;
      return new Run({ id, seed, settings, mapping, stem: folder && join(folder, name) });
    });
    this.isOver = next.length === 0;
    this.#activeAt.clear();
    this.#noteActivity(null);
    return this.#runs.flatMap(({ id, servers }) => [id, servers.length]).join("\t");
  }

  #endWave(): void {
    this.#processes.dismiss();
    this.#noteProblems();
    this.flush();
    const runs = this.#runs;
    this.#runs = [];
    for (const run of runs) {
      this.totals.add(run);
      if (run.plan.setback === STARVED) this.#options.seeds.repeat(run.id);
    }
    this.checks.add(runs, { hasProblem: this.problem !== undefined });
  }

  /** The test's process has ended. Any of its runs may be the cause. */
  #noteDeath(run: Run): void {
    this.#noteProblems();
    const text = `The test has ended while the run with seed ${run.seed} was ${locate(run)}.`;
    this.problem ??= { text, seeds: this.#runs.map(({ seed }) => seed) };
  }

  #interrupt({ seed }: Run, text: string): void {
    // An earlier error may be the cause.
    this.#noteProblems();
    this.problem ??= { text: `The run with seed ${seed} ${text}`, seeds: [seed] };
  }

  #noteProblems(): void {
    const run = this.#runs.find(({ problem }) => problem !== undefined);
    if (run === undefined) return;
    this.problem ??= { text: `The run with seed ${run.seed} ${run.problem}`, seeds: [run.seed] };
  }

  /** An uncaught error belongs to the whole process, and so to any of its runs. */
  #failWave(error: string): void {
    const seeds = this.#runs.map(({ seed }) => seed);
    const who = seeds.length === 1 ? "The run with seed" : "One of the runs with the seeds";
    const subject = seeds.length === 0 ? "The test" : `${who} ${seeds.join(", ")}`;
    this.#noteProblems();
    this.problem ??= { text: `${subject} had an error:\n${error}`, seeds };
    for (const run of this.#runs) run.fail(`had an error:\n${error}`);
  }

  async #invite(run: Run, number: string | undefined): Promise<string> {
    if (this.#options.settings.clock !== "real")
      run.fail(`${MISTAKE} It asks for the address of another process. ${ADVICE_ON_REAL_WORK}`);
    const address = await this.#processes.invite(run, findServer(run, number));
    return `${address}\t${run.plan.writeState()}`;
  }

  #noteActivity(run: Run | null): void {
    const now = process.uptime();
    this.#activeAt.set(null, now).set(run, now);
  }
}

function locate({ step, hasTakenAll }: Run): string {
  if (step !== undefined) return `in the step "${describeStep(step)}"`;
  return hasTakenAll ? "after its last step" : "before its first step";
}
