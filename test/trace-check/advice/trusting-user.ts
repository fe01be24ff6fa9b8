/**
 * A user who copies each proposed setting and expectation unread. They look at their code only where
 * a report says that only they can know: for a line to fill in, and for advice that begins with "If".
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { check } from "../reports/run-check.ts";
import { toText } from "./folders.ts";
import { findNextCommand } from "./follow.ts";
import type { Recording } from "./programs.ts";

const MAX_ROUNDS = 6;

export class TrustingUser {
  readonly expectations: string[] = [];
  readonly #folder: string;
  readonly #mappingFile: string;
  readonly #read = new Set<string>();
  readonly #header: Line = {};
  #lateStart = false;
  #recordings: readonly Recording[] = [];

  constructor(folder: string) {
    this.#folder = folder;
    this.#mappingFile = join(folder, "raft.mapping");
  }

  get mapping(): string | undefined {
    return existsSync(this.#mappingFile) ? readFileSync(this.#mappingFile, "utf8") : undefined;
  }

  /** Runs the tests, and then the job with all that the user has written so far. */
  async runJob(recordings: readonly Recording[]) {
    this.#recordings = recordings;
    for (const [at, { lines }] of recordings.entries()) {
      const withHeader = lines.with(0, { ...lines[0], ...this.#header });
      writeFileSync(join(this.#folder, `test_${at}.ndjson`), toText(withHeader));
    }
    return await checkTraces(this.#folder, {
      lateStart: this.#lateStart,
      read: [...this.#read],
      expect: this.expectations.join("\n"),
      ...(this.mapping !== undefined && { mapping: this.mapping }),
    });
  }

  /** Follows the advice until the job is green, or there is no new advice. */
  async followAdvice(recordings: readonly Recording[]) {
    for (let round = 1; ; round++) {
      const report = await this.runJob(recordings);
      if (report.accepted || round === MAX_ROUNDS) return report;

      const before = this.#describe();
      const causes = report.rows.flatMap((row) => (row.accepted ? [] : row.causes));
      if (causes.some(({ kind }) => kind === "names")) await this.#writeMapping();
      for (const { setting } of causes) if (setting) this.#takeIfTrue(setting);
      for (const { command, repeats, kind } of report.malformed)
        if (command && !repeats && kind !== "names") this.#takeOptions(command);
      this.expectations.push(...report.rows.flatMap(({ entry }) => entry ?? []));
      if (this.#describe() === before) return report;
    }
  }

  #describe(): string {
    const { mapping, expectations } = this;
    return JSON.stringify([mapping, expectations, [...this.#read], this.#header, this.#lateStart]);
  }

  async #writeMapping(): Promise<void> {
    const own = this.mapping === undefined ? [] : ["--mapping", this.#mappingFile];
    await check("--workers", "1", ...own, "--write-mapping", this.#mappingFile, this.#folder);
    const filled = this.mapping?.replace(/^(.*)=\? {2}#(.*)$/gm, (_, left, comment) =>
      this.#fillIn(left, comment),
    );
    if (filled !== undefined) writeFileSync(this.#mappingFile, filled);
  }

  #fillIn(left: string, comment: string): string {
    const subject = left.replace(/^.*:| \{.*/g, "");
    const truth = this.#listTrueSettings().find((it) => it.startsWith(`${subject}=`));
    const right =
      truth?.slice(subject.length + 1) ?? /(?:field,|Otherwise) write (\w+)/.exec(comment)?.[1];
    return right === undefined ? "" : `${left}=${right}`;
  }

  #takeIfTrue(setting: string): void {
    if (this.#listTrueSettings().includes(setting)) this.#read.add(setting);
    for (const [field, value] of Object.entries(this.#recordings[0]?.trueHeader ?? {}))
      if (setting === `"${field}":${value}`) this.#header[field] = value;
  }

  #takeOptions(command: string): void {
    const words = findNextCommand(`then run ${command}`) ?? [];
    this.#lateStart ||= words.includes("--late-start");
    for (const [at, word] of words.entries()) if (words[at - 1] === "--read") this.#read.add(word);
  }

  #listTrueSettings(): readonly string[] {
    return this.#recordings.flatMap(({ trueSettings }) => trueSettings);
  }
}
