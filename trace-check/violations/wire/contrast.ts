/** Shows two entries that should be equal. */
import { truncate } from "../../../src/support/text.ts";
import type { LoggedEntry } from "../../read/handlers/call.ts";

const MAX_LENGTH = 80;
/** Of a long common beginning, so many characters stay. */
const CONTEXT = 30;

/** Both contents, around their first difference. */
export function contrastEntries(one: LoggedEntry, other: LoggedEntry): string {
  const [first, second] = [writeContent(one), writeContent(other)];
  let common = 0;
  while (common < first.length && first[common] === second[common]) common++;
  const cut = (text: string) =>
    truncate(common > 2 * CONTEXT ? `…${text.slice(common - CONTEXT)}` : text, MAX_LENGTH);
  return `${cut(first)} and ${cut(second)}`;
}

function writeContent({ command, fields, types, configuration }: LoggedEntry): string {
  const named = [...(fields ?? []), ...(types ?? [])].filter(([name]) => name !== "index").sort();
  const parts = [command, ...named.map((it) => it.join("=")), JSON.stringify(configuration)];
  return parts.filter(Boolean).join(" ") || "nothing";
}
