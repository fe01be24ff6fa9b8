/** Reads the part of Markdown that the book and the manual use. A paragraph, a list item and a table row are one line each. */

export type Block =
  | { readonly kind: "heading"; readonly level: number; readonly text: string }
  | { readonly kind: "paragraph"; readonly text: string }
  | { readonly kind: "code"; readonly language: string; readonly text: string }
  | { readonly kind: "figure"; readonly caption: string; readonly file: string }
  /** `start` is the number of the first item; null if the items have no numbers. */
  | { readonly kind: "list"; readonly start: number | null; readonly items: readonly string[] }
  | { readonly kind: "table"; readonly rows: readonly (readonly string[])[] };

export type Span =
  | { readonly kind: "text" | "code" | "strong" | "emphasis"; readonly text: string }
  | { readonly kind: "link"; readonly text: string; readonly target: string };

/** Code in an item of a list is indented. A comment or a bare anchor is not a block. */
const BLOCK = /^( *)```([\w-]*)\n([\s\S]*?)\n\1```$|^(?!<!--|<a id=).+(?:\n(?! *```|<!--).+)*/gm;
const LIST_MARK = /^(-|\d+\.) /;
/** Code, bold text, emphasis or a link. It must have exactly one group, for `spansOf`. */
const SPAN = /(`[^`]+`|\*\*.+?\*\*|(?<![\w*])\*\w[^*`]*\*(?![\w*])|\[[^\]]+\]\([^)\s]+\))/;

/** The blocks of a page, in their order. */
export function blocksOf(page: string): readonly Block[] {
  return [...page.replaceAll("\r\n", "\n").matchAll(BLOCK)].map(
    ([text, indent, language = "", code]): Block =>
      code === undefined
        ? blockOf(text)
        : { kind: "code", language, text: code.replaceAll(new RegExp(`^${indent}`, "gm"), "") },
  );
}

function blockOf(text: string): Block {
  const lines = text.split("\n");
  const [, marks, title = ""] = /^(#+) (.+)$/.exec(text) ?? [];
  if (marks !== undefined) return { kind: "heading", level: marks.length, text: title };
  const [, caption, file = ""] = /^!\[(.+)\]\((\S+)\)$/.exec(text) ?? [];
  if (caption !== undefined) return { kind: "figure", caption, file };
  if (lines.every((line) => LIST_MARK.test(line))) {
    const items = lines.map((line) => line.replace(LIST_MARK, ""));
    return { kind: "list", start: text.startsWith("-") ? null : Number.parseInt(text, 10), items };
  }
  if (lines.every((line) => line.startsWith("|"))) {
    // The second line has only dashes.
    return { kind: "table", rows: lines.filter((_line, index) => index !== 1).map(cellsOf) };
  }
  return { kind: "paragraph", text };
}

function cellsOf(row: string): readonly string[] {
  return row
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.trim().replaceAll("\\|", "|"));
}

/** The pieces of a line: plain text, code, bold text and links. */
export function spansOf(line: string): readonly Span[] {
  return line.split(SPAN).map((text, index): Span => {
    // `split` puts the text between the matches at the even indexes.
    if (index % 2 === 0) return { kind: "text", text };
    if (text.startsWith("`")) return { kind: "code", text: text.slice(1, -1) };
    if (text.startsWith("**")) return { kind: "strong", text: text.slice(2, -2) };
    if (text.startsWith("*")) return { kind: "emphasis", text: text.slice(1, -1) };
    const [label = "", target = ""] = text.slice(1, -1).split("](");
    return { kind: "link", text: label, target };
  });
}

/** The name by which a link leads to a heading, as on GitHub. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w\s-]/g, "")
    .replaceAll(" ", "-");
}
