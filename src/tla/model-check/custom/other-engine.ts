/** What to do about a model that the compiled engine does not support. TLC may not run it either. */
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

/** The messages about a mistake that stops TLC too. */
const MISTAKES = [
  /^the constant (operator \w+ without|\w+ without a value)/,
  /^The configuration replaces .*(takes another number|uses a variable|Only a constant)/,
  /^The configuration's value of \w+ is invalid/,
  /^With the replacements of the configuration, an ASSUME uses a variable/,
  /^A configuration with only one of INIT and NEXT/,
  /beyond TLC's 32 bits/,
];

/** The messages about TLA+ that no engine evaluates. */
const BEYOND_TLC = [
  /^((CHOOSE|\\A|\\E|a bound variable) without a set|a decimal number|the number \d|(Proto)?Reals's)/,
  /^(\\cdot|-\+->|\\AA|\\EE|Temporal(Forall|Exists)) /,
];

/**
 * The advice that follows the compiled engine's message.
 *
 * @param command runs the model with TLC
 * @param isPinned whether that is the TLC which Lockstep downloads
 */
export function adviseOtherEngine(
  message: string,
  custom: CustomModel,
  { command, isPinned }: { readonly command: string; readonly isPinned: boolean },
): string {
  if (MISTAKES.some((pattern) => pattern.test(message))) return "TLC rejects that too.";
  if (BEYOND_TLC.some((pattern) => pattern.test(message)))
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
