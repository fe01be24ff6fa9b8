import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { shownPage } from "./shown-page.ts";

describe.skipIf(CHROMIUM === null)(`a handler trace in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test("opens at the call that fails, and goes back to the one before", async () => {
    const file = join(chromium.folder, "calls.html");
    const args = ["explore", "docs/examples/votes-twice.ndjson", "--out", file];
    expect((await lockstepAgain(args)).exitCode).toBe(0);
    const page = await chromium.openAt(`file://${file}`);
    const voter = page.locator(".stage [data-server=n2]");
    expect(await page.locator(".step").textContent()).toMatch(/ndjson:5.*VoteIsFree/);
    expect(await voter.textContent()).toContain("voted for n3");
    await page.keyboard.press("ArrowLeft");
    await page.getByText("The spec allows this call").waitFor();
    expect(await voter.textContent()).toContain("voted for n1");
  });
});
