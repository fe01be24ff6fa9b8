/** What to do about a model that the compiled engine does not support. TLC may not run it either. */

import type { ErrorFacts } from "../../engine/errors.ts";
import { readModules } from "../../setup/read-modules.ts";
import { listLaterKeywords } from "./advice.ts";
import type { CustomModel } from "./types.ts";

/** The Community Modules whose text is only a placeholder. Their Java needs a later TLC. */
export const ONLY_JAVA: ReadonlySet<string> = new Set([
  "CSV",
  "IOUtils",
  "Json",
  "TLCExt",
  "Statistics",
  "GraphViz",
]);

/**
 * The advice that follows the compiled engine's message.
 *
 * @param command runs the model with TLC
 * @param isPinned whether that is the TLC which Lockstep downloads
 */
export function adviseOtherEngine(
  { reason }: ErrorFacts,
  custom: CustomModel,
  { command, isPinned }: { readonly command: string; readonly isPinned: boolean },
): string {
  if (reason?.code === "invalidModel") return "TLC rejects that too.";
  if (reason?.code === "beyondTlc")
    return "TLC cannot evaluate that either. Write it in another way, or replace its definition in the .cfg.";
  const modules = readModules(custom.model.module, [custom.folder, ...custom.libraries]).keys();
  const lacking = [
    ...[...modules].filter((name) => ONLY_JAVA.has(name)).map((name) => `the module ${name}`),
    ...listLaterKeywords(custom.configuration),
  ];
  if (isPinned && lacking.length > 0)
    return `The TLC that Lockstep downloads does not support ${lacking.join(" or ")}. Set TLA2TOOLS_JAR to the path of a later tla2tools.jar, and run: ${command}`;
  return `TLC supports more of TLA+, so try: ${command}`;
}
