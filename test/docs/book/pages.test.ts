/** What can be checked of the book by reading it. Its commands are run by commands.mocked.costly.test.ts. */
import { describe, expect, test } from "vitest";
import { CHAPTERS, LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import {
  addressOf,
  bookAddress,
  packagePathOf,
} from "../../../src/teach/explorer/page/book/links.ts";
import { blocksOf, spansOf } from "../../../src/teach/explorer/page/book/markdown.ts";
import { readDocument } from "../documents.ts";
import {
  ANSWERS,
  blocksIn,
  CHAPTER_FILES,
  codeIn,
  FILES,
  PAGE_FILES,
  PAGES_WITH_MODELS,
} from "./book.ts";

const textOf = (file: string): string => FILES[file] ?? "";

describe.each(PAGES_WITH_MODELS)("%s", (file) => {
  const blocks = blocksIn(file);

  test("names the file of each excerpt, and quotes it as it is", () => {
    for (const [index, block] of blocks.entries()) {
      if (block.kind !== "code" || ["sh", "console"].includes(block.language)) continue;
      const label = blocks[index - 1];
      const [, source] = spansOf(label?.kind === "paragraph" ? label.text : "");
      const path = source?.kind === "link" ? packagePathOf(source.target) : (source?.text ?? "");
      const unindented = (lines: string) => `\n${lines.replaceAll(/^ +/gm, "")}\n`;
      for (const part of block.text.split("\n\n")) {
        expect(unindented(readDocument(path)).includes(unindented(part)), part).toBe(true);
      }
    }
  });

  if (!CHAPTER_FILES.includes(file)) return;
  test("has a figure, a lesson, and exercises with answers", () => {
    expect(blocks.map(({ kind }) => kind)).toContain("figure");
    expect(textOf(file)).toContain("](lessons.md#");
    const exercises = [...textOf(file).matchAll(/\*\*Exercise (\w+)\.\*\*[\s\S]*?```sh\n(.+)/g)];
    expect(exercises).not.toEqual([]);
    for (const [, exercise, command = ""] of exercises) {
      const withAnswer = new RegExp(`^${command.replace(/\b(N|NAME|RULE)\b/, "\\w+")}$`);
      expect(ANSWERS.find((answer) => answer.exercise === exercise)?.command).toMatch(withAnswer);
    }
  });
});

test("each sign of TLA+ is explained in the first chapter that shows it, or earlier", () => {
  const SIGN =
    /\\[a-zA-Z]+|\/\\|\\\/|\|->|->|==|=>|<=|>=|<<|\.\.|\[\]|\]_|[#@~'!\\]|\b[A-Z]{2,}\b/g;
  const explained = new Set(["MODULE"]);
  for (const file of CHAPTER_FILES) {
    const blocks = blocksIn(file);
    const spans = blocks.flatMap((block) =>
      (block.kind === "code" ? [] : linesOf(block)).flatMap(spansOf),
    );
    for (const { kind, text } of spans) {
      for (const sign of kind === "code" ? (text.match(SIGN) ?? []) : []) explained.add(sign);
    }
    const shown = codeIn(blocks, "tla").join("\n").match(SIGN) ?? [];
    expect(
      shown.filter((sign) => !explained.has(sign)),
      file,
    ).toEqual([]);
  }
});

function linesOf(block: ReturnType<typeof blocksIn>[number]): readonly string[] {
  if (block.kind === "list") return block.items;
  if (block.kind === "table") return block.rows.flat();
  return block.kind === "figure" || block.kind === "code" ? [] : [block.text];
}

test("outputs show real times, and no word in their place", () => {
  expect(PAGE_FILES.filter((file) => /\b(TIME|RATE)\b/.test(textOf(file)))).toEqual([]);
});

test("each lesson is in the list of lessons, and its chapter links to it", () => {
  const listed = [...textOf("lessons.md").matchAll(/^### (.+)\n\n(.+)$/gm)];
  expect(listed.map(([, id, line]) => [id, line])).toEqual(
    LESSONS.map(({ id, title, about }) => [id, `[${title}](lessons.md#${id}): ${about}`]),
  );
  for (const { file, title, lessons } of CHAPTERS) {
    expect(blocksIn(file)[0]).toMatchObject({ text: title });
    for (const lesson of lessons) {
      expect(textOf(file)).toContain(`[${lesson.title}](lessons.md#${lesson.id})`);
      expect(bookAddress(lesson)).toBe(`#book=${file}`);
    }
  }
});

test("the contents link to every page, each chapter to the next, and some page to each figure", () => {
  for (const file of PAGE_FILES.filter((each) => each !== "README.md")) {
    expect(textOf("README.md")).toContain(`](${file})`);
  }
  for (const [index, file] of CHAPTER_FILES.slice(1).entries()) {
    expect(textOf(CHAPTER_FILES[index] ?? "")).toContain(`](${file})`);
  }
  for (const file of Object.keys(FILES).filter((each) => each.startsWith("figures/"))) {
    expect(PAGE_FILES.map(textOf).join()).toContain(`](${file})`);
  }
});

describe("the site", () => {
  test.each(PAGE_FILES)("reads all Markdown of %s", (file) => {
    const spans = blocksIn(file).flatMap(linesOf).flatMap(spansOf);
    const unread = spans.filter(
      ({ kind, text }) => kind === "text" && /[`*_|\n<>]|\]\(/.test(text),
    );
    expect(unread).toEqual([]);
  });

  test("keeps empty lines in code, and a bar in a table's cell", () => {
    expect(blocksOf('<a id="old"></a>\n\nText')).toEqual([{ kind: "paragraph", text: "Text" }]);
    expect(blocksOf("```tla\na\n\nb\n```\n\n| x | y |\n|---|---|\n| `\\|->` | z |\n")).toEqual([
      { kind: "code", language: "tla", text: "a\n\nb" },
      {
        kind: "table",
        rows: [
          ["x", "y"],
          ["`|->`", "z"],
        ],
      },
    ]);
  });

  test.each([
    ["03-terms.md", "#book=03-terms.md"],
    ["answers.md#exercise-2", "#book=answers.md&at=exercise-2"],
    ["#chapters", "#book=README.md&at=chapters"],
    ["lessons.md#why", "#lesson=why"],
    ["https://learntla.com", "https://learntla.com"],
    ["../teach.md", "#manual=docs/teach.md"],
    ["../../README.md#install", "#manual=README.md&at=install"],
    ["../../spec/Raft.tla", null],
  ])("turns the link %s into %s", (target, address) => {
    expect(addressOf(target, "README.md")).toBe(address);
  });
});
