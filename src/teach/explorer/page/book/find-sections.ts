/** Searches the text of the manual. It is small enough to need no index. */
import { anchorOf, type Block, blocksOf, spansOf } from "./markdown.ts";

/** A heading, and the text up to the next one. */
export interface Section {
  readonly file: string;
  readonly anchor: string;
  readonly title: string;
  /** Whether the heading is that of the page itself. */
  readonly isFirst: boolean;
  text: string;
}

/** A page whose title has all words comes before any section that only mentions them. */
const PAGE_BONUS = 20;

const EXCERPT_CHARACTERS = 160;

/** The sections of all pages, without their markup. */
export function splitSections(files: Readonly<Record<string, string>>): Section[] {
  const sections: Section[] = [];
  for (const [file, page] of Object.entries(files).filter(([name]) => name.endsWith(".md"))) {
    let pageTitle = "";
    for (const block of blocksOf(page)) {
      const [text, last] = [readText(block), sections.at(-1)];
      if (block.kind === "heading") {
        const isFirst = pageTitle === "";
        const title = isFirst ? text : `${pageTitle}: ${text}`;
        pageTitle ||= text;
        sections.push({ file, anchor: anchorOf(block.text), title, isFirst, text: "" });
      } else if (last?.file === file) last.text += `${text} `;
    }
  }
  return sections;
}

function readText(block: Block): string {
  if (block.kind === "code") return block.text;
  if (block.kind === "figure") return block.caption;
  const lines = "text" in block ? [block.text] : "items" in block ? block.items : block.rows.flat();
  return lines
    .map((line) =>
      spansOf(line)
        .map(({ text }) => text)
        .join(""),
    )
    .join(" ");
}

/** The sections that have all words of the query, the best first, each with an excerpt. */
export function findSections(sections: readonly Section[], query: string) {
  // Without its ending, a word also finds its other forms: "testing" finds "test".
  const words = (query.toLowerCase().match(/[^\s"“”]+/g) ?? []).map((word) =>
    word.replace(/(?<=\w{4})(ing|s)$/, ""),
  );
  const found = sections.flatMap((section) => {
    const [title, text] = [section.title.toLowerCase(), section.text.toLowerCase()];
    const scores = words.map(
      (word) => (title.includes(word) ? 5 : 0) + Math.min(3, text.split(word).length - 1),
    );
    if (scores.length === 0 || scores.includes(0)) return [];
    const start = text.lastIndexOf(" ", text.indexOf(words[0] ?? "") - EXCERPT_CHARACTERS / 3) + 1;
    const excerpt = `${start > 0 ? "… " : ""}${section.text.slice(start, start + EXCERPT_CHARACTERS)} …`;
    // The API has a heading for each name, and would hide the pages that explain.
    const weight = section.file.endsWith("api-reference.md") ? 0.2 : 1;
    const isPageOfQuery = section.isFirst && words.every((word) => title.includes(word));
    // Of two such pages, the one with the shorter title is the more general.
    const bonus = isPageOfQuery ? PAGE_BONUS * (1 + words.join(" ").length / title.length) : 0;
    const sum = scores.reduce((all, score) => all + score, bonus);
    return [{ ...section, excerpt, score: weight * sum }];
  });
  return found.sort((one, other) => other.score - one.score);
}
