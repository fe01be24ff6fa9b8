// Takes the README's picture of the book, after `npm run build`.
// It is run by hand, since each machine draws its fonts differently.
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";

const ROOT = resolve(import.meta.dirname, "../..");
const PAGE = pathToFileURL(join(ROOT, "dist/src/teach/explorer/page.html"));

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
});
try {
  const page = await browser.newPage({ viewport: { width: 910, height: 590 } });
  page.setDefaultTimeout(0);
  await page.goto(`${PAGE}#book=06-figure-8.md`);

  const figure = page.locator("main figure").first();
  await figure.evaluate((element) => element.scrollIntoView({ block: "end" }));
  await page.evaluate("scrollBy(0, 12)");
  await page.screenshot({ path: join(ROOT, "docs/book.png"), animations: "disabled" });
} finally {
  await browser.close();
}
