/** What a reader does at a bench of the book. */
import type { Locator, Page } from "playwright-core";

export const benchOf = (page: Page, name: string) =>
  page.getByRole("group", { name, exact: true }).last();

export const press = (within: Locator | Page, name: string) =>
  within.getByRole("button", { name, exact: true }).first().click();

/** Replaces the text of the editor or the field, with the keyboard. */
export async function write(bench: Locator, text: string): Promise<void> {
  await bench.scrollIntoViewIfNeeded();
  await bench.getByRole("textbox").press("ControlOrMeta+a");
  await bench.page().keyboard.insertText(text);
}

/** Presses Check. @returns the kind of the result */
export async function check(bench: Locator): Promise<string | null> {
  await press(bench, "Check");
  await bench.locator(".verdict-line").waitFor();
  return await bench.locator(".result").getAttribute("data-result");
}
