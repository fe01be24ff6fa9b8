/** Shows two entries or commands that should be equal. */
import { contrast } from "../../../src/support/contrast.ts";
import type { LoggedEntry } from "../../read/handlers/call.ts";

const MAX_LENGTH = 80;

/** Both contents, around their first difference. */
export function contrastEntries(one: LoggedEntry, other: LoggedEntry): string {
  return contrast(writeContent(one), writeContent(other), MAX_LENGTH).join(" and ");
}

/** Two commands or digests as JSON, around their first difference. */
export function contrastCommands(one = "nothing", other = "nothing"): [string, string] {
  return contrast(one, other, MAX_LENGTH);
}

function writeContent({ command, fields, types, configuration }: LoggedEntry): string {
  const named = [...(fields ?? []), ...(types ?? [])].filter(([name]) => name !== "index").sort();
  const parts = [command, ...named.map((it) => it.join("=")), JSON.stringify(configuration)];
  return parts.filter(Boolean).join(" ") || "nothing";
}
