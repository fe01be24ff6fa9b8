/**
 * Draws a timeline. Each server is a column, and each event is a labelled row. Terms are bands, and
 * messages are arrows.
 */

import { breakWords } from "../../../src/support/layout.ts";
import { truncate } from "../../../src/support/text.ts";
import { escapeXml } from "../../../src/support/xml.ts";
import { shortenNames, withShortNames } from "./short-names.ts";
import type { Dot, Remark, Timeline } from "./timeline.ts";

/** The sizes are in pixels: the width of a server's column, and the least height of a row. */
const COLUMN = 108;
const ROW = 38;
const TOP = 52;
const LEFT = 8;
const RADIUS = 7;
/** The line height of a label. */
const LINE = 15;
/** The same in the list of the short names, below the picture. */
const KEY_LINE = 20;
/** With five servers, longer labels would make the diagram wider than the report. */
const MAX_LETTERS = 48;
/** An upper bound for the average width of a letter. */
const LETTER = 7.9;

/** A remark begins at the left edge, and a telephone shows so many of its letters. */
const REMARK_LETTERS = 44;
const REMARK_PADDING = 8;

/** html-style.ts has this many colours for the bands of terms. */
const TINTS = 4;

/** Where the parts of a picture are, in pixels. */
interface Layout {
  /** The left edge of the labels. */
  readonly gutter: number;
  /** By row, the lines of its label. */
  readonly labels: readonly (readonly string[])[];
  /** By row, its upper edge. One more item is the lower edge of the last row. */
  readonly tops: readonly number[];
  /** Each with its upper edge, and the lines of its text. */
  readonly remarks: readonly PlacedRemark[];
  readonly width: number;
  readonly height: number;
  readonly failing: number;
}

interface PlacedRemark {
  readonly kind: Remark["kind"];
  readonly top: number;
  readonly lines: readonly string[];
}

const xOf = ({ column }: Pick<Dot, "column">) => LEFT + COLUMN * column + COLUMN / 2;
const yOf = ({ row }: Dot, { tops }: Layout) => (tops[row] ?? 0) + ROW / 2;

/**
 * The picture of a timeline.
 *
 * @param id unique in its document
 * @param title what a screen reader says of the picture
 */
export function timelineSvg(timeline: Timeline, id: string, title: string): string {
  const { servers, dots, arrows } = timeline;
  const short = shortenNames(timeline);
  const layout = layoutOf(timeline, short);
  const { gutter } = layout;
  const key = Array.from(short, ([long, name]) => `${name} is ${long}`);
  const width = Math.max(
    layout.width,
    ...key.map(({ length }) => Math.ceil(2 * LEFT + LETTER * length)),
  );
  const height = layout.height + KEY_LINE * key.length;
  const head = (name: string) =>
    `<marker id="${id}-${name}" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8" markerUnits="userSpaceOnUse" orient="auto"><path d="M0 0 L8 4 L0 8 z" class="${name}"/></marker>`;
  const guide = (dot: Dot) =>
    lineSvg([xOf(dot) + RADIUS, yOf(dot, layout)], [gutter + 6, yOf(dot, layout)], "guide");
  return [
    `<svg viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-labelledby="${id}-title">`,
    `<title id="${id}-title">${escapeXml(title)}</title>`,
    `<defs>${head("head")}${head("wrong-head")}</defs>`,
    ...servers.flatMap((server, column) => [
      ...bandsSvg(timeline, column, layout),
      ...serverSvg(short.get(server) ?? server, column, layout),
    ]),
    ...dots.map(guide),
    ...arrows.map((arrow) => arrowSvg(arrow, id, layout)),
    ...layout.remarks.map((remark) => remarkSvg(remark, width)),
    ...dots.map((dot) => dotSvg(dot, layout)),
    ...key.map(
      (line, row) =>
        `<text x="${2 * LEFT}" y="${layout.height + KEY_LINE * row + 12}" class="label">${escapeXml(line)}</text>`,
    ),
    "</svg>",
  ].join("\n");
}

/** A row has room for two lines, and grows with a longer label. */
function layoutOf(
  { servers, dots, failing, remarks: all = [] }: Timeline,
  short: ReadonlyMap<string, string>,
): Layout {
  const gutter = LEFT + COLUMN * servers.length;
  const labels = dots.map(({ text }) =>
    breakWords(withShortNames(text, short), MAX_LETTERS).map((it) => truncate(it, MAX_LETTERS)),
  );
  const tops: number[] = [];
  const remarks: PlacedRemark[] = [];
  let top = TOP;
  for (const [row, { length }] of labels.entries()) {
    for (const { kind, text } of all.filter((it) => it.row === row)) {
      const lines = breakWords(withShortNames(text, short), REMARK_LETTERS);
      remarks.push({ kind, top, lines: lines.map((it) => truncate(it, REMARK_LETTERS)) });
      top += LINE * lines.length + REMARK_PADDING;
    }
    tops.push(top);
    top += ROW + LINE * Math.max(0, length - 2);
  }
  tops.push(top);
  const width = Math.ceil(gutter + 24 + LETTER * Math.max(...labels.flat().map((it) => it.length)));
  const needed =
    remarks.length === 0 ? 0 : Math.max(width, Math.ceil(LETTER * REMARK_LETTERS)) + 4 * LEFT;
  return {
    gutter,
    labels,
    tops,
    remarks,
    width: Math.max(width, needed),
    failing,
    height: top + 16,
  };
}

/** A strip across all servers. */
function remarkSvg({ kind, top, lines }: PlacedRemark, width: number): string {
  const height = LINE * lines.length + REMARK_PADDING - 3;
  const spans = lines.map(
    (it, at) => `<tspan x="${2 * LEFT}" y="${top + LINE * (at + 1)}">${escapeXml(it)}</tspan>`,
  );
  return `<rect x="${LEFT}" y="${top + 1}" width="${width - 2 * LEFT}" height="${height}" rx="4" class="${kind}"/><text class="remark">${spans.join(" ")}</text>`;
}

/** A band for each stretch of a server's events in one term. */
function bandsSvg({ dots, arrows }: Timeline, column: number, layout: Layout): readonly string[] {
  const { tops, height } = layout;
  const own = dots.filter((dot) => dot.column === column);
  const begins = own.filter(
    ({ term }, position) => term !== null && term !== own[position - 1]?.term,
  );
  const left = xOf({ column }) - COLUMN / 2 + 4;
  return begins.flatMap((dot, position) => {
    const nextBand = begins[position + 1];
    const top = tops[dot.row] ?? 0;
    const bottom = (nextBand && tops[nextBand.row]) ?? height - 8;
    // The term is written on the side of the dot where no arrow arrives.
    const isFromRight = arrows.some(({ from, to }) => to.row === dot.row && from.column > column);
    const [at, anchor] = isFromRight ? [left + 6, "start"] : [left + COLUMN - 14, "end"];
    return [
      `<rect x="${left}" y="${top}" width="${COLUMN - 8}" height="${bottom - top}" rx="6" class="band band-${Number(dot.term) % TINTS}"/>`,
      `<text x="${at}" y="${yOf(dot, layout) - 3}" text-anchor="${anchor}" class="term">term ${dot.term}</text>`,
    ];
  });
}

/** The line of a server, with its name above it. */
function serverSvg(name: string, column: number, { height }: Layout): readonly string[] {
  const middle = xOf({ column });
  return [
    lineSvg([middle, TOP - 10], [middle, height - 8], "life"),
    `<text x="${middle}" y="${TOP - 20}" text-anchor="middle" class="server">${escapeXml(name)}</text>`,
  ];
}

/**
 * A message. The one that the diverging event receives stands out.
 *
 * @param id that of the picture
 */
function arrowSvg(
  { from, to, type }: Timeline["arrows"][number],
  id: string,
  layout: Layout,
): string {
  const side = Math.sign(to.column - from.column);
  const usual = type.startsWith("RequestVote") ? "message vote" : "message";
  const [style, head] =
    to.row === layout.failing ? ["message of-last", "wrong-head"] : [usual, "head"];
  const start = [xOf(from) + side * RADIUS, yOf(from, layout)];
  const end = [xOf(to) - side * (RADIUS + 3), yOf(to, layout)];
  return lineSvg(start, end, style, ` marker-end="url(#${id}-${head})"`);
}

/** A dot, or a cross for the diverging event. Its label is in the gutter. */
function dotSvg(dot: Dot, layout: Layout): string {
  const lines = layout.labels[dot.row] ?? [];
  const top = yOf(dot, layout) + 4.5 - (lines.length > 1 ? LINE / 2 : 0);
  const spans = lines.map(
    (it, at) => `<tspan x="${layout.gutter + 12}" y="${top + LINE * at}">${escapeXml(it)}</tspan>`,
  );
  const [mark, label] =
    dot.row === layout.failing ? ["wrong", "label wrong-label"] : [dot.role, "label"];
  return `${markSvg([xOf(dot), yOf(dot, layout)], mark)}<text class="${label}">${spans.join(" ")}</text>`;
}

function lineSvg([x1, y1]: number[], [x2, y2]: number[], name: string, more = ""): string {
  return `<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}" class="${name}"${more}/>`;
}

/**
 * The shape shows the role: a full dot is a leader, a half dot a candidate, and a ring a follower.
 *
 * @param mark a role, or `wrong` for the cross of the diverging event
 */
function markSvg([cx, cy]: readonly [number, number], mark: string): string {
  const disc = (name: string, size = RADIUS) =>
    `<circle cx="${cx}" cy="${cy}" r="${size}" class="${name}"/>`;
  const cross = `M${cx - RADIUS} ${cy - RADIUS} L${cx + RADIUS} ${cy + RADIUS} M${cx + RADIUS} ${cy - RADIUS} L${cx - RADIUS} ${cy + RADIUS}`;
  if (mark === "wrong")
    return `${disc("wrong-disc", RADIUS + 4)}<path d="${cross}" class="wrong"/>`;
  if (mark !== "Candidate") return disc(mark === "Leader" ? "dot full" : "dot");
  return `${disc("dot")}<path d="M${cx} ${cy - RADIUS} A${RADIUS} ${RADIUS} 0 0 0 ${cx} ${cy + RADIUS} z" class="half"/>`;
}

/** What the marks mean, each beside its word. */
export function legendHtml({ remarks = [] }: Pick<Timeline, "remarks"> = {}): string {
  const center = [10, 10] as const;
  const mark = (name: string, word: string) =>
    `<li><svg width="20" height="20" viewBox="0 0 20 20" aria-hidden="true">${markSvg(center, name)}</svg>${word}</li>`;
  const line = (kind: string, word: string) =>
    `<li><svg width="30" height="20" viewBox="0 0 30 20" aria-hidden="true"><line x1="1" y1="10" x2="29" y2="10" class="message${kind}"/></svg>${word}</li>`;
  const strip = (kind: Remark["kind"], word: string) =>
    remarks.some((it) => it.kind === kind)
      ? `<li><svg width="30" height="20" viewBox="0 0 30 20" aria-hidden="true"><rect x="1" y="4" width="28" height="12" rx="4" class="${kind}"/></svg>${word}</li>`
      : "";
  return `<ul class="legend">${[
    mark("Leader", "leader"),
    mark("Candidate", "candidate"),
    mark("Follower", "follower"),
    mark("wrong", "the event that fails"),
    line(" vote", "about a vote"),
    line("", "about entries"),
    line(" of-last", "what that event received"),
    strip("fault", "a fault, after its line's number"),
    strip("note", "your note"),
  ].join("")}</ul>`;
}
