/** What can be checked of the site without a browser. */
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { emptyPage } from "../../../src/cli/explore/page-text.ts";
import { siteOf } from "../../../src/cli/explore/site.ts";
import { EXERCISES } from "../../../src/teach/exercises/exercises.ts";
import { colouredParts } from "../../../src/teach/explorer/page/book/colouring.ts";
import { viewOfState } from "../../../src/teach/explorer/page/book/drawing/state-view.ts";
import { blocksOf, spansOf } from "../../../src/teach/explorer/page/book/markdown.ts";
import { tasksOf } from "../../../src/teach/explorer/page/book/work/tasks.ts";
import { workAddress, workOfLink } from "../../../src/teach/explorer/page/book/work/work-link.ts";
import { parseState } from "../../../src/tla/engine/printed-value.ts";
import { readManual } from "../../../tools/build/page.ts";
import { FILES } from "../../docs/book/book.ts";

const TASKS = tasksOf(FILES);

test("the whole page is under 2.5 MB, with book, manual and checker", () => {
  expect(Buffer.byteLength(emptyPage())).toBeLessThan(2_500_000);
});

test("the first screen needs at most 312 kB, compressed", () => {
  const { index, parts } = siteOf(emptyPage());
  expect(gzipSync(index).length).toBeLessThanOrEqual(312_000);
  expect([...parts.keys()].filter((file) => index.includes(`data-file="${file}?`))).toHaveLength(5);
});

test("every exercise and every spec of the book can be checked in the page", () => {
  const keys = TASKS.map(({ key }) => key);
  expect(EXERCISES.filter(({ id }) => !keys.includes(`exercise ${id}`))).toEqual([]);
  const checked = TASKS.flatMap(({ given, frame }) => [...Object.keys(given), frame?.file]);
  const specs = Object.keys(FILES).filter((path) => /\.(tla|cfg)$/.test(path));
  const unchecked = specs.filter((path) => !checked.includes(path.replace("specs/", "")));
  // These have no model. They are proved, which needs z3.
  expect(unchecked).toEqual(["specs/AnySize.tla", "specs/AnySizeProof.tla"]);
});

test("a link carries only texts of its task", () => {
  const [task] = TASKS;
  if (task === undefined) throw new Error("the book has no command");
  const read = (texts: object) => workOfLink(workAddress(task, { ...texts }).slice(6), TASKS);
  expect(read({ "Copies.tla": "é ∀ >>?" })).toEqual({ task, changed: { "Copies.tla": "é ∀ >>?" } });
  expect(read({ "Votes.tla": "a", "Copies.cfg": 1, constructor: "b" })?.changed).toEqual({});
  for (const damaged of ["", "%", btoa("null"), btoa('["exercise 99",{}]')])
    expect(workOfLink(damaged, TASKS)).toBeNull();
});

test("the drawing has every variable, and marks what has changed", () => {
  const stateOf = (role: string, log: string, votes: string) =>
    parseState(`/\\ role = (s1 :> "${role}" @@ s2 :> "follower") /\\ log = (s1 :> ${log} @@ s2 :> <<>>)
      /\\ seen = (s1 :> {1} @@ s2 :> {}) /\\ votes = ${votes} /\\ committed = <<1>>`);
  const { servers, messages, rows, rest } = viewOfState(
    stateOf("leader", "<<1, 2>>", "{[from |-> s2, to |-> s1, term |-> 2]}"),
    stateOf("candidate", "<<1>>", "{}"),
  );
  expect(servers.map(({ hasChanged }) => hasChanged)).toEqual([true, false]);
  expect(servers[0]).toMatchObject({
    labels: [{ name: "role", text: "leader", hasChanged: true }],
    log: [{ hasChanged: false }, { number: 2, hasChanged: true }],
    others: [{ name: "seen", text: "{1}", hasChanged: false }],
  });
  expect(messages).toMatchObject([{ from: "s2", to: "s1", label: "vote", term: 2, isNew: true }]);
  expect([...rows, ...rest].map(({ name }) => name)).toEqual(["committed", "votes"]);
});

test("the drawing marks the entries that a server's snapshot covers", () => {
  const { servers } = viewOfState(
    parseState(
      "/\\ log = (s1 :> <<1, 2>> @@ s2 :> <<1>>) /\\ snapshotIndex = (s1 :> 1 @@ s2 :> 0)",
    ),
  );
  const marks = servers.map(({ log }) => log?.map(({ isInSnapshot }) => isInSnapshot));
  expect(marks).toEqual([[true, false], [false]]);
});

test("TLA+ has colours, but not within a comment or a string", () => {
  const text = 'Go(s) == IF s \\in "IF" \\* THEN 1';
  const parts = colouredParts(text, "tla").map(
    ({ kind, start, end }) => `${kind} ${text.slice(start, end)}`,
  );
  expect(parts).toEqual([
    "defined Go",
    "keyword IF",
    "sign \\in",
    'string "IF"',
    "comment \\* THEN 1",
  ]);
});

test("the site reads all Markdown of the manual", () => {
  const pages = Object.entries(readManual()).filter(([path]) => path.endsWith(".md"));
  const unread = pages.flatMap(([path, page]) =>
    blocksOf(page)
      .flatMap((block) => {
        if (block.kind === "list") return block.items;
        if (block.kind === "table") return block.rows.flat();
        return block.kind === "figure" || block.kind === "code" ? [] : [block.text];
      })
      .flatMap(spansOf)
      .filter(({ kind, text }) => kind === "text" && /[`|\n]|\*\w|\]\(|<\/?[a-z!]/.test(text))
      .map(({ text }) => `${path}: ${text}`),
  );
  expect(unread).toEqual([]);
});
