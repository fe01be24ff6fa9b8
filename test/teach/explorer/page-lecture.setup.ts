/** What the tests of printing and of hidden results share. */
import type { Page } from "playwright-core";

/** Prints the page, and counts the pages of the PDF. */
export async function countPages(page: Page, format: "A4" | "Letter"): Promise<number> {
  const pdf = await page.pdf({ format });
  return pdf.toString("latin1").match(/\/Type \/Page\b/g)?.length ?? 0;
}

/** Lays the page out for paper, as the browser does when it prints, and says what it then shows. */
export async function readPaper(page: Page) {
  await page.emulateMedia({ media: "print" });
  const paper = await page.evaluate(() => {
    window.dispatchEvent(new Event("beforeprint"));
    const listShown = (selector: string) =>
      [...document.querySelectorAll(selector)].filter((part) => part.checkVisibility());
    const main = getComputedStyle(document.querySelector("main") ?? document.body);
    const shown = {
      controls: listShown("button, nav, input:not([type=radio])").map((it) => it.outerHTML),
      states: listShown("figure .panel").length,
      pictures: listShown("figure img").map((image) => getComputedStyle(image).filter),
      colours: [main.color, getComputedStyle(document.body).backgroundColor],
      points: Number.parseFloat(main.fontSize) * 0.75,
      // biome-ignore lint/performance/useDomNodeTextContent: only the printed text counts
      text: document.body.innerText,
    };
    window.dispatchEvent(new Event("afterprint"));
    return shown;
  });
  await page.emulateMedia({ media: null });
  return paper;
}

export const DARK_ON_WHITE = ["rgb(27, 28, 32)", "rgb(255, 255, 255)"];

export const findSwitch = (page: Page) => page.getByRole("switch", { name: "Hide results" });
