/** The table of `--keep-going` in each format. All are made from the same rows. */
import type { Outline, ReportedFailure } from "../../../trace-check/index.ts";
import {
  type CauseRow,
  describeCause,
  describeTotal,
  formatTable,
  listRowLines,
} from "../../fuzz/engine/table.ts";
import { framePage } from "../../fuzz/targets/adapter/counterexample/counterexample-page.ts";
import { escapeXml } from "../../support/xml.ts";
import type { CommandIo } from "../command.ts";
import { verdictWord } from "../io.ts";
import { counted } from "../progress.ts";

export interface CauseTable {
  readonly rows: readonly CauseRow[];
  /** By row: the whole report of its example. The last rows may be questions, which have none. */
  readonly details: readonly Pick<ReportedFailure, "file" | "line" | "text">[];
  readonly runs: number;
  /** What was run. */
  readonly notes: readonly string[];
}

const STYLE = `
table { border-collapse: collapse; width: 100% } th, td { text-align: left; vertical-align: top; padding: .5rem; border-bottom: 1px solid #ccc }
td p { margin: .25rem 0 } td:last-child, pre { overflow-wrap: anywhere } code { font-size: .85rem; background: #f2f2f2; user-select: all }
summary { cursor: pointer } main > h2 { font-size: 1.15rem; margin-top: 2.5rem }
.kind { padding: .1rem .5rem; border-radius: 4px; background: #e6e6e6 }
.harm { background: #b00020; color: #fff } .crash, .stall { background: #ffdfa8 }`;

/** The table comes last, so that it stays on the screen. */
export function renderTableText({ rows, runs, notes }: CauseTable, io: CommandIo): string {
  const verdict = `${verdictWord(io, "violated")}  ${describeTotal(rows, runs)}`;
  return [...notes, "", formatTable(rows), verdict, ""].join("\n");
}

/** One failure for each row, for JUnit, GitHub and Markdown. */
export function outlineTable({
  rows,
  runs,
  details,
}: CauseTable): Pick<Outline, "verdict" | "failures"> {
  const failures = rows.map((row, index) => {
    const { file = "", line = 0, text = "" } = details[index] ?? {};
    const title = `${row.kind}: ${describeCause(row)}, in ${counted(row.count, "run")}`;
    // Some formats show only one failure of a kind, and two rows may have the same property.
    const kind = `${index + 1}. ${row.property}`;
    return { file, line, kind, title, text: [...listRowLines(row), "", text].join("\n") };
  });
  return { verdict: `FAILED: ${describeTotal(rows, runs)}`, failures };
}

/** The table, and below it each example. @param players by row: HTML in place of the text */
export function renderTablePage(
  { rows, runs, details, notes }: CauseTable,
  players: readonly string[] = [],
): string {
  const head = ["#", "kind", "runs", "cause"].map((name) => `<th>${name}</th>`).join("");
  const examples = rows.map((row, index) => {
    const heading = `<h2 id="cause-${index + 1}">${index + 1}. ${escapeXml(describeCause(row))}</h2>`;
    return (
      heading + (players[index] ?? `<pre>${escapeXml(details[index]?.text ?? row.summary)}</pre>`)
    );
  });
  const body = [
    `<table><tr>${head}</tr>${rows.map(renderRow).join("\n")}</table>`,
    ...examples,
    `<h2>What was run</h2><pre>${escapeXml(notes.join("\n"))}</pre>`,
  ];
  return framePage(`FAILED: ${describeTotal(rows, runs)}`, body.join("\n"), STYLE);
}

function renderRow(row: CauseRow, index: number): string {
  const { kind, count, summary, followedBy, schedule, replay } = row;
  const steps = schedule.map((step) => `<li>${escapeXml(step)}</li>`).join("");
  const later = escapeXml(followedBy.join(", "));
  const cause = [
    `<a href="#cause-${index + 1}">${escapeXml(describeCause(row))}</a><p>${escapeXml(summary)}</p>`,
    later && `<p>Seen only after it: ${later}</p>`,
    steps &&
      `<details><summary>A schedule of ${counted(schedule.length, "step")}</summary><ol>${steps}</ol></details>`,
    `<code>${escapeXml(replay)}</code>`,
  ];
  const cells = [index + 1, `<span class="kind ${kind}">${kind}</span>`, count, cause.join("")];
  return `<tr>${cells.map((cell) => `<td>${cell}</td>`).join("")}</tr>`;
}
