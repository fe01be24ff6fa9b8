/** The labelled sections of an explanation. All reports for people share them. */
import { byNumber, counted } from "../../../src/support/counted.ts";
import { joined } from "../../../src/support/text.ts";
import { isFoundByPlan } from "../explain/chaos-causes.ts";
import type { Explanation } from "../explain/explain.ts";
import type { Reason } from "../explain/reasons.ts";
import { describeDesign } from "../explain/safe-designs.ts";

/** A sentence, the facts that support it, and the reason that it describes. */
interface Sentence {
  readonly text: string;
  readonly facts: readonly string[];
  readonly reason?: Reason;
}

export interface ReportSection {
  readonly label:
    | "design"
    | "why not"
    | "instead"
    | "harm"
    | "also"
    | "perhaps"
    | "nearest"
    | "known"
    | "or logged"
    | "by design";
  readonly sentences: readonly Sentence[];
}

const MAY_BE_INCOMPLETE =
  "There may be more differences: the spec has no result for this action while that guard is false.";

/** The sections for a divergence, in order. Empty sections are left out. */
export function reportSections(divergence: Explanation): readonly ReportSection[] {
  return listSections(divergence);
}

/** @param namedRule a rule that the headline has named, so that its reason need not */
export function listSections(
  divergence: Explanation,
  namedRule?: string,
): readonly ReportSection[] {
  const { because, becauseIsAll, kind, instead, looksLike, comesNearest, hints } = divergence;
  const section = (label: ReportSection["label"], all: readonly (string | Reason)[]) =>
    all.length === 0
      ? []
      : [
          {
            label,
            sentences: all.map((it) => sentenceOf(it, label === "why not" ? namedRule : undefined)),
          },
        ];
  // `looksLike` has single rules. They get the form of `comesNearest`, with no difference left.
  const alone = looksLike.map(({ rule, sentence }) => ({ rules: [rule], sentence, left: [] }));
  const forgotten = [...alone, ...comesNearest].map(({ rules, sentence, left }) => {
    const missing = `${joined(rules)} ${byNumber(rules.length, "is", "are")} missing: ${sentence}`;
    return left.length === 0 ? missing : `${missing} That does not explain ${joined(left)}.`;
  });
  const near = divergence.nearActions.flatMap(({ action, because: left }) => {
    const result = left.length
      ? `have ${counted(left.length, "difference")}:`
      : "be a step of the spec.";
    return [`Logged as ${action}, it would ${result}`, ...left];
  });
  const { safeDesign, allow, harm } = divergence;
  // What a chaos test has not shown may be accepted. That advice is not about logging.
  const accepting = hints.filter((it) => isFoundByPlan(divergence) && it.includes("--allow"));
  return [
    ...section("design", safeDesign ? describeDesign(safeDesign, { hasHarm: Boolean(harm) }) : []),
    ...section(
      "why not",
      becauseIsAll || kind !== "notEnabled" ? because : [...because, MAY_BE_INCOMPLETE],
    ),
    ...section("instead", [instead]),
    ...section("harm", describeOtherHarm(divergence)),
    ...section("also", describeFurther(divergence)),
    ...section("perhaps", forgotten),
    ...section("nearest", near),
    ...section("known", divergence.known ? [divergence.known] : []),
    ...section(
      "or logged",
      hints.filter((it) => !accepting.includes(it)),
    ),
    ...section("by design", [...accepting, ...(allow && !safeDesign ? [allow] : [])]),
  ];
}

/** The harm, unless the reasons have said the same. */
function describeOtherHarm({ harm, file, because }: Explanation): readonly string[] {
  if (!harm || because.some(({ facts }) => facts?.includes(harm.text))) return [];
  const where = harm.file === file ? `Line ${harm.line}` : `${harm.file}:${harm.line}`;
  return [`${where} violates ${harm.rule}. ${harm.text}`];
}

function describeFurther({ further = [], harm, file }: Explanation): readonly string[] {
  const sentences = further
    .filter(({ name }) => name !== harm?.rule)
    .map((it) => `${it.file === file ? "Line " : `${it.file}:`}${it.line}, ${it.name}: ${it.text}`);
  if (sentences.length === 0) return [];
  return [
    ...sentences,
    "That may only follow from the first failure, or from lines that are not logged.",
  ];
}

/** The same as paragraphs. */
export function paragraphsOf({ sentences }: ReportSection): readonly string[] {
  return sentences.flatMap(({ text, facts }) => [text, ...facts]);
}

/** Describes a reason by the sentence of its rule. For a variable, it gives both values. */
function sentenceOf(reason: string | Reason, namedRule: string | undefined): Sentence {
  if (typeof reason === "string") return { text: reason, facts: [] };
  const { name, holds, meaning, facts } = reason;
  const says = holds === null ? name : `${name} is ${holds}`;
  // The values of a variable keep its name.
  const isNamed = name === namedRule && (holds === false || (holds === null && meaning));
  const lead = isNamed ? "" : `${says}: `;
  if (!meaning) return { text: facts === null ? `${says}.` : lead + facts, facts: [], reason };
  const section = meaning.section === "" ? "" : ` (Raft, section ${meaning.section})`;
  return { text: lead + meaning.sentence + section, facts: facts ? [facts] : [], reason };
}
