/** The two files of a run: its trace, and its steps. */
import { appendFileSync, renameSync, rmSync } from "node:fs";
import type { NamedLack } from "./obligations/standing.ts";
import type { Shape } from "./plan/tape.ts";
import type { Settings } from "./settings.ts";

/** The first line of a file of steps. Each later line has the size of the trace, and a step. */
export const STEPS_HEADER = "lockstep chaos steps";

/** So many characters wait for one write. */
const BUFFER = 65_536;

/** The beginning of a logged line: its server, and perhaps its `seq`. */
const OPENING = /^\s*\{\s*"server"\s*:\s*("(?:[^"\\]|\\.)*"|-?\d+)\s*,(?:\s*"seq"\s*:\s*\d+\s*,)?/;

/** The first line of a run's trace. */
export function createHeader({ loggedNames, offers, header }: Settings, { count, voters }: Shape) {
  return {
    format: "lockstep-raft-wire",
    version: 1,
    servers: loggedNames.slice(0, count),
    ...((voters < count || count === 1) && { voters: loggedNames.slice(0, voters) }),
    ...(offers.includes("members") && count > 1 && { votersChange: true }),
    ...header,
  };
}

export class Recording {
  /** The trace. */
  readonly file: string;
  /** By the client's clock, in milliseconds since 1970. Later lines get it. */
  time: number | undefined;
  readonly #stepsFile: string;
  readonly #counts = new Map<string, number>();
  #lines = "";
  #steps = `${STEPS_HEADER}\n`;
  #size = 0;
  /** How many lines the trace has. */
  lines = 0;

  /** @param stem the path of both files, without an ending */
  constructor(stem: string, header: object) {
    this.file = `${stem}.ndjson`;
    this.#stepsFile = `${stem}.steps`;
    this.#append(JSON.stringify(header));
  }

  /**
   * Adds a line of a client. Its values stay text, because a number may have more than 53 bits. The
   * plan drops some lines, so it numbers the others itself.
   *
   * @returns false unless the line begins with its server
   */
  addLogged(server: string, text: string): boolean {
    const [opening, name] = OPENING.exec(text) ?? [];
    if (opening === undefined) return false;
    const time = this.time === undefined ? "" : `"time":${this.time},`;
    this.#append(
      `{"server":${name},"seq":${this.#count(server)},${time}${text.slice(opening.length)}`,
    );
    return true;
  }

  /** Adds a line of the plan's own. */
  add(server: string, fields: object): void {
    this.#append(JSON.stringify({ server, seq: this.#count(server), time: this.time, ...fields }));
  }

  /** Adds why the plan is red. @param server where it stands, if it is of no known server */
  addLack({ name, text, cause, details, ...lack }: NamedLack, server: string): void {
    const subject = lack.subject ?? (lack.server === undefined ? "the test" : undefined);
    this.add(lack.server ?? server, { chaos: { failed: name, cause, subject, text, details } });
  }

  /** The size of the trace lets `lockstep check` put the step between the right lines. */
  note(step: string): void {
    this.#steps += `${this.#size} ${step}\n`;
  }

  flush(): void {
    appendFileSync(this.file, this.#lines);
    appendFileSync(this.#stepsFile, this.#steps);
    this.#lines = "";
    this.#steps = "";
  }

  /** Gives both files another name. @returns the trace */
  moveTo(stem: string): string {
    renameSync(this.file, `${stem}.ndjson`);
    renameSync(this.#stepsFile, `${stem}.steps`);
    return `${stem}.ndjson`;
  }

  /** Deletes both files. */
  remove(): void {
    for (const file of [this.file, this.#stepsFile]) rmSync(file);
  }

  #count(server: string): number {
    const count = (this.#counts.get(server) ?? 0) + 1;
    this.#counts.set(server, count);
    return count;
  }

  #append(line: string): void {
    this.#lines += `${line}\n`;
    this.lines++;
    this.#size += Buffer.byteLength(line) + 1;
    if (this.#lines.length > BUFFER) this.flush();
  }
}
