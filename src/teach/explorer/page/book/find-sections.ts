/** Searches the text of the manual. It is small enough to need no index. */
import { anchorOf, type Block, blocksOf, spansOf } from "./markdown.ts";

/** A heading, and the text up to the next one. */
export interface Section {
  readonly file: string;
  readonly anchor: string;
  readonly title: string;
  text: string;
}

const EXCERPT_CHARACTERS = 160;

/** The sections of all pages, without their markup. */
export function splitSections(files: Readonly<Record<string, string>>): Section[] {
  const sections: Section[] = [];
  for (const [file, page] of Object.entries(files).filter(([name]) => name.endsWith(".md"))) {
    let pageTitle = "";
    for (const block of blocksOf(page)) {
      const [text, last] = [readText(block), sections.at(-1)];
      if (block.kind === "heading") {
        const title = pageTitle === "" ? text : `${pageTitle}: ${text}`;
        pageTitle ||= text;
        sections.push({ file, anchor: anchorOf(block.text), title, text: "" });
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
  const words = query.toLowerCase().match(/\S+/g) ?? [];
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
    return [{ ...section, excerpt, score: weight * scores.reduce((sum, score) => sum + score) }];
  });
  return found.sort((one, other) => other.score - one.score);
}
