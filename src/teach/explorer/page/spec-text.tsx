/** A definition of the spec, each of its conjuncts with its truth and its values. */
import type { Explained, Mark } from "../model/explain.ts";
import { MarkedText } from "./marked-text.tsx";

const KEYWORD =
  /(\\\*[^\n]*)|("[^"]*")|\b(LET|IN|IF|THEN|ELSE|CASE|OTHER|EXCEPT|UNCHANGED|DOMAIN|TRUE|FALSE)\b/g;

interface Props {
  readonly explained: Explained;
  readonly label?: string;
}

export function SpecText({ explained, label = "The action in the specification" }: Props) {
  const marks = shownOf(explained.marks).map((mark) => {
    const { start, end } = mark;
    return { start, end, kind: classOf(mark), chip: <Chip mark={mark} /> };
  });
  return <MarkedText text={explained.excerpt.text} marks={marks} pattern={KEYWORD} label={label} />;
}

function classOf({ truth, kind }: Mark): string {
  if (truth === null) return "unasked";
  return kind === "effect" ? "effect" : String(truth);
}

/** A formula without values. */
export function Formula({ text }: { readonly text: string }) {
  return <MarkedText text={text} marks={[]} pattern={KEYWORD} label="The formula" />;
}

/**
 * The marks to show, without nesting. An inner formula replaces a false outer one, because it says
 * why.
 */
function shownOf(marks: readonly Mark[]): readonly Mark[] {
  const shown: Mark[] = [];
  for (const mark of marks) {
    const outer = shown.at(-1);
    if (outer === undefined || outer.end <= mark.start) shown.push(mark);
    else if (outer.truth === false && mark.truth !== null) shown.splice(-1, 1, mark);
  }
  return shown;
}

function Chip({ mark }: { readonly mark: Mark }) {
  const { truth, kind, note, isForgotten } = mark;
  if (truth === null) return null;
  if (isForgotten) return <span class="chip against">forgotten {kind === "effect" && note}</span>;
  if (kind === "effect" && truth) {
    return note === "" ? null : <span class="chip effect">{note}</span>;
  }
  return (
    <span class={`chip ${truth}`}>
      {truth ? "✓" : "✗"}
      <span class="hidden">{truth ? " true" : " false"}</span> {note}
    </span>
  );
}
