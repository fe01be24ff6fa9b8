/**
 * A divergence as an SVG file of its own, for a README or a slide: a column for each server, a box for
 * each event, and the broken rule below. It has its own background, so it reads on light and dark pages.
 */
import { basename } from "node:path";
import type { Explanation, timelineOf } from "../../../trace-check/index.ts";
import { breakWords } from "../../support/layout.ts";
import { escapeXml } from "../../support/xml.ts";

type Timeline = ReturnType<typeof timelineOf>;
type Dot = Timeline["dots"][number];

interface Box {
  readonly x: number;
  readonly y: number;
  readonly height: number;
  readonly lines: readonly string[];
}

const MARGIN = 20;
const BOX_WIDTH = 228;
const COLUMN_GAP = 38;
const ROW_GAP = 14;
const LINE_HEIGHT = 18;
const PADDING = 9;
/** The width of a letter in a wide font, on average. */
const LETTER_WIDTH = 7;
const INK = "#1b1e24";
const SOFT = "#565d6d";
const EDGE = "#b4bccb";
const BAD = "#a4161a";

/** The events that led to the divergence, from top to bottom, and why the red one is wrong. */
export function divergenceSvg(timeline: Timeline, explanation: Explanation): string {
  const { servers, dots, arrows } = timeline;
  const width = 2 * MARGIN + Math.max(3, servers.length) * (BOX_WIDTH + COLUMN_GAP) - COLUMN_GAP;
  const boxes = layOut(timeline, 52);
  const end = Math.max(...[...boxes.values()].map(({ y, height }) => y + height)) + ROW_GAP;
  const verdict = verdictOf(explanation, width, end);
  const height = verdict.y + verdict.height + MARGIN;
  const failing = dots[timeline.failing];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" font-family="Helvetica, Arial, sans-serif" font-size="14">`,
    `<title>${escapeXml(`${explanation.did} ${explanation.instead}`)}</title>`,
    ...[SOFT, BAD].map(
      (colour) =>
        `<marker id="to-${colour.slice(1)}" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" markerHeight="6" orient="auto"><path d="M0 0L8 4L0 8z" fill="${colour}"/></marker>`,
    ),
    `<rect x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="10" fill="#fff" stroke="${EDGE}"/>`,
    ...servers.flatMap((server, column) => {
      const x = leftOf(column) + BOX_WIDTH / 2;
      return [
        `<text x="${x}" y="32" text-anchor="middle" font-size="17" font-weight="bold" fill="${INK}">${escapeXml(server)}</text>`,
        `<path d="M${x} 40V${end}" stroke="${EDGE}" stroke-width="2"/>`,
      ];
    }),
    ...arrows.flatMap(({ from, to }) => {
      const [start, stop] = [boxes.get(from), boxes.get(to)];
      return start && stop ? arrowSvg(start, stop, to === failing ? BAD : SOFT) : [];
    }),
    ...[...boxes].map(([dot, box]) => boxSvg(box, BOX_WIDTH, { isWrong: dot === failing })),
    boxSvg(verdict, width - 2 * MARGIN, { isWrong: true, hasHead: true }),
    "</svg>\n",
  ].join("\n");
}

function leftOf(column: number): number {
  return MARGIN + column * (BOX_WIDTH + COLUMN_GAP);
}

function boxOf(paragraphs: readonly string[], x: number, y: number, width: number): Box {
  const letters = Math.floor((width - 2 * PADDING) / LETTER_WIDTH);
  const parts = new RegExp(`.{1,${letters}}`, "gu");
  const lines = paragraphs
    // A number stays in the line of its word.
    .flatMap((text) => breakWords(text.replaceAll(/ (?=\d)/g, "\u00a0"), letters))
    .flatMap((line) => line.match(parts) ?? []);
  return { x, y, lines, height: LINE_HEIGHT * lines.length + 2 * PADDING };
}

/**
 * An event is drawn below the earlier events of its server and of its sender. Its arrow passes
 * below the boxes of the servers between them. The last event is drawn below all others.
 */
function layOut({ servers, dots, arrows }: Timeline, top: number): ReadonlyMap<Dot, Box> {
  const boxes = new Map<Dot, Box>();
  const nextFreeY = servers.map(() => top);
  for (const dot of dots) {
    const from = arrows.find(({ to }) => to === dot)?.from.column ?? dot.column;
    const [left, right] = [Math.min(from, dot.column), Math.max(from, dot.column)];
    const y = Math.max(...(dot === dots.at(-1) ? nextFreeY : nextFreeY.slice(left, right + 1)));
    const box = boxOf([dot.text], leftOf(dot.column), y, BOX_WIDTH);
    boxes.set(dot, box);
    // No later box may cover the arrow.
    nextFreeY.fill(y + 2 * ROW_GAP, left + 1, right);
    nextFreeY[dot.column] = y + box.height + ROW_GAP;
  }
  return boxes;
}

/**
 * An arrow leaves the sender's side, runs down the gap beside it, and enters the receiver's side.
 */
function arrowSvg(from: Box, to: Box, colour: string): string {
  const isRightwards = to.x > from.x;
  const start = isRightwards ? from.x + BOX_WIDTH : from.x;
  const turn = start + (isRightwards ? COLUMN_GAP / 3 : -COLUMN_GAP / 3);
  const path = `M${start} ${from.y + from.height - ROW_GAP}H${Math.round(turn)}V${to.y + ROW_GAP}H${isRightwards ? to.x : to.x + BOX_WIDTH}`;
  return `<path d="${path}" fill="none" stroke="${colour}" stroke-width="1.75" stroke-linejoin="round" marker-end="url(#to-${colour.slice(1)})"/>`;
}

function verdictOf(explanation: Explanation, width: number, y: number): Box {
  const { file, line, server, because, instead } = explanation;
  // The headline names the first reason that has a meaning in words. Other reasons are only listed.
  const rule = because.find(({ meaning }) => meaning !== undefined)?.name;
  const head = `FAILED at ${basename(file)}:${line}${rule ? `: ${server} violates ${rule}` : ""}`;
  const reasons = because.flatMap(({ name, meaning, facts }) => {
    if (meaning === undefined) return facts === null ? name : `${name}: ${facts}`;
    const section = meaning.section === "" ? "" : ` (Raft, section ${meaning.section})`;
    return [`${meaning.sentence}${section}`, ...(facts === null ? [] : [facts])];
  });
  return boxOf([head, ...reasons, instead], MARGIN, y, width - 2 * MARGIN);
}

function boxSvg(
  { x, y, height, lines }: Box,
  width: number,
  { isWrong, hasHead = false }: { isWrong: boolean; hasHead?: boolean },
) {
  const [fill, stroke] = isWrong ? ["#fdf0f0", BAD] : ["#eef1f8", EDGE];
  const texts = lines.map((line, index) => {
    const style = hasHead && index === 0 ? `fill="${BAD}" font-weight="bold"` : `fill="${INK}"`;
    return `<text x="${x + PADDING}" y="${y + PADDING + LINE_HEIGHT * index + 14}" ${style}>${escapeXml(line)}</text>`;
  });
  const box = `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="6" fill="${fill}" stroke="${stroke}"/>`;
  return [box, ...texts].join("\n");
}
