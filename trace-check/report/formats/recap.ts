/** What the failing server of a chaos test did up to the red line, as text and as a table. */
import { withCommas } from "../../../src/support/counted.ts";
import { withLabel } from "../../../src/support/layout.ts";
import { escapeXml } from "../../../src/support/xml.ts";
import { printable } from "./result.ts";

/** Something that has happened once, or several times with other numbers. */
export interface RecapRow {
  /** Its first and its last line. */
  readonly first: number;
  readonly line: number;
  /** Of its last line, in milliseconds since 1970. */
  readonly time: number | undefined;
  readonly count: number;
  readonly text: string;
}

export interface Recap {
  readonly server: string;
  /** Whether the test has named no server, so that this is the one with the last line. */
  readonly isGuessed: boolean;
  /** Of the red line. */
  readonly time: number | undefined;
  readonly rows: readonly RecapRow[];
}

/** The section `led here`. A row has its minutes and seconds, if they differ from those above. */
export function recapLines(recap: Recap): readonly string[] {
  const rows = recap.rows.flatMap((row, at) => {
    const time = row.time === recap.rows[at - 1]?.time ? "" : writeTime(row.time).slice(-10, -1);
    return withLabel(time, [printable(`${writeLines(row)}: ${writeDeed(row)}`)]);
  });
  return [...withLabel("led here", [printable(writeTitle(recap))]), ...rows];
}

/** The same as a list, which fits a narrow screen. */
export function recapHtml(recap: Recap): string {
  const items = recap.rows.map((row) => {
    const place = [writeLines(row), writeTime(row.time).slice(-13, -1)].filter(Boolean).join(" · ");
    return `<li><span class="soft">${place}</span> <span>${escapeXml(printable(writeDeed(row)))}</span></li>`;
  });
  return `<h3>${escapeXml(printable(writeTitle(recap)))}</h3><ol class="recap">${items.join("")}</ol>`;
}

function writeTitle({ server, isGuessed, time }: Recap): string {
  const title = `${server} up to the red line${time === undefined ? "" : `, at ${writeTime(time)}`}`;
  return isGuessed
    ? `The test cannot tell the server. ${server} has the last line. ${title}`
    : title;
}

function writeLines({ first, line }: RecapRow): string {
  return first === line ? `${line}` : `${first}-${line}`;
}

function writeDeed({ count, text }: RecapRow): string {
  return count === 1 ? text : `${withCommas(count)} times, last: ${text}`;
}

function writeTime(time: number | undefined): string {
  return time === undefined ? "" : new Date(time).toISOString();
}
