/**
 * Writes the result as one self-contained HTML file without scripts. It shows each divergence, its
 * causes as a diagram and a table, and the coverage of the traces.
 */

import { counted, withCommas } from "../../../src/support/counted.ts";
import { escapeXml as text } from "../../../src/support/xml.ts";
import { coverageGaps, coverageOf } from "../../search/steps/coverage.ts";
import type { Value } from "../../search/steps/engine.ts";
import { isShortRun } from "../explain/chaos-causes.ts";
import type { Explanation } from "../explain/explain.ts";
import type { Reason } from "../explain/reasons.ts";
import { isCoveredByProof } from "./allowed.ts";
import { describeNextStep, uncertifiedText } from "./certification.ts";
import { factsOf } from "./failure-facts.ts";
import { headlineOf } from "./failure-text.ts";
import { STYLE } from "./html-style.ts";
import { logsHtml, type ShownEntry, table } from "./html-tables.ts";
import { type Recap, recapHtml } from "./recap.ts";
import {
  type CheckResult,
  hasOther,
  isAsExpected,
  notesOf,
  printable,
  verdictWordOf,
} from "./result.ts";
import { groupRows } from "./row-details.ts";
import { proposeEntries } from "./rows-text.ts";
import { reportSections } from "./sections.ts";
import { shortenNames, withShortNames } from "./short-names.ts";
import { basisLines, countVerdicts } from "./summary.ts";
import type { Timeline } from "./timeline.ts";
import { legendHtml, timelineSvg } from "./timeline-svg.ts";

/** A divergence with the diagram of its causes. */
export interface PicturedDivergence {
  readonly divergence: Explanation;
  readonly timeline: Timeline;
  /**
   * For a handler trace: the result of `lastLogsHtml`, which may be empty. If it is absent, the
   * logs come from the findings.
   */
  readonly logs?: string;
  /** Only in a chaos test. */
  readonly recap?: Recap;
}

const code = (content: string) => `<code>${text(content)}</code>`;
const row = (name: string, html: string) => `<dt>${name}</dt><dd>${html}</dd>`;

const MARKS = {
  PASSED: ["good", "✓"],
  UNCERTIFIED: ["open", "?"],
  FAILED: ["bad", "✗"],
  "NO VERDICT": ["bad", "✗"],
} as const;

/** @param all the divergences of the result, or only the first ones if there are many */
export function htmlReport(result: CheckResult, all: readonly PicturedDivergence[]): string {
  const { traces, invalid, malformed, otherFailures = [] } = result;
  const [mark, sign] = chooseMark(result);
  const headline = `${verdictWordOf(result)}${isAsExpected(result) ? ", as expected" : ""}: ${titleOf(result)}`;
  const pictured = putUnexpectedFirst(all, result);
  const more = counted(invalid - pictured.length, "more failure is", "more failures are");
  return [
    '<!doctype html>\n<html lang="en">',
    '<head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>lockstep check: ${headline}</title>`,
    `<style>${STYLE}</style></head>\n<body><main>`,
    `<h1><span class="${mark}" aria-hidden="true">${sign}</span> ${headline}</h1>`,
    pictured.length > 0 && result.rows.length > 1
      ? `<p><a href="#traces">All ${counted(result.rows.length, "trace")}</a> are listed below the failures.</p>`
      : "",
    ...pictured.map(divergenceHtml),
    invalid > pictured.length
      ? `<p>${more} left out here; the text and JSON reports have them all.</p>`
      : "",
    ...otherFailures
      .filter(({ kind }) => kind !== "certificate")
      .map(
        ({ message, details }) =>
          `<section aria-label="${text(message)}"><h2>Failed: ${text(message)}</h2><p>${details.map(code).join("<br>")}</p></section>`,
      ),
    tracesHtml(result, pictured),
    ...malformed.map(
      ({ message, command, repeats }, position) =>
        `<section aria-label="Question ${position + 1}"><h2>NO VERDICT</h2><p>${code(message)}</p>${command && !repeats ? `<p>Then run: ${code(command)}</p>` : ""}</section>`,
    ),
    ...(traces === 0 ? [] : coverageHtml(result)),
    "</main></body></html>\n",
  ].join("\n");
}

/** A failure that `--expect` accepts is not the reason for a red build. A short run is easiest to read. */
function putUnexpectedFirst(all: readonly PicturedDivergence[], { rows }: CheckResult) {
  const places = rows.flatMap(({ accepted, causes }) => (accepted ? [] : causes.slice(0, 1)));
  const isRed = ({ divergence: { file, line } }: PicturedDivergence) =>
    Number(places.some((it) => it.file === file && it.line === line));
  const isShort = ({ divergence }: PicturedDivergence) => Number(isShortRun(divergence.file));
  return all.toSorted((a, b) => isRed(b) - isRed(a) || isShort(b) - isShort(a));
}

/** The counts of the verdicts, the rows, and what the verdicts rest on. */
function tracesHtml(result: CheckResult, pictured: readonly PicturedDivergence[]): string {
  const counts = Object.entries({ ...countVerdicts(result), "Events checked": result.events });
  const cells = [
    ...counts.map(([name, value]) => row(name, withCommas(value))),
    row("Checked by", text(result.engine)),
  ];
  const notes = [...basisLines(result), ...notesOf(result).map((note) => `note: ${note}`)];
  return [
    '<section aria-label="The traces"><h2 id="traces">The traces</h2>',
    `<dl class="counts"><div>${cells.join("</div><div>")}</div></dl>`,
    rowsHtml(result, pictured),
    uncertifiedHtml(result),
    ...notes.map((line) => `<p class="soft" style="overflow-wrap:anywhere">${text(line)}</p>`),
    "</section>",
  ].join("\n");
}

function chooseMark(result: CheckResult) {
  if (isAsExpected(result)) return MARKS.PASSED;
  return hasOther(result, "certificate") ? MARKS.FAILED : MARKS[verdictWordOf(result)];
}

/** A row for each trace. Those that have passed are folded away. */
function rowsHtml(result: CheckResult, pictured: readonly PicturedDivergence[]): string {
  const groups = groupRows(result);
  const open = groups.filter(({ verdict }) => verdict !== "PASSED");
  const cells = open.flatMap(({ verdict, cause, accepted, rows }) =>
    rows.map(({ name, divergences: [own] }) => {
      const number =
        1 +
        pictured.findIndex(({ divergence: it }) => it.file === own?.file && it.line === own.line);
      const label = code(printable(name));
      return [
        number === 0 ? label : `<a href="#divergence-${number}">${label}</a>`,
        accepted ? verdict : `<strong class="bad">${verdict}</strong>`,
        text(printable(cause)),
      ];
    }),
  );
  const passed = result.rows
    .filter(({ verdict }) => verdict === "PASSED")
    .map(({ name }) => `<li>${code(printable(name))}</li>`);
  const [advice, ...entries] = proposeEntries(result, true);
  const isSuite = result.rows.length > 1 || result.expectations !== undefined;
  return [
    isSuite &&
      cells.length > 0 &&
      table("Traces that have not passed", ["Trace", "Verdict", "Cause"], cells),
    passed.length > 0 &&
      `<details><summary>PASSED: ${counted(passed.length, "trace")}</summary><ul>${passed.join("")}</ul></details>`,
    advice && `<p>${text(advice)}</p><p>${entries.map((it) => code(it.trim())).join("<br>")}</p>`,
  ]
    .filter(Boolean)
    .join("\n");
}

/** What follows the verdict in the heading. The most serious problem decides. */
function titleOf(result: CheckResult): string {
  const { traces, invalid, malformed, otherFailures = [] } = result;
  const { byMessages = 0 } = result.basis;
  if (isAsExpected(result)) return "not every trace has passed";
  if (invalid > 0 && byMessages === traces) return "no correct Raft sends these messages";
  if (invalid > 0) return "not every step is a step of Raft";
  if (otherFailures[0]) return text(otherFailures[0].message);
  if (traces === 0) return "no trace could be checked";
  if (malformed.length > 0) return "not every trace could be checked";
  if (!isCoveredByProof(result.allowed)) return "the proof does not cover allowed rules";
  if (verdictWordOf(result) !== "PASSED") return "nothing failed, but no certificate was found";
  return byMessages > 0 ? "a safe Raft can send these messages" : "every step is a step of Raft";
}

/** The list of the traces without a certificate. Empty if there are none. */
function uncertifiedHtml({ uncertified }: CheckResult): string {
  if (uncertified.length === 0) return "";
  const items = uncertified.map(
    (each) =>
      `<li>${code(printable(uncertifiedText(each)))}<br>${text(describeNextStep(each))}.</li>`,
  );
  return `<h3>UNCERTIFIED</h3><p>These traces do not fail. Each has no certificate because of this line:</p><ul>${items.join("")}</ul>`;
}

/** The section of one divergence: its reasons, its picture, and its facts. */
function divergenceHtml(
  { divergence, timeline, logs, recap }: PicturedDivergence,
  position: number,
): string {
  const { server, seq, action, file, line, kind, findings } = divergence;
  const short = shortenNames(timeline);
  const id = `divergence-${position + 1}`;
  const named = `${server} #${seq} ${action} in ${file}`;
  const picture = `How ${named} came about: ${counted(timeline.dots.length, "event")} of ${counted(timeline.servers.length, "server")}. The table below says the same.`;
  const events = timeline.dots.flatMap(({ row, position, event, term, role, text: what }) => [
    ...(timeline.remarks ?? [])
      .filter((it) => it.row === row)
      .map((it) => ["", "", "", "", it.kind, text(it.text)]),
    [
      position + 1,
      `${text(event.server)} #${event.seq}`,
      String(term ?? ""),
      role,
      event.action,
      text(what),
    ],
  ]);
  const heads = ["Event", "Server", "Term", "Role", "Action", "What happened"];
  const sides = findings.map((it) => [
    text(it.name),
    code(JSON.stringify(it.expected)),
    code(JSON.stringify(it.actual)),
  ]);

  return [
    `<section aria-label="${text(named)}">`,
    `<h2 id="${id}">${text(withShortNames(divergence.did, short))}</h2>`,
    `<p class="place">${code(`${file}:${line}`)} · ${text(headlineOf(divergence))}</p>`,
    withShortNames(sectionsHtml(divergence), short),
    logs ?? differingLogsHtml(divergence),
    "<h3>How it came about</h3>",
    legendHtml(timeline),
    `<div class="picture" tabindex="0" role="region" aria-label="Picture of ${text(named)}">${timelineSvg(timeline, id, picture)}</div>`,
    `<details><summary>The same as a table</summary>${table(`The events that led to ${named}`, heads, events)}</details>`,
    ...(recap ? [recapHtml(recap)] : []),
    "<h3>What it rests on</h3>",
    kind === "mismatch"
      ? table(
          "After the step",
          ["", "By the spec", "In the trace"],
          sides,
          `What differs in ${named}`,
        )
      : "",
    factsHtml(divergence),
    "</section>",
  ].join("\n");
}

const LABELS = {
  design: "Design",
  "why not": "Why not",
  harm: "Harm",
  also: "Also",
  instead: "Instead",
  nearest: "Nearest",
  known: "Known",
  "or logged": "Or logged so",
  "by design": "If this is by design",
};

/**
 * Renders the sections of `reportSections`. "perhaps" gets a box of its own, with the rule in
 * bold.
 */
function sectionsHtml(divergence: Explanation): string {
  const rows: string[] = [];
  let looks = "";
  for (const { label, sentences } of reportSections(divergence)) {
    const spec = label === "why not" ? divergence.spec : null;
    const all = sentences.map((each) =>
      each.reason ? reasonHtml(each.reason, spec) : text(each.text),
    );
    // Each sentence of that section begins with the name of a rule. `$&` stands for that name.
    const marked = divergence.looksLike.length > 0 ? "<strong>$&</strong>" : "$&";
    if (label === "perhaps")
      looks = `<p class="looks">This looks like ${all.map((it) => it.replace(/^\w+/, marked)).join(" Or like ")}</p>`;
    else
      rows.push(...all.map((html, position) => row(position === 0 ? LABELS[label] : "and", html)));
  }
  return `<dl class="told">${rows.join("")}</dl>${looks}`;
}

/**
 * A rule with its sentence and its facts, or a variable with its values.
 *
 * @param spec the location in the spec, or null to leave it out
 */
function reasonHtml({ name, holds, meaning, facts }: Reason, spec: string | null): string {
  const rule = `<span class="rule">${text(name)}</span>${holds === null ? "" : ` is ${holds}`}`;
  if (meaning === undefined) return `<p>${rule}${facts === null ? "." : `: ${text(facts)}`}</p>`;
  const where = [meaning.section && `the paper, section ${meaning.section}`, spec].filter(Boolean);
  const source = where.length === 0 ? "" : ` <span class="soft">(${text(where.join("; "))})</span>`;
  return `<p>${rule}: ${text(meaning.sentence)}${source}</p>${facts ? `<p>${text(facts)}</p>` : ""}`;
}

/** The facts of a divergence as a list. A row without a value is left out. */
function factsHtml(divergence: Explanation): string {
  const facts = factsOf(divergence);
  const items = Object.entries({
    "Before it": facts.before,
    "The event": [divergence.event],
    "It received": facts.received,
    "The rules": facts.rules,
    "The spec": facts.spec,
    Minimal: facts.minimal,
    Replay: facts.replay,
  }).map(([name, all]) => (all.length === 0 ? "" : row(name, code(all.join("; ")))));
  return `<dl class="facts">${items.join("")}</dl>`;
}

/** The section with the counts of actions and rules, and with what no trace has tried. */
function coverageHtml(result: CheckResult): readonly string[] {
  const { actions, rules } = coverageOf(result);
  const answers = rules.map(([rule, { granted, refused }]) => [rule, granted, refused]);
  const tables = [table("Actions", ["Action", "Taken"], actions)];
  if (result.rules !== null)
    tables.push(table("Rules", ["Rule", "Applied", "Did not apply"], answers));
  const gaps = coverageGaps(result).map((gap) => `<li>${text(gap)}</li>`);
  return [
    '<section aria-label="Coverage"><h2>What the traces tried</h2>',
    ...(gaps.length
      ? [`<p>What they did not try proves nothing:</p><ul>${gaps.join("")}</ul>`]
      : []),
    `<div class="columns">${tables.join("\n")}</div>\n</section>`,
  ];
}

/**
 * For a step trace: the log by the spec beside that in the trace. Empty if the log does not
 * differ.
 */
function differingLogsHtml({ findings }: Explanation): string {
  const { expected, actual } = findings.find(({ name }) => name === "log") ?? {};
  const entriesIn = (log: Value | undefined): readonly ShownEntry[] =>
    Array.isArray(log) ? log : [];
  const logs = Object.entries({
    "By the spec": entriesIn(expected),
    "In the trace": entriesIn(actual),
  });
  return logsHtml(logs, { mayLag: false }) ?? "";
}
