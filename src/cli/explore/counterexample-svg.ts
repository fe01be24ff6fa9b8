/**
 * The counterexample of any model as an SVG file: one panel for each state, with a box for each server.
 * The file also has the states as data, from which the site makes its own drawing.
 */
import { breakWords } from "../../support/layout.ts";
import { escapeXml } from "../../support/xml.ts";
import { type PrintedValue, parseState, showValue } from "../../tla/engine/printed-value.ts";
import { explain } from "../../tla/model-check/counterexample.ts";
import type { PrintedState } from "../../tla/model-check/tlc-report.ts";

type State = ReadonlyMap<string, PrintedValue>;

/** A piece of the picture, and the y at which the next piece can begin. */
interface Drawn {
  readonly svg: string;
  readonly bottom: number;
}

interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** A variable, or its value for one server. */
interface Row {
  readonly name: string;
  readonly value: PrintedValue;
  readonly hasChanged: boolean;
}

const PANEL_WIDTH = 408;
const BOX_WIDTH = 128;
const GAP = 6;
const LINE_HEIGHT = 19;
const BOXES_IN_A_ROW = 3;
const PANELS_IN_A_ROW = 2;
/** The average width of a letter in a wide font. */
const LETTER_WIDTH = 7;
const INK = "#1b1e24";
const EDGE = "#b4bccb";
const BAD = "#a4161a";
const CHANGED = "#ffe9a3";
/** A short sequence of small numbers, such as the terms in a log, is drawn as coloured cells. */
const MAX_CELLS = 4;
const CELL_WIDTH = 20;
const CELL_COLOURS = ["#d9dce3", "#a9d3f0", "#f7c79a", "#a8e0c8", "#e9bcd9"];

/** Every state, with the step that led to it. The values that the step changed are marked. */
export function counterexampleSvg(printed: readonly PrintedState[], verdict: string): string {
  const states: State[] = [];
  for (const { text, ending, number } of printed) {
    // Stuttering and a loop have no text. They repeat an earlier state.
    const repeated = states.at(ending === "loop" ? number - 1 : -1);
    states.push(text === "" ? (repeated ?? new Map()) : parseState(text));
  }
  const actions = explain(printed).map(({ action }) => action);
  const panels = states.map((state, index) => {
    const isLast = index === states.length - 1;
    const title = heading(`${index + 1}. ${actions[index]}`, 20, INK);
    const { svg, bottom } = drawState(state, states[index - 1] ?? state);
    return { svg: title + svg + (isLast ? heading(verdict, bottom + 14, BAD) : ""), bottom };
  });
  const panelHeight = panels.reduce((lowest, { bottom }) => Math.max(lowest, bottom), 0) + 24;
  const width = Math.min(panels.length, PANELS_IN_A_ROW) * (PANEL_WIDTH + GAP) - GAP;
  const height = Math.ceil(panels.length / PANELS_IN_A_ROW) * (panelHeight + GAP) - GAP;
  // tools/build/page.ts removes the panels from the book. It needs each on one line that begins
  // with `<svg x=`.
  const lines = panels.map(({ svg }, index) => {
    const x = (index % PANELS_IN_A_ROW) * (PANEL_WIDTH + GAP);
    const y = Math.floor(index / PANELS_IN_A_ROW) * (panelHeight + GAP);
    const size = `width="${PANEL_WIDTH}" height="${panelHeight}" viewBox="0 0 ${PANEL_WIDTH} ${panelHeight}"`;
    const font = `font-family="Helvetica, Arial, sans-serif" font-size="14" fill="${INK}"`;
    const background = `<rect width="${PANEL_WIDTH}" height="${panelHeight}" rx="8" fill="#fff" stroke="${EDGE}"/>`;
    return `<svg x="${x}" y="${y}" ${size} ${font}>${background}${svg}</svg>`;
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">`,
    `<title>${escapeXml(verdict)}</title>`,
    `<metadata>${escapeXml(JSON.stringify(dataOf(actions, states)))}</metadata>`,
    ...lines,
    "</svg>\n",
  ].join("\n");
}

/**
 * Each step as its action, and the value of each variable in TLA+.
 * src/teach/explorer/page/book/figure.tsx reads it.
 */
function dataOf(actions: readonly string[], states: readonly State[]) {
  return states.map((state, index) => [
    actions[index],
    Object.fromEntries([...state].map(([name, value]) => [name, showValue(value)])),
  ]);
}

function heading(text: string, y: number, colour: string): string {
  return `<text x="${2 * GAP}" y="${y}" font-weight="bold" fill="${colour}">${escapeXml(text)}</text>`;
}

/**
 * The domain of the first variable that is a function counts as the servers. Other variables are
 * drawn below their boxes.
 */
function drawState(state: State, before: State): Drawn {
  const argumentsOf = (value?: PrintedValue) =>
    value?.kind === "function" ? [...value.parts.keys()] : [];
  const variables = [...state].sort(([one], [other]) => (one < other ? -1 : 1));
  const servers = argumentsOf(variables.find(([, { kind }]) => kind === "function")?.[1]);
  const isPerServer = (value: PrintedValue) =>
    servers.length > 0 && argumentsOf(value).join() === servers.join();
  let svg = "";
  let top = 28;
  let bottom = top;
  for (const [index, server] of servers.entries()) {
    const column = index % BOXES_IN_A_ROW;
    // A new row of boxes begins below the tallest box so far.
    if (column === 0) top = bottom;
    const ofServer = (value?: PrintedValue) =>
      value?.kind === "function" ? value.parts.get(server) : undefined;
    const rows = variables
      .filter(([, value]) => isPerServer(value))
      .map(([name, value]) => rowOf(name, ofServer(value) ?? value, ofServer(before.get(name))));
    const box = drawBox(server, rows, {
      x: GAP + column * (BOX_WIDTH + GAP),
      y: top,
      width: BOX_WIDTH,
    });
    svg += box.svg;
    bottom = Math.max(bottom, box.bottom + GAP);
  }
  const others = variables
    .filter(([, value]) => !isPerServer(value))
    .map(([name, value]) => rowOf(name, value, before.get(name)));
  const rest = drawRows(others, { x: GAP, y: bottom, width: PANEL_WIDTH - 2 * GAP });
  return { svg: svg + rest.svg, bottom: rest.bottom };
}

function rowOf(name: string, value: PrintedValue, before: PrintedValue | undefined): Row {
  return {
    name,
    value,
    hasChanged: before === undefined || showValue(before) !== showValue(value),
  };
}

function drawBox(server: string, rows: readonly Row[], { x, y, width }: Area): Drawn {
  const { svg, bottom } = drawRows(rows, { x, y: y + LINE_HEIGHT + 2, width });
  const frame = `<rect x="${x}" y="${y}" width="${width}" height="${bottom + 4 - y}" rx="6" fill="#eef1f8"/>`;
  const name = `<text x="${x + GAP}" y="${y + 16}" font-weight="bold">${escapeXml(plain(server))}</text>`;
  return { svg: frame + name + svg, bottom: bottom + 4 };
}

function drawRows(rows: readonly Row[], { x, y, width }: Area): Drawn {
  const letters = Math.floor((width - 2 * GAP) / LETTER_WIDTH);
  let svg = "";
  let bottom = y;
  for (const { name, value, hasChanged } of rows) {
    // A sequence of digits is drawn as cells after "name: ". Any other value is written as text.
    const cellsX = x + GAP + (name.length + 2) * LETTER_WIDTH;
    const cells = cellsOf(value, x + width - cellsX);
    const text = cells === null ? `${name}: ${plain(showValue(value))}` : `${name}:`;
    // `wrapped` breaks only between words, so a word that is longer than a line is cut here.
    const lines = breakWords(text, letters).flatMap(
      (line) => line.match(new RegExp(`.{1,${letters}}`, "gu")) ?? [],
    );
    if (hasChanged) {
      svg += `<rect x="${x + 2}" y="${bottom}" width="${width - 4}" height="${lines.length * LINE_HEIGHT}" fill="${CHANGED}"/>`;
    }
    svg += (cells ?? [])
      .map((cell, index) => drawCell(cell, cellsX + index * CELL_WIDTH, bottom))
      .join("");
    for (const line of lines) {
      svg += `<text x="${x + GAP}" y="${bottom + 14}">${escapeXml(line)}</text>`;
      bottom += LINE_HEIGHT;
    }
  }
  return { svg, bottom };
}

/** Null if the value is not a sequence of digits that fits into the room. */
function cellsOf(value: PrintedValue, room: number): readonly number[] | null {
  if (value.kind !== "sequence") return null;
  const texts = value.items.map(showValue);
  const fits = texts.length > 0 && texts.length <= MAX_CELLS && texts.length * CELL_WIDTH <= room;
  return fits && texts.every((text) => /^\d$/.test(text)) ? texts.map(Number) : null;
}

function drawCell(digit: number, x: number, y: number): string {
  const fill = CELL_COLOURS[digit % CELL_COLOURS.length];
  const box = `<rect x="${x}" y="${y + 1}" width="${CELL_WIDTH - 2}" height="${LINE_HEIGHT - 2}" fill="${fill}" stroke="${INK}"/>`;
  return `${box}<text x="${x + 5}" y="${y + 14}">${digit}</text>`;
}

/** As `lockstep model` prints values: without quotes, and without the arrows of records. */
function plain(text: string): string {
  return text.replaceAll(" |-> ", ":\u00a0").replaceAll('"', "");
}
