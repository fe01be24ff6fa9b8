/** Printing, hidden results and the sheets of questions, in the page. */
import { describe, expect, onTestFinished, test } from "vitest";
import { makeSheet } from "../../../src/teach/explorer/sheets/sheet.ts";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { countPages, DARK_ON_WHITE, findSwitch, readPaper } from "./page-lecture.setup.ts";
import { shownPage } from "./shown-page.ts";

describe.skipIf(CHROMIUM === null)(`a lecture in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test("the handout fills one sheet of A4 or Letter, also from the dark theme", async () => {
    const page = await chromium.open("#book=summary.md");
    await page.emulateMedia({ colorScheme: "dark" });
    await page.getByRole("heading", { name: "Raft on one page" }).waitFor();
    const paper = await readPaper(page);
    expect(paper).toMatchObject({ controls: [], colours: DARK_ON_WHITE });
    expect(paper.points).toBeGreaterThanOrEqual(9);
    expect(paper.text).toContain("RestartFromSnapshot");
    expect(await countPages(page, "A4")).toBe(2);
    expect(await countPages(page, "Letter")).toBe(2);
  });

  test("the switch hides a result until its check has run, and a figure then prints whole", async () => {
    const page = await chromium.open("#book=01-copies.md");
    const verdicts = page.getByText("Agreement is violated");
    await findSwitch(page).check();
    onTestFinished(() => findSwitch(page).uncheck());
    await page.getByRole("button", { name: "Show the result" }).waitFor();
    expect(await page.locator("main").textContent()).not.toContain("violated");
    expect(await page.locator("figure").count()).toBe(0);

    await page.getByRole("button", { name: "Check", exact: true }).click();
    await page.locator("figure").getByText("State 1 of 3").waitFor();
    await page.getByRole("heading", { name: "Exercises" }).waitFor();
    expect(await readPaper(page)).toMatchObject({ controls: [], states: 3 });

    await findSwitch(page).uncheck();
    await page.locator("figure").getByText("State 3 of 3").waitFor();
    await findSwitch(page).check();
    await page.getByRole("button", { name: "Show the result" }).waitFor();
    expect(await verdicts.count()).toBe(0);
  });

  test("the switch also hides the results of a page that is no chapter", async () => {
    const page = await chromium.open("#book=writes.md");
    const verdicts = page.locator("pre", { hasText: "is violated" });
    await verdicts.first().waitFor();
    await findSwitch(page).check();
    onTestFinished(() => findSwitch(page).uncheck());
    await page.getByRole("button", { name: "Show the result" }).waitFor();
    expect(await page.locator("main").textContent()).not.toContain("violated");

    await page.getByRole("button", { name: "Show the result" }).click();
    await verdicts.first().waitFor();
    expect(await verdicts.count()).toBe(1);
  });

  test("a seed gives its sheet, and the answers print apart", async () => {
    const page = await chromium.open("#book=sheets.md&seed=7");
    const expectLogs = async (seed: number) => {
      await page.getByRole("heading", { name: `Sheet ${seed} ` }).waitFor();
      expect(await page.locator(".sheet .logs tbody tr").allTextContents()).toEqual(
        makeSheet(seed).servers.map(({ id, currentTerm, log }) => id + currentTerm + log.join("")),
      );
    };
    await expectLogs(7);
    await page.getByLabel("Seed").fill("x");
    await page.getByRole("alert").getByText("A seed is a whole number").waitFor();
    await page.getByLabel("Seed").fill("42");
    await expectLogs(42);
    expect(page.url()).toMatch(/#book=sheets\.md&seed=42$/);

    const paper = await readPaper(page);
    expect(paper.controls).toEqual([]);
    expect(paper.text).not.toContain("Answers");
    await page.getByRole("button", { name: "Show the answers" }).click();
    await page.getByRole("heading", { name: "Answers to sheet 42" }).waitFor();
    expect(await countPages(page, "Letter")).toBe(2);
  });
});
