/** Logs one below the other, around the first index at which they differ. */
import { escapeXml as text } from "../../src/trace/xml.ts";
import type { ShownEntry } from "./recording.ts";

type NamedLog = readonly [name: string, log: readonly ShownEntry[]];

/** So many entries are shown before and after that index. */
const AROUND = 3;

/**
 * A table, or "" where the logs agree.
 * @param mayLag whether a log that only ends earlier agrees with the others
 */
export function logsHtml(logs: readonly NamedLog[], mayLag: boolean): string {
  const longest = Math.max(...logs.map(([, log]) => log.length));
  const differ = (place: number) => {
    const entries = logs.flatMap(([, log]) => log[place] ?? []);
    const terms = new Set(entries.map(({ term }) => term).filter((term) => term > 0));
    const commands = new Set(entries.map(({ command }) => command).filter((each) => each !== "?"));
    return terms.size > 1 || commands.size > 1 || (!mayLag && entries.length < logs.length);
  };
  const all = Array.from({ length: longest }, (_, place) => place);
  const first = all.findIndex(differ);
  if (first < 0) return "";
  const places = all.slice(Math.max(0, first - AROUND), first + AROUND + 1);
  const cell = (entry: ShownEntry | undefined, place: number) => {
    const words =
      entry === undefined
        ? "none"
        : `term ${entry.term} <code>${text(String(entry.command))}</code>`;
    return `<td>${differ(place) ? `<mark>${words}</mark>` : words}</td>`;
  };
  const heads = places.map(
    (place) => `<th scope="col">${place + 1}${differ(place) ? " ✗" : ""}</th>`,
  );
  const rows = logs.map(
    ([name, log]) =>
      `<tr><th scope="row">${text(name)}</th>${places.map((place) => cell(log[place], place)).join("")}</tr>`,
  );
  return (
    `<div class="scroll" tabindex="0"><table><caption>The logs first differ at index ${first + 1}</caption>` +
    `<thead><tr><th scope="col">Index</th>${heads.join("")}</tr></thead><tbody>${rows.join("")}</tbody></table></div>`
  );
}
