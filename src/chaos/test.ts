/** One chaos test: it answers its client's lines, and has each wave of runs checked. */
import { join } from "node:path";
import { counted } from "../support/counted.ts";
import type { Checker, RedTrace } from "./checker.ts";
import { Checks } from "./checks.ts";
import { answerQuestion, findServer, NOTICES, orFail, QUESTIONS, readError } from "./lines.ts";
import { describeError } from "./obligations/errors.ts";
import type { NamedLack } from "./obligations/standing.ts";
import { Processes } from "./processes.ts";
import { createHeader, Recording } from "./recording.ts";
import { Run, type Script } from "./run.ts";
import type { Schedule } from "./schedule.ts";
import { ClientMistake, type Settings } from "./settings.ts";
import { isWorthSearch, Search, type ShortRun } from "./shorter/search.ts";

export interface TestOptions {
  readonly settings: Settings;
  readonly schedule: Schedule;
  /** Left out if the test takes only the faults of the network. */
  readonly traces?: {
    readonly folder: string;
    /** The entries of the user's mapping. */
    readonly mapping: readonly string[];
    readonly checker: Checker;
    /** Whether green traces stay too. */
    readonly keepsAll: boolean;
    /** How long the test may look for a shorter run. */
    readonly shrinkSeconds: number;
  };
}

/** What the report needs of a test that has ended. */
export interface Ending {
  /** Each red trace, with its run. The trace of the whole test has none. */
  readonly red: readonly (RedTrace & { readonly run: Run | undefined })[];
  /** What has gone wrong outside a run, or in a run that has no trace. */
  readonly mishaps: readonly NamedLack[];
  readonly short: ShortRun | undefined;
}

const STARVING =
  "chaos: a run has starved, and is played again. Choose a longer election timeout, or play fewer runs together.";

export class ChaosTest {
  readonly #options: TestOptions;
  readonly #checks: Checks;
  readonly #processes = new Processes();
  #runs: readonly Run[] = [];
  #search: Search | undefined;
  /** What the client prints before the next run. */
  #news = "";
  #hasStarved = false;
  /** The lacks of the whole test that the check has got. */
  #ownLacks = 0;
  /** When each run has got its step. The key null is for the test's last line of any kind. */
  readonly #activeAt = new Map<Run | null, number>([[null, process.uptime()]]);

  constructor(options: TestOptions) {
    const { traces, settings } = options;
    this.#options = options;
    this.#checks = new Checks(traces?.checker, settings.clock, traces?.keepsAll === true);
  }

  /** Takes one line of the client. It gives the reply, if that line is a question. @throws ClientMistake */
  take(line: string): string | Promise<string> | undefined {
    const [word = "", id, ...fields] = line.split("\t");
    if (word === "runs") return this.#beginWave();

    const run = this.#runs.find((it) => it.id === Number(id));
    if (run === undefined && word === "error") return void this.#failWave(readError(fields));
    if (run === undefined) throw new ClientMistake(`This line names no open run: ${line}`);
    if (word === "next") this.#noteActivity(run);
    if (word === "begin") return this.#beginRun(run);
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
    const text = `The run was blocked ${run?.place} for ${counted(seconds, "second")}`;
    run?.fail({ name: "StepEnds", text });
    return run !== undefined;
  }

  /** Writes what the open runs have logged so far. */
  flush(): void {
    for (const { recording } of this.#runs) recording?.flush();
  }

  /** Checks the open runs and the whole test, and frees all that it holds. */
  async end(): Promise<Ending> {
    const { schedule, traces } = this.#options;
    const open = this.#runs;
    // The test's process has ended. Any of its runs may be the cause, unless one has another.
    for (const run of open.some(({ mishaps }) => mishaps.length > 0) ? [] : open)
      if (!run.hasTakenAll)
        run.fail({ name: "TakesAllSteps", text: `The test has ended ${run.place}` });
    this.#processes.close();
    this.#endWave();
    await this.#checks.finish();

    const { firstRed } = this.#checks;
    if (firstRed !== undefined)
      schedule.totals.earlyEnd = `The trace of the seed ${firstRed.seed} has nothing to check`;
    if (traces?.checker.listRed().length === 0) await this.#checkWhole({ isClosed: true });
    const red = (traces?.checker.listRed() ?? []).map((it) => ({
      ...it,
      run: this.#checks.findRun(it.file),
    }));
    const mishaps = [
      ...schedule.totals.mishaps,
      ...(traces ? [] : open.flatMap((it) => it.mishaps)),
    ];
    return { red, mishaps, short: await this.#search?.end() };
  }

  async #beginWave(): Promise<string> {
    const { settings, traces } = this.#options;
    for (const run of this.#runs.filter((it) => !it.hasTakenAll && it.mishaps.length === 0))
      run.fail({ name: "TakesAllSteps", text: `Its function has ended ${run.place}` });
    const [last] = this.#runs;
    const hasLack = this.#endWave();
    const scripts = this.#search ? [await this.#search.next(last)] : await this.#choose(hasLack);

    const folder = this.#search?.folder ?? traces?.folder;
    const isWired = this.#options.schedule.totals.usesNetwork;
    const options = { settings, mapping: traces?.mapping ?? [], isWired };
    this.#runs = scripts
      .filter((script) => script !== undefined)
      .map((it) => new Run(it, { ...options, stem: folder ? join(folder, it.name) : null }));
    this.#activeAt.clear();
    this.#noteActivity(null);
    return this.#runs.flatMap(({ id, servers }) => [id, servers.length]).join("\t");
  }

  /** @param hasLack whether the last wave is red, unless the user expects that */
  async #choose(hasLack: boolean): Promise<readonly (Script | undefined)[]> {
    await (hasLack ? this.#checks.finish() : this.#checks.catchUp());
    const isRed =
      this.#checks.firstRed !== undefined || (await this.#checkWhole({ isClosed: false }));
    const scripts = isRed ? [] : this.#options.schedule.take();
    if (scripts.length > 0) return scripts;
    await this.#checks.finish();
    return [await this.#beginSearch()?.next()];
  }

  #beginSearch(): Search | undefined {
    const { settings, schedule, traces } = this.#options;
    const [red] = traces?.checker.listRed() ?? [];
    const run = red && this.#checks.findRun(red.file);
    if (!traces || !red || !run || schedule.totals.isReplay || !isWorthSearch(red.cause))
      return undefined;

    const seconds = Math.max(
      0,
      Math.min(traces.shrinkSeconds, (settings.secondsLeft - process.uptime()) / 2),
    );
    this.#news = `chaos: the seed ${run.seed} is red by ${red.cause.name}. Looking for a shorter run, for up to ${counted(Math.ceil(seconds), "second")}.`;
    const createId = () => schedule.createId();
    this.#search = new Search(run, red.cause, { ...traces, settings, seconds, createId });
    return this.#search;
  }

  #beginRun(run: Run): string {
    const news = this.#news;
    this.#news = "";
    return run.describeBeginning(news);
  }

  /** @returns whether one of its runs lacks something */
  #endWave(): boolean {
    this.#processes.dismiss();
    const ended = this.#runs.map((run) => ({ run, review: run.close() }));
    this.#runs = [];
    if (this.#search !== undefined || this.#options.traces === undefined) return false;

    for (const { run, review } of ended) {
      const hasStarved = this.#options.schedule.add(run, review);
      if (hasStarved && !this.#hasStarved) this.#news = STARVING;
      this.#hasStarved ||= hasStarved;
    }
    this.#checks.add(ended.map(({ run }) => run));
    return ended.some(({ review }) => review.lacks.length > 0);
  }

  /** Gives the check a trace with what the whole test lacks. @returns whether that is red */
  async #checkWhole(state: { readonly isClosed: boolean }): Promise<boolean> {
    const { schedule, settings, traces } = this.#options;
    const { lacks } = schedule.review(state);
    if (traces === undefined || lacks.length === 0) return false;
    // An expected lack stays, and needs no check after each wave.
    if (lacks.length === this.#ownLacks && !state.isClosed) return false;
    await this.#checks.finish();
    if (this.#checks.firstRed !== undefined && !state.isClosed) return true;

    const stem = join(
      traces.folder,
      state.isClosed ? "test" : `test-after-${schedule.totals.runs}-runs`,
    );
    const recording = new Recording(stem, createHeader(settings, { count: 3, voters: 3 }));
    for (const lack of lacks) recording.addLack(lack, settings.names[0] ?? "");
    recording.flush();
    this.#ownLacks = lacks.length;
    return (await traces.checker.check([recording.file])).red !== undefined;
  }

  /** An uncaught error belongs to the whole process, and so to any of its runs. */
  #failWave(error: string): void {
    for (const run of this.#runs) run.noteError(error, undefined);
    if (this.#runs.length === 0)
      this.#options.schedule.totals.mishaps.push(
        describeError(error, undefined, "The test reported it after its last run"),
      );
  }

  async #invite(run: Run, number: string | undefined): Promise<string> {
    if (this.#options.settings.clock !== "real")
      run.fail({ name: "TimeIsVirtual", text: "It asks for the address of another process" });
    const address = await this.#processes.invite(run, findServer(run, number));
    return `${address}\t${run.plan.writeState()}`;
  }

  #noteActivity(run: Run | null): void {
    const now = process.uptime();
    this.#activeAt.set(null, now).set(run, now);
  }
}
