/** Decodes the files that people type: settings, schedules, mappings and expectations. */
import type { ParseError } from "jsonc-parser";
import { encodingOf, hidesUtf8 } from "./encodings.ts";
import { loadPackage } from "./on-demand.ts";

/** The text of a file in UTF-8 or UTF-16, without its byte-order mark. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/**
 * The first line that a program has added in another encoding, as `>>` does in PowerShell 5. Null if
 * the file has one encoding.
 */
export function findOtherEncoding(bytes: Uint8Array): { line: number; fault: string } | null {
  const encoding = encodingOf(bytes);
  const isOther = (text: string) =>
    encoding === "utf-8" ? text.includes("\0") : hidesUtf8(text, encoding);
  const line = decodeText(bytes).split("\n").findIndex(isOther) + 1;
  if (line === 0) return null;

  const [other, first] = encoding === "utf-8" ? ["UTF-16", "UTF-8"] : ["UTF-8", "UTF-16"];
  const fault = `this line is in ${other}, and the file begins in ${first}. Save all of it as UTF-8. In PowerShell, append with Add-Content -Encoding utf8`;
  return { line, fault };
}

/** Like `JSON.parse`. @throws SyntaxError with the line of the mistake, and its cause */
export function parseTypedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    const position = findMistake(text);
    const before = text.slice(0, position).trimEnd();
    const rest = text.slice(position);
    const isLastComma = before.endsWith(",") && /^[\]}]/.test(rest);
    const line = (isLastComma || rest === "" ? before : text.slice(0, position)).split("\n").length;
    throw new SyntaxError(
      `line ${line}: ${isLastComma ? `remove the comma before ${rest[0]}` : describeMistake(rest)}`,
    );
  }
}

/** The position of the first token that JSON does not allow. Node gives it only for some mistakes. */
function findMistake(text: string): number {
  const errors: ParseError[] = [];
  try {
    loadPackage("jsonc-parser").parse(text, errors, { disallowComments: true });
  } catch (error) {
    // Thousands of open brackets overflow its stack.
    if (!(error instanceof RangeError)) throw error;
  }
  return errors[0]?.offset ?? 0;
}

function describeMistake(rest: string): string {
  if (rest === "") return "the text ends too early";
  if (rest.startsWith("\0")) return "save the file as UTF-8, or as UTF-16 with its byte-order mark";
  if (/^(\/[/*]|#)/.test(rest)) return "remove the comment";
  const found = /^[^\s\p{C}]{1,20}/u.exec(rest)?.[0] ?? "an invisible character";
  return `${found} is unexpected; check the commas, the double quotes and the backslashes`;
}
