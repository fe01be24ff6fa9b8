import { describe, expect, test } from "vitest";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { benchOf, check, write } from "./bench-actions.ts";
import { shownPage } from "./shown-page.ts";

describe.skipIf(CHROMIUM === null)(`work in the page in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test("a mistake in an exercise shows its line, and the corrected answer passes", async () => {
    const bench = benchOf(await chromium.open("#book=specs/Exercise1.tla"), "Exercise 1b");
    await write(bench, "MayAccept ==\n  \\A t in Server : copy[t] = None");
    expect(await check(bench)).toBe("error");
    expect(await bench.locator(".cm-line.mistaken").innerText()).toContain("t in Server");
    await write(bench, "MayAccept == \\A t \\in Server : copy[t] = None");
    expect(await check(bench)).toBe("right");
  });
});
