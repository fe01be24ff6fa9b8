import { describe, expect, test } from "vitest";
import { describeTime, summarize } from "../../../src/fuzz/targets/core/elections/curves.ts";
import { runTrials } from "../../../src/fuzz/targets/core/elections/trial.ts";
import { MANUAL } from "../../../tools/build/page.ts";
import { PAGE_FILES } from "../../docs/book/book.ts";
import { isLong, sampled } from "../../sample.ts";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { WITH_RETRIES } from "../exercises/own-specs.ts";
import { benchOf, check, press, write } from "./bench-actions.ts";
import { shownPage } from "./shown-page.ts";

/** What is wider than the screen, or is a picture that was not loaded. */
async function faultsOfBook(): Promise<readonly string[]> {
  await Promise.allSettled([...document.images].map((image) => image.decode()));
  const broken = [...document.images].filter(({ naturalWidth }) => naturalWidth === 0);
  const cut = [...document.querySelectorAll(".book > *, .book pre, .state, .state .logs")].filter(
    (part) =>
      part.getBoundingClientRect().right > window.innerWidth ||
      // A wide table or picture scrolls by itself.
      (part.scrollWidth > part.clientWidth + 1 && !part.matches(".table, .image")),
  );
  return [...broken, ...cut].map((part) => part.outerHTML.slice(0, 100));
}

const ADDRESSES = [
  ...PAGE_FILES.map((file) => `#book=${file}`),
  ...MANUAL.filter((path) => path.endsWith(".md")).map((path) => `#manual=${path}`),
];

describe.skipIf(CHROMIUM === null)(`the book in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test("a figure is played in place, and a lesson leads back to its chapter", async () => {
    const page = await chromium.open("#book=01-copies.md");
    const figure = page.locator("figure");
    const states = figure.getByRole("img");
    await figure.getByText("Agreement is violated").waitFor();
    await figure.getByRole("button", { name: "Previous state" }).click();
    expect(await states.getAttribute("aria-label")).toContain("s1, copy red; s2, copy none");
    if (isLong) {
      await figure.getByRole("button", { name: "Play" }).click();
      await figure.getByText("Agreement is violated").waitFor();
    }
    await figure.getByRole("button", { name: "Show all" }).click();
    expect(await states.count()).toBe(3);
    await page.getByRole("link", { name: "Why consensus?" }).click();
    await page.locator(".app .stage").waitFor();
    await page.getByRole("link", { name: "Book" }).click();
    await page.getByRole("link", { name: "Copies.cfg" }).first().click();
    await page.getByRole("heading", { name: "Copies.cfg" }).waitFor();
    const chapters = page.getByRole("navigation", { name: "Chapters" });
    await chapters.getByRole("link", { name: "12. From spec to code" }).click();
    await page.getByRole("group", { name: "Exercise 12" }).getByText("mystery").waitFor();
  });

  test("a spec of the reader's own begins empty, and is checked in the page", async () => {
    const bench = benchOf(await chromium.open("#book=13-your-own-spec.md"), "Exercise 13");
    expect(await check(bench)).toBe("error");
    await bench.getByText("The file is empty.").waitFor();
    const checkText = async (text: string, verdict: string) => {
      await write(bench, text);
      await press(bench, "Check");
      await bench.getByText(verdict).waitFor();
    };
    await checkText(WITH_RETRIES.replace('!["B"] = m.n', '!["B"] = 0'), "A write is lost");
    expect(await bench.locator(".state").innerText()).toContain("Shard!counter");
    await checkText(WITH_RETRIES, "Your answer is right.");
  });

  test("the sliders of chapter 3 run elections on the core, and redraw the curve", async () => {
    const page = await chromium.open("#book=03-terms.md");
    const figure = page.locator(".elections");
    const move = (name: string, value: number) =>
      figure.getByRole("slider", { name }).fill(`${value}`);
    const readCurve = async () =>
      decodeURIComponent((await figure.getByRole("img").getAttribute("src")) ?? "").match(
        /d="[^"]+" fill="none"/,
      )?.[0];

    await move("Random extra time", 0);
    await figure.getByText("The median is over 10 s").waitFor();
    const flat = await readCurve();

    await move("Shortest timeout", 50);
    await move("Delay", 2);
    await move("Random extra time", 30);
    const { median, longest } = summarize(runTrials({ timeouts: [50, 80], delay: 2 }));
    const figures = `The median is ${describeTime(median)}. The longest is ${describeTime(longest)}.`;
    await figure.getByText(`Trials: 1,000. ${figures}`).waitFor();
    expect(await readCurve()).not.toBe(flat);
  });

  test("the manual has a sidebar, and a search that leads to a section", async () => {
    const page = await chromium.open("#manual");
    await page
      .getByRole("navigation", { name: "Pages" })
      .getByRole("link", { name: "The theorems" })
      .click();
    await page.getByRole("heading", { name: "What each rule is needed for" }).waitFor();
    await page.getByRole("searchbox").fill("z3 xyzzy");
    await page.getByText("No section has all these words.").waitFor();
    await page.getByRole("searchbox").fill("Z3 wheel");
    await page.locator("search").getByRole("link").first().click();
    await page.getByRole("heading", { name: "Which z3 runs" }).waitFor();
  });

  sampled([390, 1280], (width) => width === 390)(
    "nothing is cut at a width of %i",
    async (width) => {
      for (const address of isLong ? ADDRESSES : ["#book=12-traces.md"]) {
        const page = await chromium.open(address, { width, height: 720 });
        await page.locator(".book h1").waitFor();
        expect(await page.evaluate(faultsOfBook), address).toEqual([]);
      }
    },
  );
});
