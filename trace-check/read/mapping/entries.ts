/** The user's entries: from `--read`, from a header's `read`, or from the file of `--mapping`. */
import { suggestion } from "../../../src/support/suggest.ts";
import { KINDS, listFields, PLACES, type Place, ROLES } from "../../kernel/read/canonical.ts";
import { listTargets, parseRule } from "../../kernel/read/notation.ts";

/** The right side of a line that `--write-mapping` has left to the user. */
export const BLANK = "?";

/** Why a text is not an entry of a mapping. Null if it is one. */
export function findFaultInEntry(text: string): string | null {
  if (parseRule(text) !== undefined) return null;
  const [, left, right = ""] = /^(?:[^=]*:)?([^=]+)=(.+)$/.exec(text) ?? [];
  if (left === undefined) return `${text} is not FIELD=PATH or TYPE=KIND, as in prevLogIndex=prev`;
  const places = Object.keys(PLACES) as Place[];
  const targets = places.flatMap((place) => listTargets(place).map((it) => `${place}.${it}`));
  const kinds = [...Object.keys(KINDS).filter((it) => it !== "Other"), "ignore"];
  const hint =
    suggestion(left, [...listTargets("message"), ...targets]) ||
    suggestion(`state.${left}`, targets) ||
    suggestion(right, [...kinds, ...ROLES]);
  const place = places.find((it) => left.startsWith(`${it}.`)) ?? "message";
  return `${text} names no field and no kind${hint}. The fields of the ${place} are ${listFields(place).join(", ")}. The kinds are ${kinds.join(", ")}`;
}

/** The entries of a mapping's file, or else its first fault. A comment begins with #. */
export function parseMappingFile(
  text: string,
): readonly string[] | { line: number; fault: string } {
  const entries: string[] = [];
  const meanings = new Map<string, string>();
  for (const [position, whole] of text.split(/\r\n?|\n/).entries()) {
    const entry = whole
      .replace(/(^|\s)#.*/s, "")
      .trim()
      .replace(/\s*=\s*/, "=");
    if (entry === "") continue;
    if (entry.endsWith(`=${BLANK}`))
      return {
        line: position + 1,
        fault: `${entry} is still to be filled in, as its comment says`,
      };
    const { field, selector } = parseRule(entry) ?? {};
    const name = field === "kind" || field === "word" ? `${field} ${selector?.text}` : entry;
    const earlier = meanings.get(name) ?? entry;
    const fault = earlier === entry ? findFaultInEntry(entry) : `${entry} contradicts ${earlier}`;
    if (fault !== null) return { line: position + 1, fault };
    meanings.set(name, entry);
    entries.push(entry);
  }
  return entries;
}
