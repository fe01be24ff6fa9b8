/** The long cases of page-book.costly.test.ts. */
import { describe, expect, test } from "vitest";
import { accessibilityFaults, CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { shownPage } from "./shown-page.ts";

describe.skipIf(CHROMIUM === null)(`the book in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test.each([
    ["06b-append-entries.md&at=after-a-refusal", "After a rejection"],
    ["07-restarts.md&at=a-vote-on-disk", "A persistent vote"],
    ["summary.md&at=a-request-for-a-vote-arrives-handlerequestvoterequest", "RequestVote arrives"],
  ])("the released link %s leads to its renamed heading", async (address, name) => {
    const page = await chromium.open(`#book=${address}`);
    const heading = page.getByRole("heading", { name });
    await heading.waitFor();
    await expect.poll(async () => (await heading.boundingBox())?.y).toBeLessThan(300);
  });

  test.each(["light", "dark"] as const)(
    "text and figures can be read in the %s",
    async (colorScheme) => {
      for (const address of [
        "#home",
        "#book=01-copies.md",
        "#book=03-terms.md",
        "#book=06-figure-8.md",
        "#book=sheets.md",
        "#manual=docs/teach.md",
      ]) {
        const page = await chromium.open(address);
        await page.emulateMedia({ colorScheme });
        await page.locator("main h1").waitFor();
        expect(await accessibilityFaults(page), address).toEqual([]);
      }
    },
  );
});
