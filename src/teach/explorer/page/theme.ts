/** Light or dark. Until the reader chooses, the page follows the system's setting. */
import { readSetting, writeSetting } from "./settings.ts";

/** Sets the theme as the reader has left it in this browser. */
export function restoreTheme(): void {
  const theme = readSetting("theme");
  if (theme !== null) document.documentElement.dataset.theme = theme;
}

export function toggleTheme(): void {
  const { dataset } = document.documentElement;
  const systemTheme = window.matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  dataset.theme = (dataset.theme ?? systemTheme) === "dark" ? "light" : "dark";
  writeSetting("theme", dataset.theme);
}
