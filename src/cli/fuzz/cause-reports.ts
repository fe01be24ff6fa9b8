/** The table of `--keep-going`, as the findings of a result. */
import type { ReportedFailure } from "../../../trace-check/index.ts";
import {
  type CauseRow,
  describeCause,
  describeTotal,
  formatTable,
  listRowLines,
} from "../../fuzz/engine/table.ts";
import { layOut } from "../../support/layout.ts";
import { escapeXml } from "../../support/xml.ts";
import { verdictWord } from "../io.ts";
import { counted } from "../progress.ts";
import type { Findings } from "./result.ts";

export interface CauseTable {
  readonly rows: readonly CauseRow[];
  /** By row: the whole report of its example. The last rows may be questions, which have none. */
  readonly details: readonly Pick<ReportedFailure, "file" | "line" | "text">[];
  readonly runs: number;
  /** What was run. */
  readonly notes: readonly string[];
  /** By row: HTML that plays its example. Without it, the page has the example's text. */
  readonly renderPlayers?: () => readonly string[];
}

const STYLE = `
table { border-collapse: collapse; width: 100% } th, td { text-align: left; vertical-align: top; padding: .5rem; border-bottom: 1px solid #ccc }
td p { margin: .25rem 0 } td:last-child, pre { overflow-wrap: anywhere } code { font-size: .85rem; background: #f2f2f2; user-select: all }
summary { cursor: pointer } main > h2 { font-size: 1.15rem; margin-top: 2.5rem }
.kind { padding: .1rem .5rem; border-radius: 4px; background: #e6e6e6 }
.harm { background: #b00020; color: #fff } .crash, .stall { background: #ffdfa8 }`;

/** Its text, its failures and its page are made from the same rows. */
export function describeTable(table: CauseTable): Findings {
  const { rows, runs, notes } = table;
  const total = describeTotal(rows, runs);
  const headline = `FAILED: ${total}`;
  return {
    headline,
    failures: listFailures(table),
    passed: null,
    notes,
    // The table comes last, so that it stays on the screen.
    textOf: (io) =>
      [...notes, "", formatTable(rows), `${verdictWord(io, "violated")}  ${total}`, ""].join("\n"),
    page: { heading: headline, style: STYLE, renderBody: () => renderBody(table) },
  };
}

/** One failure for each row. */
function listFailures({ rows, details }: CauseTable): readonly ReportedFailure[] {
  return rows.map((row, index) => {
    const { file = "", line = 0, text = "" } = details[index] ?? {};
    const title = `${row.kind}: ${describeCause(row)}, in ${counted(row.count, "run")}`;
    // Some formats show only one failure of a kind, and two rows may have the same property.
    const kind = `${index + 1}. ${row.property}`;
    return {
      file,
      line,
      kind,
      title,
      text: [...listRowLines(row), "", text].join("\n"),
    };
  });
}

/** The table, and below it each example. */
function renderBody({ rows, details, notes, renderPlayers }: CauseTable): string {
  const players = renderPlayers?.() ?? [];
  const head = ["#", "kind", "runs", "cause"].map((name) => `<th>${name}</th>`).join("");
  const examples = rows.map((row, index) => {
    const heading = `<h2 id="cause-${index + 1}">${index + 1}. ${escapeXml(describeCause(row))}</h2>`;
    return (
      heading +
      (players[index] ?? `<pre>${escapeXml(layOut(details[index]?.text ?? row.summary))}</pre>`)
    );
  });
  const body = [
    `<table><tr>${head}</tr>${rows.map(renderRow).join("\n")}</table>`,
    ...examples,
    `<h2>What was run</h2><pre>${escapeXml(layOut(notes.join("\n")))}</pre>`,
  ];
  return body.join("\n");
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
