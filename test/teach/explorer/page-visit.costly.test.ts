/** The site never shows an old verdict, and loses no work. Its address follows the reader. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Locator, Page } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { tasksOf } from "../../../src/teach/explorer/page/book/work/tasks.ts";
import { workAddress } from "../../../src/teach/explorer/page/book/work/work-link.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { FILES } from "../../docs/book/book.ts";
import { CHROMIUM, sharedChromium, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { benchOf, press, write } from "./bench-actions.ts";
import { PAGE_URL, shownPage } from "./shown-page.ts";

const STEPS = readFileSync("spec/examples/replication.ndjson", "utf8");
const ELECTION = STEPS.split("\n").slice(0, 2).join("\n");
const CALLS = readFileSync("docs/examples/votes-twice.ndjson", "utf8").split("\n");

async function drop(on: Locator, name: string, text: string): Promise<void> {
  await on.evaluate(
    (element, file) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([file.text], file.name));
      const { x, y } = element.getBoundingClientRect();
      const at = { clientX: x + 5, clientY: y + 5 };
      element.dispatchEvent(
        new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true, ...at }),
      );
    },
    { name, text },
  );
}

const dropTrace = (page: Page, text: string) => drop(page.locator("body"), "run.ndjson", text);
const bannerWith = (page: Page, text: string) => page.locator(".banner", { hasText: text });
const clickLink = (page: Page, name: string) =>
  page.getByRole("link", { name, exact: true }).first().click();

describe.skipIf(CHROMIUM === null)(`a visit of the site in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test("a file without a verdict does not get that of the file before it", async () => {
    const page = await chromium.open();
    await dropTrace(page, STEPS);
    await bannerWith(page, "PASSED, certified").waitFor();

    await dropTrace(page, "not JSON\n");

    await bannerWith(page, "NO VERDICT run.ndjson").waitFor();
    expect(await page.locator("body").innerText()).not.toContain("PASSED");
  });

  test.each([
    ["steps", ELECTION],
    ["calls", CALLS.slice(0, 2).join("\n")],
  ])("a pass of %s without a commit says that little was seen", async (_, trace) => {
    const page = await chromium.open();
    await dropTrace(page, trace);
    expect(await bannerWith(page, "PASSED").innerText()).toMatch(/little was seen: .*no commit/);
  });

  test("Back and a reload lead to the same page of a lesson", async () => {
    const page = await chromium.openAt(`${PAGE_URL}#lesson=why`);
    await page.emulateMedia({ reducedMotion: "reduce" });
    await press(page, "Lessons");
    await page.getByRole("button", { name: /Figure 8, with the rule/ }).click();
    await page.locator(".lesson button.primary").click();
    await page.waitForURL(/#lesson=(?!why).*&page=2$/);
    const address = page.url();

    await clickLink(page, "Book");
    await page.locator("main.book").waitFor();
    await page.goBack();
    await page.locator(".lesson", { hasText: "Figure 8, with the rule" }).waitFor();
    await page.reload();
    await page.locator(".lesson", { hasText: "Figure 8, with the rule" }).waitFor();

    expect(page.url()).toBe(address);
  });

  test("Back leads from a lesson and from a new cluster to the reader's own run", async () => {
    const page = await chromium.openAt(PAGE_URL);
    await page.evaluate(() => location.assign("#n=3"));
    await page.locator(".app").waitFor();
    await page.keyboard.press("r");
    const run = page.getByText("step 10 of 10");
    await run.waitFor();
    const logs = await page.locator(".logs").innerText();

    await press(page, "Lessons");
    await page.getByRole("button", { name: /^A split vote/ }).click();
    await page.locator(".lesson").waitFor();
    await page.goBack();
    await run.waitFor();
    await page.getByLabel("Begin a new cluster").selectOption("5");
    await page.locator("[data-server=s5]").waitFor();
    await page.goBack();

    await run.waitFor();
    expect(await page.locator(".logs").innerText()).toBe(logs);
    await page.goBack();
    await page.locator("main.front").waitFor();
  });

  test("a link and a result of the search lead to their section a second time", async () => {
    const page = await chromium.open("#manual");
    const search = async () => {
      await page.getByRole("searchbox").fill("Z3 wheel");
      await page.locator("search").getByRole("link").first().click();
    };
    const heading = page.getByRole("heading", { name: "Which z3 runs" });
    const isInView = () =>
      heading.evaluate((it) => {
        const { top } = it.getBoundingClientRect();
        return top > -1 && top < innerHeight;
      });
    const followLink = () =>
      page.evaluate(() => {
        const link = Object.assign(document.createElement("a"), { href: location.hash });
        document.querySelector("main")?.appendChild(link).click();
      });
    for (const follow of [search, search, followLink]) {
      await follow();
      await expect.poll(isInView, { timeout: 100_000 }).toBe(true);
      await page.evaluate(() => scrollTo(0, 0));
      expect(await isInView()).toBe(false);
    }
  });

  test("the front page opens a trace, and Back leads to it again", async () => {
    const page = await chromium.open("#home");
    await page.getByLabel("Open a trace").setInputFiles("spec/examples/replication.ndjson");
    await bannerWith(page, "PASSED, certified").waitFor();

    await clickLink(page, "Manual");
    await page.locator("main.book").waitFor();
    await page.goBack();

    expect(await bannerWith(page, "PASSED").innerText()).toContain("replication.ndjson");
    await clickLink(page, "Lockstep");
    await page.locator("main.front").waitFor();
  });

  test("an editor inserts a dropped text, and leaves a trace to the page", async () => {
    const page = await chromium.openAt(`${PAGE_URL}#book=specs/Exercise1.tla`);
    const bench = benchOf(page, "Exercise 1b");
    await write(bench, "mine");

    await drop(bench.getByRole("textbox"), "notes.txt", "dropped ");
    await bench.getByRole("textbox").filter({ hasText: "dropped" }).waitFor();
    await drop(bench.getByRole("textbox"), "run.ndjson", STEPS);
    await bannerWith(page, "PASSED, certified").waitFor();

    const stored = await page.evaluate(() => Object.values(localStorage).join());
    expect(stored).toContain("dropped ");
    expect(stored).not.toContain("Timeout");
  });

  test("the work of a link that was kept and edited survives a reload", async () => {
    const task = tasksOf(FILES).find(({ title }) => title === "Exercise 1b");
    if (task === undefined) throw new Error("The book has no exercise 1b.");
    const [file = ""] = Object.keys(task.given);
    const page = await chromium.openAt(PAGE_URL + workAddress(task, { [file]: "theirs" }));
    await press(page, "Keep it as my work");
    await write(benchOf(page, task.title), "my edit");

    await page.reload();

    await bannerWith(page, "your own work").waitFor();
    expect(await benchOf(page, task.title).innerText()).toContain("my edit");
    expect(await page.getByRole("button", { name: "Replace my work" }).count()).toBe(0);
  });

  test("the search has a page of that title first, and Back keeps the words", async () => {
    const page = await chromium.open("#manual");
    const field = page.getByRole("searchbox");
    const first = page.locator(".manual-search a").first();
    for (const query of ["chaos test", "chaos testing", '"chaos test"']) {
      await field.fill(query);
      expect(await first.innerText()).toBe("The chaos test");
    }

    await first.click();
    await page.getByRole("heading", { name: "The chaos test", exact: true }).waitFor();
    await page.goBack();

    await first.waitFor();
    expect(await field.inputValue()).toBe('"chaos test"');
  });

  test("a reload keeps the place in a chapter, and the theme", async () => {
    const page = await chromium.openAt(`${PAGE_URL}#book=03-terms.md`);
    await page.locator(".book h2").first().waitFor();
    await page.getByTitle("Light or dark").click();
    await page.mouse.wheel(0, 2000);
    await page.waitForFunction(() => history.state?.scrolled > 1500);

    await page.reload();

    await page.waitForFunction(() => scrollY > 1500);
    expect(await page.locator("html").getAttribute("data-theme")).toBe("dark");
  });

  test("a double click on Check is one check", async () => {
    const bench = benchOf(await chromium.open("#book=specs/Exercise1.tla"), "Exercise 1b");
    await write(bench, "MayAccept == \\A t \\in Server : copy[t] = None");

    await bench.getByRole("button", { name: "Check", exact: true }).dblclick();

    await bench.locator(".verdict-line").waitFor();
    expect(await bench.locator(".result").getAttribute("data-result")).toBe("right");
  });

  test("a part of the page that is missing is not blamed on the trace", async () => {
    const site = join(chromium.folder, "site");
    await lockstepAgain(["explore", "--out", `${site}/`]);
    rmSync(join(site, "lockstep-part-traces.js"));
    // Not by `openAt`, for which a request that fails is a fault.
    const page = await (await sharedChromium()).newPage();
    onTestFinished(() => page.close());
    await page.goto(pathToFileURL(join(site, "index.html")).href);
    await page.locator("main").waitFor();

    await dropTrace(page, CALLS.join("\n"));

    const note = await bannerWith(page, "could not be loaded").innerText();
    expect(note).toMatch(/^The page has failed/);
    expect(note).not.toContain("permissions");
  });
});
