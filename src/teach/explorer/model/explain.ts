/**
 * Evaluates each formula of an action or a property on a step, and locates it in the text of the
 * spec.
 */
import type { Names } from "../../../../trace-check/browser.ts";
import type { Finding, Part, Report } from "../../../tla/engine/explained.ts";
import { text } from "../../../tla/engine/generated/explained-raft.ts";
import {
  FunctionValue,
  LazyFunction,
  ModelValue,
  SetValue,
  type Value,
} from "../../../tla/engine/values.ts";
import type { TraceEvent, TraceMessage } from "../../../trace/format.ts";
import { commandWords } from "./members.ts";
import type { Excerpt } from "./sources.ts";
import type { SpecSide, StepAsked } from "./spec-side.ts";

/** An evaluated formula in the text of a definition. */
export interface Mark {
  /** Offsets in the text. */
  readonly start: number;
  readonly end: number;
  /** Null if it was not evaluated. */
  readonly truth: boolean | null;
  readonly kind: Part[0];
  /** The values that it compared, or what a variable became. */
  readonly note: string;
  /** Whether it uses the forgotten rule. Its truth is then that of the spec without the rule. */
  readonly isForgotten: boolean;
}

/** A definition with the results of its formulas. */
export interface Explained {
  readonly name: string;
  readonly excerpt: Excerpt;
  readonly marks: readonly Mark[];
}

export interface Asked extends StepAsked {
  readonly spec: SpecSide;
  /** The definitions of the spec. */
  readonly definitions: ReadonlyMap<string, Excerpt>;
}

/**
 * The suffixes of an action's variants: the plain one, that for changing members, and that for
 * snapshots.
 */
const VARIANTS = ["", "ByVoters", "FromSnapshot"] as const;

/**
 * Explains the action of an event: the result of each conjunct, and of the whole action. Null if
 * the page lacks the text of that action.
 */
export function explainAction(
  asked: Asked,
  event: TraceEvent,
  received: TraceMessage | null,
): (Explained & Pick<Report, "truth">) | null {
  const report = asked.spec.reportStep(asked, event, received);
  const wrapper = explain(asked, report, text.actions[event.action] ?? "", event.server);
  // The trace spec wraps each action of Raft. Show the wrapper only if one of its guards is false.
  const own = VARIANTS.map((suffix) => {
    return explain(asked, report, `${event.action}${suffix}`, event.server);
  }).find((each) => each?.marks.some(wasEvaluated));
  const shown = own == null || wrapper?.marks.some(isFalseGuard) ? wrapper : own;
  return shown === null ? null : { ...shown, truth: report.truth };
}

function wasEvaluated({ truth }: Mark): boolean {
  return truth !== null;
}

function isFalseGuard({ kind, truth }: Mark): boolean {
  return kind === "guard" && truth === false;
}

export interface ExplainedProperty extends Pick<Report, "truth"> {
  /** The definitions of the property. Each comes after the one that uses it. */
  readonly definitions: readonly Explained[];
  /** The values for which it is false, such as `s = s1`. */
  readonly witness: readonly string[];
}

/** Evaluates a property on a step, and says which parts are false for which values. */
export function explainProperty(asked: Asked, name: string): ExplainedProperty {
  const report = asked.spec.reportProperty(asked, name);
  const withRules = { ...asked, forgotten: null };
  const witness = [...report.findings].flatMap(([part, found]) => {
    // For a quantifier, the detail of a part lists its bound variables.
    const variables = (part[5] ?? "").split(" ");
    return found.witness.map((value, i) => `${variables[i]} = ${show(value, asked.spec.names)}`);
  });
  return {
    truth: report.truth,
    definitions: (text.properties[name] ?? []).flatMap((each) => {
      return explain(withRules, report, each, null) ?? [];
    }),
    witness: [...new Set(witness.reverse())],
  };
}

/** The first conjunct that forbids a step; null where none does. */
export function falseGuard(
  asked: Asked,
  event: TraceEvent,
  received: TraceMessage | null,
): { readonly text: string; readonly note: string } | null {
  const { findings } = asked.spec.reportStep(asked, event, received);
  const found = [...findings].find(([[kind], { truth }]) => kind === "guard" && !truth);
  if (found === undefined) return null;
  const [part, finding] = found;
  const name = Object.keys(text.definitions).find((each) => partsOf(each).includes(part));
  const excerpt = asked.definitions.get(name ?? "");
  if (excerpt === undefined) return null;
  const { start, end } = offsetsIn(excerpt, part);
  const formula = excerpt.text.slice(start, end).replaceAll(/\s+/g, " ");
  return { text: formula, note: noteOf(formula, finding, asked.spec.names) };
}

/** Explains the operator that forbids a step; null if there is none. */
export function explainFalseGuard(
  asked: Asked,
  event: TraceEvent,
  received: TraceMessage | null,
): Explained | null {
  const operator = /^\w+(?=\()/.exec(falseGuard(asked, event, received)?.text ?? "")?.[0];
  if (operator === undefined) return null;
  return explain(asked, asked.spec.reportStep(asked, event, received), operator, null);
}

function partsOf(name: string): readonly Part[] {
  const [, , , parts = []] = text.definitions[name] ?? [];
  return parts;
}

/** The offsets of a formula in the text of its definition. */
function offsetsIn(
  { line: first, text: lines }: Excerpt,
  [, ...range]: Part,
): Pick<Mark, "start" | "end"> {
  const [line, column, endLine, endColumn] = range;
  const lengthOfLines = (count: number): number =>
    lines.split("\n", count).reduce((sum, each) => sum + each.length + 1, 0);
  return {
    start: lengthOfLines(line - first) + column - 1,
    end: lengthOfLines(endLine - first) + endColumn,
  };
}

/** @param server the server that takes the step; null for a property */
function explain(
  asked: Asked,
  { findings }: Report,
  name: string,
  server: string | null,
): Explained | null {
  const excerpt = asked.definitions.get(name);
  if (excerpt === undefined) return null;
  const marks = partsOf(name).map((part): Mark => {
    // The skipped items are the range. For an effect, `detail` is the variable that it assigns.
    const [kind, , , , , detail] = part;
    // The key is the very array from `partsOf`. A formula without a finding gets no truth and no
    // note.
    const finding = findings.get(part);
    const offsets = offsetsIn(excerpt, part);
    const formula = excerpt.text.slice(offsets.start, offsets.end);
    let note = "";
    if (finding !== undefined && kind === "effect") note = newValueNote(asked, detail, server);
    else if (finding !== undefined) note = noteOf(formula, finding, asked.spec.names);
    const isForgotten =
      asked.forgotten !== null && new RegExp(`\\b${asked.forgotten}\\b`).test(formula);
    return { ...offsets, truth: finding?.truth ?? null, kind, note, isForgotten };
  });
  return { name, excerpt, marks };
}

const MAX_NOTE_LENGTH = 48;

/** The values that decided a formula, where they are short and say more than its truth. */
function noteOf(formula: string, { truth, comparison }: Finding, names: Names): string {
  if (comparison === null) return "";
  const { left: twice, right: servers } = comparison;
  // The spec writes 2 * Cardinality(some) > Cardinality(Server).
  if (/^(IsMajority|IsMajorityOf|AreEnoughFor)\(/.test(formula) && typeof twice === "number") {
    return `${twice / 2} of ${servers}: ${truth ? "a majority" : "no majority"}`;
  }
  const [left, right] = [comparison.left, comparison.right].map((each) => show(each, names));
  if (comparison.sign === "=" && left === right) return "";
  // The formula may negate its comparison, as `~(a = b)` does.
  const not = comparison.truth === truth ? "" : "not ";
  const note = `${not}${left} ${SIGNS[comparison.sign] ?? comparison.sign} ${right}`;
  return note.length <= MAX_NOTE_LENGTH ? note : "";
}

/**
 * The new value of a variable. For a variable that each server has, only that of the acting server.
 */
function newValueNote({ after, spec }: Asked, variable = "", server: string | null): string {
  const value = after?.[variable];
  if (value === undefined) return "";
  // Servers are strings here, so a function of the servers has the domain of a record.
  const isPerServer = value instanceof FunctionValue && value.domain.kind === "record";
  // With -1 the whole value is shown: no server acts, or the value has no part for it.
  const index =
    isPerServer && server !== null ? value.domain.position(spec.names.server(server)) : -1;
  const own = isPerServer && index >= 0 ? value.values[index] : value;
  const note = own === undefined ? "" : `→ ${show(own, spec.names)}`;
  return note.length <= MAX_NOTE_LENGTH ? note : `${note.slice(0, MAX_NOTE_LENGTH - 1)}…`;
}

const SIGNS: Readonly<Record<string, string>> = {
  "/=": "≠",
  "\\leq": "≤",
  "\\geq": "≥",
  "\\in": "∈",
  "\\notin": "∉",
  "\\subseteq": "⊆",
};

/** A short text for a value, with the page's names for servers and commands. */
function show(value: Value, names: Names): string {
  if (typeof value === "string") return names.serverNamed(value) ?? value;
  if (typeof value === "boolean") return value ? "TRUE" : "FALSE";
  if (typeof value === "number") return String(value);
  if (value instanceof ModelValue) return value.name;
  if (value instanceof LazyFunction) return "…";
  const short = (each: Value): string => show(each, names);
  if (value instanceof SetValue) {
    return value.symbol ?? `{${value.list().map(short).join(", ")}}`;
  }
  const { domain, values } = value;
  if (domain.kind === "tuple") return `⟨${values.map(short).join(", ")}⟩`;
  const fields = domain.keys().map((key, i) => [String(key), values[i] as Value] as const);
  if (domain.kind === "record") {
    const { term, command } = Object.fromEntries(fields);
    // A log entry is shown as term:command. The spec has a number for each command.
    if (fields.length === 2 && term !== undefined && typeof command === "number") {
      return `${short(term)}:${commandWords(names.commandNumbered(command) ?? "no-op")}`;
    }
  }
  return `[${fields.map(([key, each]) => `${names.serverNamed(key) ?? key} ↦ ${short(each)}`).join(", ")}]`;
}
