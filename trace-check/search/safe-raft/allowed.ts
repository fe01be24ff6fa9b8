/**
 * `--allow RULE`: a step is taken although the rule is false, and the rule is counted. The step is
 * then not one of SafeRaft, so the proof does not cover the verdict.
 */
import { failedConjuncts } from "../../../src/tla/engine/failed-conjuncts.ts";
import type { CompiledSpec, Conjunct } from "../../../src/tla/engine/spec.ts";
import type { FileLocation } from "../../read/files/traces.ts";
import { LineFails, type NotEnabled, type SpecStep } from "./faults.ts";

/** An allowed rule: in how many lines it was false, and the first of them. */
export interface AllowedRule {
  readonly rule: string;
  readonly count: number;
  readonly first: (FileLocation & { readonly server: string }) | null;
}

/** This guard selects the message that a step may use. A program cannot break it. */
const RECEIVES = "Receives";

/**
 * By guard, the names that are the only reason why it can be false. To allow one allows the guard.
 */
const CAUSES: Readonly<Record<string, readonly string[]>> = {
  MayElect: ["IsMajority"],
  MayCommit: ["IsMajority"],
  // The mapping takes a second campaign only in a term that the server has lost.
  CampaignsOnce: ["RecoveredCurrentTerm", "TermGrows", "soleVoterInMemory"],
};

/** The names of the rules that guard the steps of a compiled module. */
export function rulesOf({ conjuncts }: CompiledSpec): readonly string[] {
  const guards = conjuncts.filter(({ kind, name }) => kind === "guard" && isRule(name));
  return [...new Set(guards.map(({ name }) => name))];
}

export function isRule(name: string): boolean {
  return name !== "" && name !== RECEIVES;
}

export class Allowed {
  /**
   * Besides its own name, a user may allow a false guard by any of these: the rule that a report
   * would name, that rule in this handler, or a safe design that the step fits.
   */
  listOtherNames: (fault: NotEnabled) => Iterable<string> = () => [];
  /** The first allowed rule that was false in the last line that has ended. */
  inLastLine: string | undefined;
  readonly #rules: Map<string, AllowedRule>;
  readonly #inCurrentLine = new Set<string>();

  constructor(rules: readonly string[]) {
    this.#rules = new Map(rules.map((rule) => [rule, { rule, count: 0, first: null }]));
  }

  get all(): readonly AllowedRule[] {
    return [...this.#rules.values()];
  }

  /** Whether an allowed rule was false in the line that is being checked. */
  get isLineWaived(): boolean {
    return this.#inCurrentLine.size > 0;
  }

  has(rule: string): boolean {
    return this.#rules.has(rule);
  }

  isUsedInLine(rule: string): boolean {
    return this.#inCurrentLine.has(rule);
  }

  /** Whether this name has allowed a step, in the line that is being checked or before it. */
  wasUsed(rule: string): boolean {
    return this.isUsedInLine(rule) || (this.#rules.get(rule)?.count ?? 0) > 0;
  }

  /**
   * Takes a step that is not enabled, if all its false guards are allowed.
   *
   * @param take evaluates the step in `spec`; null if it is not enabled
   * @returns its result, and the guards that were false
   * @throws LineFails with the first false guard that is not allowed
   */
  takeAnyway<Result>(spec: CompiledSpec, step: SpecStep, take: () => Result | null) {
    const waived: string[] = [];
    const guardOf = (conjunct: number) => spec.conjuncts[conjunct] as Conjunct;
    const waivesGuards = (conjunct: number) => waived.includes(guardOf(conjunct).name);
    let last: NotEnabled | undefined;
    for (;;) {
      let attempt: ReturnType<typeof failedConjuncts.during<Result | null>>;
      try {
        attempt = failedConjuncts.during(take, { waivesGuards });
      } catch (error) {
        // After a false guard, the evaluation may fail. For example, it may read past the end of a
        // log.
        throw last === undefined ? error : new LineFails({ ...last, hasNoResult: true });
      }
      if (attempt.result !== null) return { after: attempt.result, waived };
      const guards = attempt.failed
        .filter(({ conjunct }) => !waivesGuards(conjunct))
        .map(({ conjunct }) => guardOf(conjunct));
      const guard = (guards.find(({ name }) => name !== "") ?? guards.at(-1)) as Conjunct;
      last = { kind: "notEnabled", step, guard, waived: [...waived] };
      const rule = this.#ruleFor(last);
      if (rule === null) throw new LineFails(last);
      this.#inCurrentLine.add(rule);
      waived.push(guard.name);
    }
  }

  /** Counts the rules that were false in a line. */
  endLine({ file, line, server }: FileLocation & { readonly server: string }): void {
    this.inLastLine = undefined;
    if (this.#inCurrentLine.size === 0) return;
    [this.inLastLine] = this.#inCurrentLine;
    for (const rule of this.#inCurrentLine) {
      const { count, first } = this.#rules.get(rule) as AllowedRule;
      this.#rules.set(rule, { rule, count: count + 1, first: first ?? { file, line, server } });
    }
    this.#inCurrentLine.clear();
  }

  /**
   * The allowed rule that covers a false guard: its own name, its only cause, or one of its
   * other names. Null if none does.
   */
  #ruleFor(fault: NotEnabled): string | null {
    const { name } = fault.guard;
    if (this.#rules.size === 0 || !isRule(name)) return null;
    if (this.has(name)) return name;
    const cause = CAUSES[name]?.find((each) => this.has(each));
    if (cause !== undefined) return cause;
    for (const other of this.listOtherNames(fault)) if (this.has(other)) return other;
    return null;
  }
}
