import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import { isLong, sampled } from "../../sample.ts";
import { accessibilityFaults, CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { PAGE_URL, shownPage } from "./shown-page.ts";

/** Where the text of an element ends, before the elements in it. */
function endOfOwnText(element: Element): number {
  const range = document.createRange();
  range.selectNode(element.firstChild as Node);
  return range.getBoundingClientRect().right;
}

/**
 * The vertical distance of each list number from its title. A list marker has no rectangle, so a
 * temporary word at its position is measured.
 */
function numberOffsets(list: Element): readonly number[] {
  return [...list.querySelectorAll("li")].map((item) => {
    const title = item.querySelector("b")?.getBoundingClientRect().top ?? 0;
    const word = document.createElement("span");
    word.textContent = "1";
    item.style.whiteSpace = "nowrap";
    item.prepend(word);
    const { top } = word.getBoundingClientRect();
    word.remove();
    item.style.whiteSpace = "";
    return Math.abs(top - title);
  });
}

/** Sources that begin below the screen or are cut, and values that lie over a formula. */
function faultsOfSources(step: Element): readonly string[] {
  const texts = [...step.querySelectorAll(".source .text")];
  const isBelow = (texts[0] ?? step).getBoundingClientRect().top > window.innerHeight - 100;
  const cut = texts.filter(
    (text) => text.scrollWidth > text.clientWidth || text.scrollHeight > text.clientHeight,
  );
  const covering = [...step.querySelectorAll(".conjunct > .chip")].filter((chip) => {
    const { left, right, top, height } = chip.getBoundingClientRect();
    const formula = document.createRange();
    formula.setStart(chip.parentNode as Node, 0);
    formula.setEndBefore(chip);
    const middle = top + height / 2;
    return [...formula.getClientRects()].some(
      (box) => box.right > left + 1 && box.left < right && box.top < middle && box.bottom > middle,
    );
  });
  return [
    ...(isBelow ? ["below the screen"] : []),
    // A phone would then widen the whole page, and the controls at the bottom would be out of
    // sight.
    ...(document.documentElement.scrollWidth > window.innerWidth ? ["wider than the screen"] : []),
    ...[...cut, ...covering].map((each) => each.textContent ?? ""),
  ];
}

/** In the dark only the colours differ. `npm run test:long` looks at the narrow page too. */
const APPEARANCES = [
  ["light", 1440, null],
  ["dark", 1440, ["color-contrast"]],
  ...(isLong ? [["light", 390, null] as const] : []),
] as const;

describe.skipIf(CHROMIUM === null)(`the layout of the page in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();
  let page: Page;

  sampled(
    [
      [3, 1280, 800],
      [5, 1440, 900],
      [5, 1024, 700],
      [7, 1280, 720],
      [5, 390, 844],
    ],
    ([servers, width]) => servers === 7 || width === 390,
  )("the list of lessons beside %i servers covers nothing at %i x %i", async (n, width, height) => {
    page = await chromium.open(`#n=${n}`, { width, height });
    await page.keyboard.press("l");
    const list = page.getByRole("region", { name: "Lessons" });
    const logs = await page.locator(".logs tbody tr").last().boundingBox();
    const next = await page.getByText("What the drawing means").boundingBox();
    const close = await list.getByRole("button", { name: "close" }).boundingBox();
    if (logs === null || next === null || close === null) throw new Error("they are not there");
    expect(logs.y + logs.height).toBeLessThanOrEqual(next.y);
    // The close button does not touch the heading, and each number is beside its title.
    const heading = await list.getByRole("heading", { level: 2 }).evaluate(endOfOwnText);
    expect(close.x - heading).toBeGreaterThan(5);
    const distances = await list.evaluate(numberOffsets);
    expect(distances.length).toBe(LESSONS.length);
    expect(Math.max(...distances)).toBeLessThan(5);
  });

  test("the labels of the drawing can be read on a phone that is turned", async () => {
    page = await chromium.open("#lesson=figure-8&page=4", { width: 844, height: 390 });
    await page.setViewportSize({ width: 390, height: 844 });
    const isFitted = () =>
      page.locator(".stage").evaluate((stage) => {
        return (
          stage instanceof SVGSVGElement && stage.viewBox.baseVal.width <= stage.clientWidth + 10
        );
      });
    await expect.poll(isFitted).toBe(true);
  });

  sampled(
    [
      [1280, 720],
      [1920, 1080],
    ],
    (_, position) => position === 0,
  )("TLA+ does not wrap at %i x %i, and each value is visible", async (width, height) => {
    page = await chromium.open("#lesson=election&page=3", { width, height });
    await page.getByRole("button", { name: "Spec and code" }).click();
    const text = page.getByRole("region", { name: "The action in the specification" });
    const columns = await text.evaluate(
      (element) =>
        element.clientWidth / (0.6 * Number.parseFloat(getComputedStyle(element).fontSize)),
    );
    // No line of the spec is longer, so no formula wraps.
    expect(columns).toBeGreaterThan(102);
    const box = await text.boundingBox();
    for (const chip of await text.locator(".chip").all()) {
      const { x = 0, width: wide = 0 } = (await chip.boundingBox()) ?? {};
      expect(x + wide).toBeLessThanOrEqual((box?.x ?? 0) + (box?.width ?? 0));
    }
  });

  sampled(
    [
      [1280, 720],
      [390, 750],
    ],
    ([width]) => width === 390,
  )("no formula of a lesson is cut or covered at %i x %i", async (width, height) => {
    for (const { id, pages } of LESSONS.filter((each) =>
      isLong ? each.id !== "why" : each.id === "election",
    )) {
      for (let number = 1; number <= pages.length; number++) {
        page = await chromium.open(`#lesson=${id}&page=${number}`, { width, height });
        await page.evaluate(() =>
          document.querySelector<HTMLElement>(".lesson-only .source-toggle")?.click(),
        );
        expect(await page.locator(".step").evaluate(faultsOfSources), `${id} ${number}`).toEqual(
          [],
        );
      }
    }
  });

  test("on a phone, a line of TLA+ that wraps stays to the right of its beginning", async () => {
    page = await chromium.open("#lesson=election&page=3", { width: 390, height: 844 });
    await page.getByRole("button", { name: "Spec and code" }).click();
    const line = page.locator(".line", { hasText: "VoteIsFree(s, m" }).locator(".conjunct");
    const [first = 0, wrapped = 0] = await line.evaluate((formula) => {
      const begin = formula.parentElement?.querySelector(".indent")?.getBoundingClientRect().x;
      return [begin, [...formula.getClientRects()][1]?.x];
    });
    expect(wrapped).toBeGreaterThan(first);
  });

  test("another lesson opens with its drawing, also after spec and code", async () => {
    page = await chromium.open("#lesson=split-vote&page=1", { width: 1280, height: 720 });
    await page.getByRole("button", { name: "Spec and code" }).click();
    page = await chromium.open("#lesson=election&page=1", { width: 1280, height: 720 });
    expect(await page.locator(".stage").isVisible()).toBe(true);
  });

  test("a new visitor sees what this is, a failure in motion, and where to start", async () => {
    page = await chromium.openAt(PAGE_URL);
    expect(await page.locator("h1").innerText()).toContain("Raft");
    await page.getByRole("button", { name: "Pause" }).waitFor();
    if (isLong) await page.getByText("Two leaders in one term").waitFor();
    await page.getByRole("link", { name: "Start with chapter 1" }).click();
    await page.getByRole("heading", { name: "1. Copies" }).waitFor();
    await page.goBack();
    await page.locator(".failure .server").first().waitFor();
  });

  test("the logs of Figure 8 are in sight on a phone", async () => {
    for (const number of isLong ? [1, 2, 3, 4, 5, 6, 7, 8] : [6]) {
      page = await chromium.open(`#lesson=figure-8&page=${number}`, { width: 390, height: 750 });
      for (const part of await page.locator(".logs :is(.entry, tbody th)").all()) {
        const { x = 0, y = 0, width = 0, height = 0 } = (await part.boundingBox()) ?? {};
        expect([x > 0, x + width < 380, y + height < 750], `page ${number}`).not.toContain(false);
      }
    }
  });

  test("the first lesson has few controls and no property, and leaving it shows all", async () => {
    page = await chromium.open("#lesson=why&page=1", { width: 1280, height: 720 });
    // Each page links to the front page and to the manual.
    const links = 'a:not([href="#home"], [href="#manual"])';
    const controls = page.locator(`button:enabled, select, input, summary, ${links}`);
    expect(await controls.count()).toBeLessThanOrEqual(7);
    expect(await page.locator(".property-button").count()).toBe(0);
    await page.getByRole("button", { name: "leave the lesson" }).click();
    await page.getByLabel("Begin a new cluster").waitFor();
    expect(await page.locator(".main-property").count()).toBe(5);
  });

  test("a joint phase shows its two sets until it ends", async () => {
    page = await chromium.open("#lesson=joint-consensus&page=3");
    expect(await page.locator(".joint-phase span").allTextContents()).toEqual([
      "old: s1 s2 s3",
      "new: s1 s4 s5",
    ]);
    page = await chromium.open("#lesson=joint-consensus&page=6");
    await page.locator(".joint-phase").waitFor({ state: "detached" });
  });

  test.each([
    ["add-server&page=3", "s4", "Learner"],
    ["joint-consensus&page=6", "s2", "removed"],
    ["add-server&page=1", "s4", "outside"],
  ])("at %s, %s is drawn as: %s", async (lessonPage, server, roleLabel) => {
    page = await chromium.open(`#lesson=${lessonPage}`);
    expect(await page.locator(`.stage [data-server=${server}]`).textContent()).toContain(roleLabel);
  });

  test("the code of Figure 8 shows its rule, and no old message stays", async () => {
    page = await chromium.open("#lesson=figure-8&page=5");
    await page.getByRole("button", { name: "Spec and code" }).click();
    const code = page.getByRole("region", { name: "The function in the implementation" });
    expect(await code.locator(".conjunct.false").allTextContents()).toEqual([
      "rules.entryIsOfThisTerm(server, index)✗ false",
    ]);
    page = await chromium.open("#lesson=figure-8-forgotten&page=7");
    expect(await page.locator(".stage [data-message]").count()).toBe(0);
  });

  sampled(
    [
      ["the beginning", "#n=3"],
      ["a lesson", "#lesson=figure-8-forgotten&page=7"],
      ["the rules", "#n=3&s=f-VoteIsFree.T1.T2"],
    ],
    ([what]) => what === "a lesson",
  )("axe finds nothing wrong with %s, light or dark, wide or narrow", async (_what, hash) => {
    for (const [colorScheme, width, rules] of APPEARANCES) {
      page = await chromium.open(hash, { width, height: 850 });
      await page.emulateMedia({ colorScheme });
      if (hash.includes("T1")) await page.keyboard.press("3");
      expect(await accessibilityFaults(page, rules), `${colorScheme} ${width}`).toEqual([]);
    }
  });
});
