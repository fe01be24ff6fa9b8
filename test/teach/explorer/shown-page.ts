/** The explorer's page in Chromium, for the tests of one file. */
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { PAGE } from "../../../tools/build/page.ts";
import { faultsOf, sharedChromium } from "../../support/browser.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

export interface ShownPage {
  /** A folder for what a test writes; it is removed at the end. */
  readonly folder: string;
  /**
   * Opens a link's hash in a tab that the tests of a file share, because loading the page takes
   * longer than most tests. An error in the page fails the test.
   */
  open(hash?: string, viewport?: { width: number; height: number }): Promise<Page>;
  /** Opens an address in a new tab, and reports each of its requests. */
  openAt(url: string, onRequest?: (url: string) => void): Promise<Page>;
}

/** The page as it was built. */
export const PAGE_URL: string = pathToFileURL(PAGE).href;

const WIDE = { width: 1440, height: 900 };

export const PHONE = { width: 390, height: 844 };

/** Shows another execution as a link does, whatever was done on the page before. */
function resetAndShow(hash: string): void {
  for (const each of document.querySelectorAll("details[open]")) each.removeAttribute("open");
  if (document.activeElement instanceof HTMLElement) document.activeElement.blur();
  window.history.replaceState(null, "", hash);
  window.dispatchEvent(new HashChangeEvent("hashchange"));
}

/**
 * Provides the page to the tests of the surrounding `describe`.
 *
 * @param prepare is called with the shared tab after it has loaded
 */
export function shownPage(prepare: (page: Page) => Promise<void> = async () => {}): ShownPage {
  const folder = makeTemporaryFolder();
  let shared: Page;
  const own: Page[] = [];
  const faults: (readonly string[])[] = [];

  const load = async (url: string, onRequest: (url: string) => void = () => {}): Promise<Page> => {
    const page = await (await sharedChromium()).newPage({ viewport: WIDE });
    page.setDefaultTimeout(100_000);
    faults.push(faultsOf(page));
    page.on("request", (request) => onRequest(request.url()));
    await page.goto(url);
    await page.locator("main").waitFor();
    return page;
  };
  beforeAll(async () => {
    shared = await load(PAGE_URL);
    await prepare(shared);
  });
  afterEach(async () => {
    expect(faults.flat()).toEqual([]);
    for (const page of own.splice(0)) await page.close();
  });
  afterAll(async () => {
    await shared.close();
  });
  return {
    get folder() {
      return folder;
    },
    open: async (hash = "#n=3", viewport = WIDE) => {
      await shared.setViewportSize(viewport);
      // Animations cost CPU time.
      await shared.emulateMedia({ colorScheme: "light", reducedMotion: "reduce" });
      await shared.evaluate(resetAndShow, hash);
      return shared;
    },
    openAt: async (url, onRequest) => {
      const page = await load(url, onRequest);
      own.push(page);
      return page;
    },
  };
}
