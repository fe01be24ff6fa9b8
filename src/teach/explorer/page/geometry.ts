/** Where things are on the stage. */
import type { ServerId } from "../../../core/index.ts";
import type { Envelope } from "../model/network.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** `margin` is from a side to the middle of the nearest server. */
export let STAGE = stageOfWindow();

type Size = Omit<typeof STAGE, "radius">;

/** A phone shows a narrow stage, so that its labels can be read. */
function stageOfWindow() {
  return globalThis.matchMedia?.("(max-width: 640px)").matches
    ? { width: 380, height: 440, margin: 58, radius: 42 }
    : { width: 640, height: 400, margin: 110, radius: 42 };
}

/** Fits the stage to the window again, such as after a phone is rotated. */
export function fitStage(): void {
  STAGE = stageOfWindow();
}

/** How far a lane is from the straight line between two servers. */
const LANE_OFFSET = 15;

/** The centres of the servers on an ellipse. The first is at the top. */
export function centresOf(
  servers: readonly ServerId[],
  size: Size = STAGE,
): ReadonlyMap<ServerId, Point> {
  return new Map(servers.map((server, i) => [server, onEllipse(i, servers.length, 1, size)]));
}

/**
 * One of `count` evenly spaced points around the stage. `reach` is 0 at its centre, and 1 at the
 * servers.
 */
function onEllipse(index: number, count: number, reach: number, size: Size = STAGE): Point {
  const { width, height, margin } = size;
  const angle = -Math.PI / 2 + (2 * Math.PI * index) / count;
  return {
    x: width / 2 + Math.cos(angle) * (width / 2 - margin) * reach,
    y: height / 2 + 4 + Math.sin(angle) * (height / 2 - 62) * reach,
  };
}

/** The top and the height of the used part of the stage, with room for rings and votes. */
export function extentOf(centres: ReadonlyMap<ServerId, Point>) {
  const heights = [...centres.values()].map(({ y }) => y);
  const top = Math.min(...heights) - STAGE.radius - 16;
  return { top, height: Math.max(...heights) + STAGE.radius + 32 - top };
}

/**
 * The line from one point to another: its length, and a function for a point along it and to its
 * right.
 */
export function lineOf(from: Point, to: Point, origin = from) {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const ahead = { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
  const at = (along: number, aside: number): Point => ({
    x: origin.x + ahead.x * along - ahead.y * aside,
    y: origin.y + ahead.y * along + ahead.x * aside,
  });
  return { length, at };
}

/** The ends of a lane at the rims of its servers, and the SVG path of its arrowhead. */
export function laneOf(from: Point, to: Point) {
  const { length, at } = lineOf(from, to);
  const rim = STAGE.radius + 10;
  const end = at(length - rim, LANE_OFFSET);
  const [left, right] = [
    at(length - rim - 9, LANE_OFFSET + 4),
    at(length - rim - 9, LANE_OFFSET - 4),
  ];
  const head = `M${end.x} ${end.y}L${left.x} ${left.y}L${right.x} ${right.y}Z`;
  return { start: at(rim, LANE_OFFSET), end, head };
}

/**
 * The point of one of `count` messages on a lane. The newest is nearest to the sender. A lane keeps
 * to the right, so the two directions do not overlap. Every second message is moved further aside.
 */
export function onLane(from: Point, to: Point, index: number, count: number): Point {
  const { length, at } = lineOf(from, to);
  const inset = STAGE.radius + (count === 1 ? 26 : 18);
  const along = inset + (length - 2 * inset) * ((count - index) / (count + 1));
  return at(along, LANE_OFFSET + (index % 2 === 1 ? 22 : 0));
}

/** The servers on each side of a line; null if all are on one side. */
export function sidesOf(
  centres: ReadonlyMap<ServerId, Point>,
  start: Point,
  end: Point,
): readonly (readonly ServerId[])[] | null {
  const isLeft = ({ x, y }: Point): boolean =>
    (end.x - start.x) * (y - start.y) - (end.y - start.y) * (x - start.x) > 0;
  const left = [...centres].filter(([, point]) => isLeft(point)).map(([server]) => server);
  const right = [...centres].filter(([, point]) => !isLeft(point)).map(([server]) => server);
  return left.length === 0 || right.length === 0 ? null : [left, right];
}

/**
 * The lines that show a partition. Each runs from the centre to the rim between two neighbours of
 * different groups, so it never crosses a server.
 */
export function partitionLines(
  servers: readonly ServerId[],
  groups: readonly (readonly ServerId[])[],
): readonly (readonly [Point, Point])[] {
  const sideOf = (index: number): number =>
    groups.findIndex((group) => group.includes(servers[index % servers.length] ?? ""));
  return servers.flatMap((_server, i) =>
    sideOf(i) === sideOf(i + 1)
      ? []
      : [[onEllipse(0, 1, 0), onEllipse(i + 0.5, servers.length, 1.5)] as const],
  );
}

/** The messages in flight, grouped by sender and receiver. */
export function lanesOf(inFlight: readonly Envelope[]): readonly (readonly Envelope[])[] {
  const lanes = new Map<string, Envelope[]>();
  for (const envelope of inFlight) {
    const lane = `${envelope.message.from} ${envelope.message.to}`;
    lanes.getOrInsertComputed(lane, () => []).push(envelope);
  }
  return [...lanes.values()];
}
