/** Reads what `tlapm --toolbox` prints: blocks of `@!!field:value`, and plain text between them. */

export interface FailedStep {
  readonly line: number;
  readonly why: string;
}

const NO_PROOF = /^(Missing|Omitted) proof at .*, line (\d+)/;
const NO_PROGRAM = /^Executable "(.*)" not found/;
const STACK_TRACE = /^(Raised|Called from|Re-raised| tlapm ending)/;
const MAX_COMPLAINT_LINES = 8;

export class TlapmOutput {
  /** How many obligations tlapm has announced. */
  obligations: number | undefined;
  readonly #proved = new Set<string>();
  /** By obligation, the failure of its first back end. A later one may still prove it. */
  readonly #failed = new Map<string, FailedStep>();
  readonly #text: string[] = [];
  #block: Record<string, string> | undefined;

  /** Reads one line. Returns whether it ends a block. */
  read(line: string): boolean {
    const [, field, value = ""] = /^@!!(\w+):?(.*)/.exec(line) ?? [];
    if (field === "BEGIN") this.#block = {};
    else if (this.#block === undefined) this.#readText(line);
    else if (field === "END") this.#endBlock(this.#block);
    else if (field !== undefined) this.#block[field] = value;
    return field === "END";
  }

  #readText(line: string): void {
    const [, kind, number] = NO_PROOF.exec(line) ?? [];
    if (kind !== undefined)
      this.#failed.set(line, { line: Number(number), why: `${kind.toLowerCase()} proof` });
    else if (line !== "" && !STACK_TRACE.test(line) && this.#text.length < MAX_COMPLAINT_LINES)
      this.#text.push(line);
  }

  #endBlock({
    type,
    count,
    id = "",
    status,
    loc = "",
    reason,
    meth = "",
  }: Record<string, string>): void {
    this.#block = undefined;
    if (type === "obligationsnumber") this.obligations = Number(count);
    if (status === "proved" || status === "trivial") {
      this.#proved.add(id);
      this.#failed.delete(id);
    } else if (status === "failed" && !this.#failed.has(id) && !this.#proved.has(id)) {
      const limit = /time-limit: (\d+)/.exec(meth)?.[1];
      let why = reason === undefined || reason === "false" ? "no proof found" : reason;
      if (reason === "timeout" && limit !== undefined) why = `no proof found in ${limit} s`;
      this.#failed.set(id, { line: Number.parseInt(loc, 10), why });
    }
  }

  get proved(): number {
    return this.#proved.size;
  }

  get failed(): readonly FailedStep[] {
    return [...this.#failed.values()].sort((one, other) => one.line - other.line);
  }

  /** A back end that a failed step needs, and that is not installed. */
  get missingProgram(): string | undefined {
    return this.failed.flatMap(({ why }) => NO_PROGRAM.exec(why)?.[1] ?? [])[0];
  }

  /** The start of the plain text, which has the error if a module cannot be read. */
  get complaint(): string {
    return this.#text.join("\n");
  }
}
