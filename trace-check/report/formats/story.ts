/** What the failing server of a chaos test did up to the red line, as text and as a table. */
import { withCommas } from "../../../src/support/counted.ts";
import { withLabel } from "../../../src/support/layout.ts";
import { escapeXml } from "../../../src/support/xml.ts";
import { printable } from "./result.ts";

/** Something that has happened once, or several times with other numbers. */
export interface StoryRow {
  /** Its first and its last line. */
  readonly first: number;
  readonly line: number;
  /** Of its last line, in milliseconds since 1970. */
  readonly time: number | undefined;
  readonly count: number;
  readonly text: string;
}

export interface Story {
  readonly server: string;
  /** Whether the test has named no server, so that this is the one with the last line. */
  readonly isGuessed: boolean;
  /** Of the red line. */
  readonly time: number | undefined;
  readonly rows: readonly StoryRow[];
}

/** The section `led here`. A row has its minutes and seconds, if they differ from those above. */
export function storyLines(story: Story): readonly string[] {
  const rows = story.rows.flatMap((row, at) => {
    const time = row.time === story.rows[at - 1]?.time ? "" : writeTime(row.time).slice(-10, -1);
    return withLabel(time, [printable(`${writeLines(row)}: ${writeDeed(row)}`)]);
  });
  return [...withLabel("led here", [printable(writeTitle(story))]), ...rows];
}

/** The same as a list, which fits a narrow screen. */
export function storyHtml(story: Story): string {
  const items = story.rows.map((row) => {
    const place = [writeLines(row), writeTime(row.time).slice(-13, -1)].filter(Boolean).join(" · ");
    return `<li><span class="soft">${place}</span> <span>${escapeXml(printable(writeDeed(row)))}</span></li>`;
  });
  return `<h3>${escapeXml(printable(writeTitle(story)))}</h3><ol class="story">${items.join("")}</ol>`;
}

function writeTitle({ server, isGuessed, time }: Story): string {
  const title = `${server} up to the red line${time === undefined ? "" : `, at ${writeTime(time)}`}`;
  return isGuessed
    ? `The test cannot tell the server. ${server} has the last line. ${title}`
    : title;
}

function writeLines({ first, line }: StoryRow): string {
  return first === line ? `${line}` : `${first}-${line}`;
}

function writeDeed({ count, text }: StoryRow): string {
  return count === 1 ? text : `${withCommas(count)} times, last: ${text}`;
}

function writeTime(time: number | undefined): string {
  return time === undefined ? "" : new Date(time).toISOString();
}
