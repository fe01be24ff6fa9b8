import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import type { Question } from "../../../src/teach/explorer/lessons/lesson.ts";
import { playLesson } from "../../../src/teach/explorer/model/script.ts";
import { isLong, thinned } from "../../sample.ts";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { namesIn } from "./lesson-claims.ts";
import { PAGE_URL, shownPage } from "./shown-page.ts";

/** 1920 x 1080 at 150 %, as on a projector, is the first as well. */
const SIZES = [
  [1280, 720, "light"],
  [1440, 900, "dark"],
  [390, 844, "light"],
] as const;

/** So many lessons are read in one page, one after the other. */
const LESSONS_PER_TEST = 4;
const RUNS = SIZES.flatMap(([width, height, scheme]) =>
  LESSONS.flatMap(({ id }, i) =>
    i % LESSONS_PER_TEST === 0 ? [[id, width, height, scheme, i] as const] : [],
  ),
);

/** Longer than the steps between any two pages take. */
const LONG_WAIT_MS = 60_000;

/** What is visible to a reader. */
interface Seen {
  readonly text: string;
  readonly violated: readonly string[];
  /** Rows of logs and buttons that are out of sight or covered, and labels under 12 px. */
  readonly faults: readonly string[];
  /** The steps that were shown since the last call of `look`. */
  readonly steps: readonly number[];
  readonly panel: string;
}

function look(): Seen {
  const bottom = document.querySelector(".controls")?.getBoundingClientRect().top ?? 0;
  const isSeen = (part: Element): boolean => {
    const box = part.getBoundingClientRect();
    return [box.top + 4, box.bottom - 4].every((y) => {
      const there = document.elementFromPoint(box.left + 12, y);
      return y > 0 && y < bottom && there !== null && part.contains(there);
    });
  };
  const sizeOf = (label: Element): number => {
    const scale = label instanceof SVGGraphicsElement ? (label.getScreenCTM()?.a ?? 0) : 1;
    return Number.parseFloat(getComputedStyle(label).fontSize) * scale;
  };
  const all = (selector: string): Element[] =>
    [...document.querySelectorAll(selector)].filter((each) => each.getClientRects().length > 0);
  // On a phone, the reader may scroll to the logs. They must not lie over the drawing.
  const rows = window.innerWidth > 640 ? ".logs tbody tr, " : "";
  const logs = document.querySelector(".logs")?.getBoundingClientRect() ?? new DOMRect();
  const covered = all(".stage .server").filter((server) => {
    const box = server.getBoundingClientRect();
    return box.bottom > logs.top && box.top < logs.bottom;
  });
  const parts = all(`${rows}.turn button, .picks button, .options li > button`);
  const isBelow = (part: Element): boolean => part.closest(".left > .options") !== null;
  const labels = all(".stage text, .logs th, .logs td, .logs td > *");
  const counter = document.querySelector<HTMLElement>(".position");
  const steps = new Set((counter?.dataset.seen ?? "").split(" ").filter(Boolean).map(Number));
  if (counter !== null) counter.dataset.seen = "";
  return {
    text: document.querySelector(".prose")?.textContent ?? "",
    violated: all(".property-button.violated").map(
      (property) => property.getAttribute("data-property") ?? "",
    ),
    faults: [
      ...covered.map((server) => `covered: ${server.textContent}`),
      ...parts
        .filter((part) => !isBelow(part) && !isSeen(part))
        .map((part) => `hidden: ${part.textContent}`),
      ...labels.filter((label) => sizeOf(label) < 12).map((label) => `small: ${label.textContent}`),
    ],
    steps: [...steps],
    panel: document.querySelector(".right")?.textContent ?? "",
  };
}

/** From here on, time passes only where a test says so, and the page notes each step that it shows. */
async function prepare(page: Page): Promise<void> {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto(`${PAGE_URL}#lesson=why`);
  await page.locator(".app").waitFor();
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(LONG_WAIT_MS);
  await page.evaluate(noteSteps);
}

function noteSteps(): void {
  const counter = document.querySelector<HTMLElement>(".position");
  if (counter === null) throw new Error("the page shows no step");
  let former = "0";
  const note = (): void => {
    const step = /\d+/.exec(counter.textContent ?? "")?.[0] ?? "";
    if (step !== former) counter.dataset.seen = `${counter.dataset.seen ?? ""} ${step}`;
    former = step;
  };
  new MutationObserver(note).observe(counter, {
    characterData: true,
    childList: true,
    subtree: true,
  });
}

/** The answer with the longest reply takes the most room. */
function longestAnswer({ answers }: Question): string {
  const [longest] = [...answers].sort((a, b) => b.because.length - a.because.length);
  return longest?.text ?? "";
}

describe.skipIf(CHROMIUM === null)(`the lessons in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage(prepare);
  let page: Page;

  // `npm test` reads the first lessons in a browser. It plays all of them without one.
  thinned(
    RUNS,
    (_, position) => position === 0,
    3,
  )(
    "the lessons from %s are read by keyboard at %i x %i, %s: no step is skipped, and nothing is hidden",
    // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
    async (first, width, height, colorScheme, begin) => {
      page = await chromium.open(begin === 0 ? "#n=3" : `#lesson=${first}`, { width, height });
      // Messages that move are seen by a test of their own, and by `npm run test:long` in each lesson.
      const reducedMotion = isLong ? "no-preference" : "reduce";
      await page.emulateMedia({ colorScheme, reducedMotion });
      await page.evaluate(look);
      const faults: string[] = [];
      for (const lesson of LESSONS.slice(begin, begin + LESSONS_PER_TEST)) {
        const { id, pages } = lesson;
        const { positions } = playLesson(lesson);
        let expected: readonly string[] = [];
        let step = 0;
        for (const [i, { text, violated, question }] of pages.entries()) {
          const where = `${id} ${i + 1}`;
          const note = (faultsThere: readonly string[]): void => {
            faults.push(...faultsThere.map((fault) => `${where}: ${fault}`));
          };
          if (begin === 0 || id !== first || i > 0) await page.keyboard.press("n");
          await page.clock.runFor(LONG_WAIT_MS);
          const seen = await page.evaluate(look);
          expect(seen.text, where).toBe(text);
          expected = violated ?? expected;
          expect([...seen.violated].sort(), where).toEqual([...expected].sort());
          // A lesson opens at its first page, and is played from there.
          const length = (positions[i] ?? 0) - step;
          if (i > 0)
            expect(seen.steps, where).toEqual(Array.from({ length }, (_, j) => step + j + 1));
          step += length;
          note(seen.faults);
          if (question !== undefined) {
            await page
              .getByRole("button", { name: longestAnswer(question), exact: true })
              .press("Enter");
            note((await page.evaluate(look)).faults);
          }
          // The remaining checks are alike for all pages, so `npm test` makes them on one.
          if (i !== 1 && !isLong) continue;
          const message = page.locator("[data-message]").first();
          if ((await message.count()) > 0) {
            await message.press("Enter");
            note((await page.evaluate(look)).faults);
            await page.keyboard.press("Escape");
          }
          const source = page.getByRole("button", { name: "Spec and code" });
          if (lesson === LESSONS[0]) continue;
          await source.press("Enter");
          const beside = await page.evaluate(look);
          if (width > 1000) note(beside.faults);
          note(
            [...namesIn(text)]
              .filter((name) => !beside.panel.includes(name))
              .map((name) => `no ${name}`),
          );
          await source.press("Enter");
        }
      }
      expect(faults).toEqual([]);
    },
  );

  test("the next page begins at its top, with the drawing", async () => {
    page = await chromium.open("#lesson=election&page=2", { width: 1280, height: 720 });
    await page.getByText("What the drawing means").click();
    const left = page.locator(".left");
    await expect.poll(() => left.evaluate(({ scrollTop }) => scrollTop)).toBeGreaterThan(0);
    await page.getByRole("button", { name: "Spec and code" }).click();
    await page.locator(".stage").waitFor({ state: "hidden" });
    await page.keyboard.press("n");
    await page.locator(".stage").waitFor();
    expect(await left.evaluate(({ scrollTop }) => scrollTop)).toBe(0);
  });

  test("a lesson shows what goes wrong without a rule, and is there again after it", async () => {
    const lesson = LESSONS.find(({ id }) => id === "lost-message");
    const last = lesson?.pages.at(-1);
    page = await chromium.open(`#lesson=lost-message&page=${lesson?.pages.length}`);
    await page.getByRole("button", { name: "See it go wrong" }).click();
    await page.clock.runFor(LONG_WAIT_MS);
    await page.getByText(/Violated: .*Committed On Majority/).waitFor();
    expect(await page.locator(".stage").isVisible()).toBe(true);
    await page.getByRole("button", { name: "back to the lesson" }).click();
    expect(await page.locator(".prose").textContent()).toBe(last?.text);
    expect(await page.locator(".property-button.violated").count()).toBe(0);
  });

  test("a message moves to its receiver before it is handled, unless less motion is asked for", async () => {
    page = await chromium.open("#lesson=election&page=2");
    await page.emulateMedia({ reducedMotion: "no-preference" });
    const message = page.locator('[data-message="s1:1:1"]');
    const before = await message.getAttribute("style");
    await page.keyboard.press("n");
    await page.clock.runFor(500);
    await page.locator(".prose", { hasText: "s1 asks s2 for its vote" }).waitFor();
    await page.getByText("step 1 of 7").waitFor();
    expect(await message.getAttribute("style")).not.toBe(before);
    await page.clock.runFor(500);
    await page.getByText("step 2 of 7").waitFor();
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.keyboard.press("Shift+ArrowLeft");
    await page.keyboard.press("n");
    await page.clock.runFor(500);
    await page.getByText("step 2 of 7").waitFor();
  });
});
