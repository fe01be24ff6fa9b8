/** The long cases of page-calls.costly.test.ts. */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { describe, expect, test } from "vitest";
import { CHROMIUM, WITHOUT_CHROMIUM } from "../../support/browser.ts";
import { shownPage } from "./shown-page.ts";

describe.skipIf(CHROMIUM === null)(`a handler trace in Chromium${WITHOUT_CHROMIUM}`, () => {
  const chromium = shownPage();

  test.each([
    ["docs/examples/votes-twice.ndjson", /does not allow call 4.*VoteIsFree is false/s],
    ["docs/examples/wire-votes-twice.ndjson", /does not allow.*wire-votes-twice.ndjson:\d/s],
    ["test/peers/recorded/etcd-tracer.ndjson.gz", /calls\. PASSED, certified\. Unread: /],
  ])("%s can be dropped on the front page", async (path, shown) => {
    const page = await chromium.open("#home");
    const drop = ([name = "", base64 = ""]: readonly string[]): void => {
      const dataTransfer = new DataTransfer();
      const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
      dataTransfer.items.add(new File([bytes], name));
      document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true }));
    };
    await page.evaluate(drop, [basename(path), readFileSync(path, "base64")]);
    await page.locator(".banner:not(.note)").getByText(basename(path).replace(".gz", "")).waitFor();
    expect(await page.locator(".app").innerText()).toMatch(shown);
  });

  test("each trace that chapter 12 checks opens from its command, and Back returns", async () => {
    const page = await chromium.open("#book=12-traces.md");
    for (const [index, verdict] of ["every one a step of the spec", "not allow call 4"].entries()) {
      await page.getByRole("button", { name: "Step through this trace" }).nth(index).click();
      await page.locator(".banner").getByText(verdict).waitFor();
      await page.goBack();
    }
    await page.getByRole("heading", { name: "From spec to code" }).waitFor();
  });
});
