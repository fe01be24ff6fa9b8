/**
 * The switch that hides results, so that a class can vote first. The text after a check explains
 * its result, and the next design repairs it. So a chapter then ends at its first unchecked command.
 */
import { readSetting, writeSetting } from "../settings.ts";
import { store } from "../store.ts";
import { anchorOf, type Block } from "./markdown.ts";

const SETTING = "hides results";

/** Sets the switch as the reader has left it in this browser. */
export function restoreHiding(): void {
  store.set({ hidesResults: readSetting(SETTING) !== null });
}

/** Sets the switch. Turning it on hides again what earlier checks have shown. */
export function setHiding(hidesResults: boolean): void {
  store.set({ hidesResults, revealed: new Set() });
  writeSetting(SETTING, hidesResults ? "yes" : null);
}

/** Shows the result of a check, by the key of its task or by its command. */
export function reveal(key: string): void {
  const { hidesResults, revealed } = store.state;
  if (hidesResults) store.set({ revealed: new Set(revealed).add(key) });
}

/** The command of a block that also has its output. Null for any other block. */
export function findCommand(block: Block): string | null {
  if (block.kind !== "code" || block.language !== "console") return null;
  return /^\$ .+(?=\n)/.exec(block.text)?.[0] ?? null;
}

/**
 * The position of the first block whose result is hidden; -1 if there is none.
 *
 * @param keys for each block, the key of its check, or null
 * @param heading the heading that a link names. The class has come that far, so all before it shows.
 */
export function findHidden(
  blocks: readonly Block[],
  keys: readonly (string | null)[],
  heading: string | null,
): number {
  const { hidesResults, revealed } = store.state;
  if (!hidesResults) return -1;
  const start = blocks.findIndex(
    (block) => block.kind === "heading" && anchorOf(block.text) === heading,
  );
  return keys.findIndex((key, index) => index > start && key !== null && !revealed.has(key));
}
