/** Source text with marked parts. A line that wraps continues to the right of where it began. */
import type { ComponentChildren } from "preact";

/** A part of the text, and the value that follows it. */
export interface Marked {
  readonly start: number;
  readonly end: number;
  readonly kind: string;
  readonly chip: ComponentChildren;
}

interface Props {
  readonly text: string;
  /** In the order of the text, none within another. */
  readonly marks: readonly Marked[];
  /** As `highlighted` takes it. */
  readonly pattern: RegExp;
  readonly label: string;
}

export function MarkedText({ text, marks, pattern, label }: Props) {
  const words = (from: number, to: number) => highlighted(text.slice(from, to), from, pattern);
  const lines = [...text.matchAll(/.*\n|.+/g)].map(({ 0: line, index }) => {
    const indent = line.search(/[^ ]|$/);
    const [from, to] = [index + indent, index + line.length];
    const parts: ComponentChildren[] = [];
    let at = from;
    for (const { start, end, kind, chip } of marks) {
      if (end <= from || start >= to) continue;
      const [first, last] = [Math.max(start, from), Math.min(end, to)];
      parts.push(
        ...words(at, first),
        <span class={`conjunct ${kind}`} key={start}>
          {words(first, last)}
          {end <= to && chip}
        </span>,
      );
      at = last;
    }
    return (
      <span class="line" style={{ "--indent": `${indent}ch` }} key={index}>
        <span class="indent">{line.slice(0, indent)}</span>
        {parts}
        {words(at, to)}
      </span>
    );
  });
  return (
    <pre class="text" role="region" tabindex={0} aria-label={label}>
      {lines}
    </pre>
  );
}

/** Text in which the pattern's first group is a comment, its second a string, any other a keyword. */
export function highlighted(text: string, key: number, pattern: RegExp): ComponentChildren[] {
  const parts: ComponentChildren[] = [];
  let at = 0;
  for (const match of text.matchAll(pattern)) {
    parts.push(text.slice(at, match.index));
    const kind = tokenKindOf(match);
    parts.push(
      <span class={kind} key={`${key}-${match.index}`}>
        {match[0]}
      </span>,
    );
    at = match.index + match[0].length;
  }
  parts.push(text.slice(at));
  return parts;
}

function tokenKindOf([, comment, string]: RegExpExecArray): string {
  if (comment !== undefined) return "comment";
  return string === undefined ? "keyword" : "string";
}
