/** The times of many trials, as figures and as the curves of the paper's Figure 16. */
import { GIVE_UP_AFTER } from "./trial.ts";

/** A time is infinite if it rests on a trial that was given up. */
export interface Summary {
  readonly median: number;
  readonly mean: number;
  readonly longest: number;
  readonly givenUp: number;
}

export interface Curve {
  readonly label: string;
  readonly times: readonly number[];
}

export interface Panel {
  readonly title: string;
  readonly curves: readonly Curve[];
}

/** The figures of one trial or more. */
export function summarize(times: readonly number[]): Summary {
  const sorted = Float64Array.from(times).sort();
  return {
    median: sorted[Math.floor(times.length / 2)] ?? Number.NaN,
    mean: times.reduce((sum, time) => sum + time, 0) / times.length,
    longest: sorted.at(-1) ?? Number.NaN,
    givenUp: times.filter((time) => !Number.isFinite(time)).length,
  };
}

/** A time for people. */
export function describeTime(time: number): string {
  if (!Number.isFinite(time)) return `over ${GIVE_UP_AFTER / 1000} s`;
  return `${Math.round(time).toLocaleString("en")} ms`;
}

const PANEL = { width: 440, height: 310 };
const AREA = { left: 50, right: 420, top: 34, bottom: 224 };
const SHORTEST_SHOWN = 10;
const TICKS = {
  "10 ms": 10,
  "30 ms": 30,
  "100 ms": 100,
  "300 ms": 300,
  "1 s": 1000,
  "3 s": 3000,
  "10 s": 10_000,
};
const COLOURS = ["#0067a6", "#d55e00", "#00805a", "#b0489a", "#8a7500", "#333333"];
const DASHES = ["none", "6 3"];
const LABELS_IN_ROW = 3;

/** An SVG picture, with two panels in a row. A curve is the share of the trials that have a leader. */
export function drawCurves(panels: readonly Panel[]): string {
  const width = PANEL.width * Math.min(2, panels.length);
  const height = PANEL.height * Math.ceil(panels.length / 2);
  const drawn = panels.flatMap(({ title, curves }, position) => [
    `<g transform="translate(${PANEL.width * (position % 2)} ${PANEL.height * Math.floor(position / 2)})">`,
    `<text x="${AREA.left}" y="20" font-weight="bold">${title}</text>`,
    ...drawAxes(),
    ...curves.flatMap(drawCurve),
    "</g>",
  ]);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="13" fill="#1b1c20">`,
    "<title>The share of trials that have a new leader, by the time since the crash</title>",
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    ...drawn,
    "</svg>\n",
  ].join("\n");
}

function drawAxes(): string[] {
  const { left, right, top, bottom } = AREA;
  const times = Object.entries(TICKS).map(([label, time]) => {
    const x = placeTime(time);
    return `<path d="M${x} ${top}V${bottom}" stroke="#ddd"/><text x="${x}" y="${bottom + 17}" text-anchor="middle">${label}</text>`;
  });
  const shares = [0, 25, 50, 75, 100].map((percent) => {
    const y = placeShare(percent / 100);
    return `<path d="M${left} ${y}H${right}" stroke="#ddd"/><text x="${left - 6}" y="${y + 4}" text-anchor="end">${percent}%</text>`;
  });
  const name = `<text x="${(left + right) / 2}" y="${bottom + 36}" text-anchor="middle" fill="#565962">trials with a new leader, by the time since the crash</text>`;
  return [...times, ...shares, name];
}

function drawCurve({ label, times }: Curve, position: number): string[] {
  // Each column of pixels keeps its highest point.
  const heights = new Map<number, number>();
  for (const [rank, time] of Float64Array.from(times).sort().entries()) {
    if (Number.isFinite(time)) heights.set(placeTime(time), placeShare((rank + 1) / times.length));
  }
  const rises = [...heights].map(([x, y]) =>
    heights.has(x - 1) ? `L${x} ${y}` : `H${x - 1}L${x} ${y}`,
  );

  const stroke = `fill="none" stroke="${COLOURS[position % COLOURS.length]}" stroke-width="2" stroke-dasharray="${DASHES[position % DASHES.length]}"`;
  const x = AREA.left + 126 * (position % LABELS_IN_ROW);
  const y = AREA.bottom + 54 + 18 * Math.floor(position / LABELS_IN_ROW);
  return [
    `<path d="M${AREA.left} ${AREA.bottom}${rises.join("")}H${AREA.right}" ${stroke}/>`,
    `<path d="M${x} ${y}h24" ${stroke}/><text x="${x + 29}" y="${y + 4}">${label}</text>`,
  ];
}

function placeTime(time: number): number {
  const share = Math.log(time / SHORTEST_SHOWN) / Math.log(GIVE_UP_AFTER / SHORTEST_SHOWN);
  return Math.round(AREA.left + (AREA.right - AREA.left) * Math.max(0, share));
}

function placeShare(share: number): number {
  return Math.round(AREA.bottom - (AREA.bottom - AREA.top) * share);
}
