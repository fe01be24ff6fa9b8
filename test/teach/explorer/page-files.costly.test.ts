/** Each opened trace has its own row, verdict and questions. */
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync, zstdCompressSync } from "node:zlib";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/run/library.ts";
import { accessibilityFaults, CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { PAGE_URL, PHONE, shownPage } from "./shown-page.ts";

const toFile = (name: string, content: string | Buffer) => ({
  name,
  mimeType: "text/plain",
  buffer: Buffer.from(content),
});
const readFile = (path: string) => toFile(basename(path), readFileSync(path));
const example = (name: string) => readFile(`docs/examples/${name}.ndjson`);
const GOOD = readFileSync("docs/examples/three-servers.ndjson", "utf8");
const BAD = readFileSync("docs/examples/votes-twice.ndjson", "utf8");

const pick = (page: Page, ...files: ReturnType<typeof toFile>[]) =>
  page.getByLabel("Open a trace").setInputFiles(files);
const findHeadline = (page: Page, name = "") =>
  page.locator(".banner[data-verdict]", { hasText: name });
const findRows = (page: Page) =>
  page.getByRole("navigation", { name: "The opened traces" }).getByRole("button");

/** The verdict and the name of each row. */
async function readRows(page: Page): Promise<readonly string[]> {
  await findRows(page).first().waitFor();
  return await findRows(page).evaluateAll((rows) =>
    rows.map((row) => `${row.dataset.verdict} ${row.querySelector("b")?.textContent}`),
  );
}

describe.skipIf(CHROMIUM === null)(`opened files in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test("a question stands under NO VERDICT, without the properties of another run", async () => {
    const page = await chromium.open("#lesson=figure-8-forgotten&page=7");
    await page.getByRole("button", { name: "leave the lesson" }).click();
    await page.locator(".property-button.violated").first().waitFor();

    await pick(page, example("begins-late"));

    expect(await findHeadline(page).innerText()).toMatch(/^NO VERDICT begins-late\.ndjson/);
    expect(await page.locator("main").innerText()).toContain("in the middle of a run");
    expect(await page.locator(".property-button, .stage").count()).toBe(0);
  });

  test("each trace has the row of the command, and a click shows it", async () => {
    const paths = [
      ...["three-servers", "begins-late", "votes-twice", "wire-votes-twice", "two-leaders"].map(
        (name) => `docs/examples/${name}.ndjson`,
      ),
      "spec/examples/election.ndjson",
      "test/trace-check/assumptions/samples/voteForRival.ndjson",
      "LICENSE",
    ];
    const { rows } = await checkTraces(paths);
    const expected = rows.map(({ verdict, name }) => `${verdict} ${basename(name)}`);
    expect(new Set(rows.map(({ verdict }) => verdict)).size).toBe(4);
    const page = await chromium.open();

    await pick(page, ...paths.map(readFile));

    const shown = await readRows(page);
    expect(shown.toSorted()).toEqual(expected.toSorted());
    expect(await findHeadline(page).getAttribute("data-verdict")).toBe("FAILED");
    for (const [position, row] of shown.entries()) {
      await findRows(page).nth(position).click();
      const [, verdict, name] = /^(.*) (\S+)$/.exec(row) ?? [];
      expect(await findHeadline(page, name).innerText()).toContain(verdict);
      expect(await findHeadline(page).getAttribute("data-verdict")).toBe(verdict);
    }
  });

  /** Drops a folder with a good trace and these files. @returns its path, and the page */
  async function dropFolder(files: Readonly<Record<string, string | Buffer>>) {
    const folder = mkdtempSync(join(chromium.folder, "dropped-"));
    for (const [name, content] of Object.entries({ "good.ndjson": GOOD, ...files }))
      writeFileSync(join(folder, name), content);
    const page = await chromium.open();
    const devTools = await page.context().newCDPSession(page);
    const data = { items: [], files: [folder], dragOperationsMask: 1 };
    for (const type of ["dragEnter", "dragOver", "drop"] as const)
      await devTools.send("Input.dispatchDragEvent", { type, x: 300, y: 300, data });
    return { folder, page };
  }

  test("each file that turns a folder red for the command has a red row", async () => {
    const files = {
      "trace-n2": BAD,
      "n2.out": BAD,
      "run.trace": BAD,
      "run.data": BAD,
      "notes.md": `It has failed:\n${BAD}`,
      "raft.log.1": BAD.slice(BAD.indexOf("\n") + 1),
      "good.ndjson.1": '{"server":"n1","out":{"kind":"vote","epoch":1}}\n',
      "broken.log": BAD.replace("{", "{,"),
      "raft.log.zst": zstdCompressSync(BAD),
    };
    const { folder, page } = await dropFolder(files);
    const { rows } = await checkTraces(folder);

    const red = (await readRows(page)).filter((row) => !row.startsWith("PASSED"));

    const names = Object.keys(files).toSorted();
    const redOfCommand = rows.filter(({ accepted }) => !accepted);
    expect(redOfCommand.map(({ name }) => basename(name)).toSorted()).toEqual(names);
    expect(red.map((row) => basename(row)).toSorted()).toEqual(names);
  });

  test("a source file, a program's own log, a copy and a trace that is put aside get no row", async () => {
    const { folder, page } = await dropFolder({
      "other.ndjson": GOOD,
      "logger.py": `HEADER = '${GOOD.split("\n")[0]}'\n`,
      "server.log": '{"level":"info","term":2,"state":"leader"}\n',
      "good.ndjson.gz": gzipSync(GOOD),
      "bad.ndjson.disabled": BAD,
    });

    const passed = ["good", "other"].map((it) => `PASSED ${basename(folder)}/${it}.ndjson`);
    expect(await readRows(page)).toEqual(passed);
    expect((await checkTraces(folder)).passed).toBe(true);
  });

  test("a good file is not blamed for another, and an answer is for one trace", async () => {
    const page = await chromium.open();
    const other = { ...example("begins-late"), name: "other.ndjson" };
    await pick(page, example("three-servers"), example("begins-late"), other);
    await findHeadline(page, "NO VERDICT begins-late.ndjson").waitFor();

    await page.getByRole("button", { name: "Check with --late-start" }).click();

    await findHeadline(page, "PASSED").waitFor();
    expect(await readRows(page)).toEqual([
      "PASSED begins-late.ndjson",
      "NO VERDICT other.ndjson",
      "PASSED three-servers.ndjson",
    ]);
    await page.getByRole("button", { name: "Take it back" }).click();
    await findHeadline(page, "NO VERDICT begins-late.ndjson").waitFor();
    expect(await accessibilityFaults(page)).toEqual([]);
  });

  test("a guessed name can be confirmed, and the trace then fails", async () => {
    const page = await chromium.open();
    await pick(page, example("own-names"));

    await page.getByRole("button", { name: "--read AppendEntries:leaderCommit=decided" }).click();

    await findHeadline(page, "FAILED own-names.ndjson").waitFor();
    expect(await page.locator(".divergence").innerText()).toContain("IsCommitted");
  });

  test("a failure has the word FAILED, and the colour of a violated property", async () => {
    const page = await chromium.open("#lesson=figure-8-forgotten&page=7");
    const readColour = (selector: string) =>
      page
        .locator(selector)
        .first()
        .evaluate((it) => getComputedStyle(it).backgroundColor);
    const red = await readColour(".property-button.violated");
    await page.getByRole("button", { name: "leave the lesson" }).click();
    await pick(page, example("three-servers"));
    const ofPass = await readColour('.banner[data-verdict="PASSED"]');

    await pick(page, example("votes-twice"));

    const word = findHeadline(page, "votes-twice").getByText("FAILED");
    expect(await word.evaluate((it) => getComputedStyle(it).color)).toBe(red);
    expect(await readColour(".banner[data-verdict]")).not.toBe(ofPass);
  });

  test("long names leave the page as wide as a phone", async () => {
    const page = await chromium.open("#n=3", PHONE);
    const rename = (name: string) => ({ ...example(name), name: `${"x".repeat(120)}${name}` });
    await pick(page, ...["votes-twice", "begins-late", "three-servers"].map(rename));
    for (const [position, row] of (await readRows(page)).entries()) {
      await findRows(page).nth(position).click();
      await findHeadline(page, row.replace(/.* /, "")).waitFor();
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width);
    }
  });

  test("a result leaves the reader in the book, and Back leads to it", async () => {
    const page = await chromium.openAt(`${PAGE_URL}#n=3`);
    // The worker gets its files only when the reader has gone.
    await page.evaluate(() => {
      const { postMessage, terminate } = Worker.prototype;
      Worker.prototype.postMessage = function (job: unknown) {
        Reflect.set(window, "release", () => Reflect.apply(postMessage, this, [job]));
      };
      Worker.prototype.terminate = function () {
        terminate.call(this);
        Reflect.set(window, "hasEnded", true);
      };
    });
    await pick(page, example("votes-twice"));
    await page.waitForFunction("window.release !== undefined");
    await page.getByRole("link", { name: "Book" }).click();
    await page.locator("main.book h1").waitFor();

    await page.evaluate("release()");
    await page.waitForFunction("window.hasEnded");

    expect(await page.locator("main.book").count()).toBe(1);
    expect(page.url()).toMatch(/#book$/);
    await page.goBack();
    await findHeadline(page, "FAILED votes-twice.ndjson").waitFor();
  });

  test("a file that is no trace gets no advice on the form of a trace", async () => {
    const page = await chromium.open();
    const oneLine = JSON.stringify(JSON.parse(readFileSync("package.json", "utf8")));
    const headless = `${example("votes-twice").buffer}`.replace(/.*\n/, "");
    await pick(
      page,
      readFile("package.json"),
      toFile("one-line.json", oneLine),
      readFile("docs/book.png"),
      toFile("headless.ndjson", headless),
    );
    const texts = new Map<string, string>();
    for (const [position, row] of (await readRows(page)).entries()) {
      await findRows(page).nth(position).click();
      await findHeadline(page, row).waitFor();
      texts.set(row, await page.getByRole("region", { name: "Questions" }).innerText());
    }
    expect(texts.get("NO VERDICT headless.ndjson")).toContain("begins without a header");
    for (const name of ["package.json", "one-line.json", "book.png"]) {
      expect(texts.get(`NO VERDICT ${name}`)).toContain("This is no trace.");
      expect(texts.get(`NO VERDICT ${name}`)).not.toMatch(/rotated|hex/);
    }
  });
});
