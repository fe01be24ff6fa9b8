/** Code with colours. A line that is too long continues further to the right. */
import type { ComponentChildren } from "preact";
import { colouredParts } from "./colouring.ts";

interface Props {
  readonly text: string;
  readonly language: string;
  /** If it is given, the lines have numbers, from this one on. */
  readonly firstLine?: number;
  /** The number of the line with a mistake. */
  readonly mistaken?: number | null;
}

export function Code({ text, language, firstLine, mistaken = null }: Props) {
  const parts = colouredParts(text, language);
  let from = 0;
  const lines = text.split("\n").map((line, index) => {
    const to = from + line.length;
    const pieces: ComponentChildren[] = [];
    let at = from;
    for (const { kind, start, end } of parts) {
      if (end <= from || start >= to) continue;
      const [first, last] = [Math.max(start, from), Math.min(end, to)];
      pieces.push(text.slice(at, first), <span class={kind}>{text.slice(first, last)}</span>);
      at = last;
    }
    from = to + 1;
    const number = firstLine === undefined ? undefined : firstLine + index;
    return (
      <code
        key={index}
        class={number === mistaken ? "mistaken" : undefined}
        data-line={number}
        style={{ "--indent": `${line.search(/\S|$/) + 4}ch` }}
      >
        {pieces}
        {`${text.slice(at, to)}\n`}
      </code>
    );
  });
  return <pre class={`code ${language}${firstLine === undefined ? "" : " numbered"}`}>{lines}</pre>;
}

/** The language of a file, by the end of its name. */
export function languageOf(file: string): string {
  return file.slice(file.lastIndexOf(".") + 1);
}
