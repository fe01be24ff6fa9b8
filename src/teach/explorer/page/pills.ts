/** Lays out the messages on the stage. Each is on its lane, or beside it if that spot is taken. */

import type { ServerId } from "../../../core/index.ts";
import { messageLabel } from "../../../trace/protocol/index.ts";
import type { Envelope } from "../model/network.ts";
import { extentOf, lanesOf, lineOf, onLane, type Point, STAGE } from "./geometry.ts";

/** A message as it is drawn: a box with a label. */
export interface Pill {
  readonly envelope: Envelope;
  readonly label: string;
  readonly centre: Point;
  readonly width: number;
}

export const PILL_HEIGHT = 22;

/** The free space between two pills, and around a server. */
const GAP = 3;

/** A free spot is sought on a grid with this spacing, along the lane and to its sides. */
const STEP = 6;
const MAX_STEPS = 14;

/** Further messages stay on their lanes. The search is slow, and the stage is full by then. */
const MAX_SOUGHT = 200;

/** A rectangle on the stage. */
interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/**
 * Places the messages, lane by lane. Each takes the nearest free spot. If there is none, it takes
 * the spot where it covers the least.
 */
export function pillsOf(
  inFlight: readonly Envelope[],
  centres: ReadonlyMap<ServerId, Point>,
): readonly Pill[] {
  const at = (server: ServerId): Point => centres.get(server) ?? { x: 0, y: 0 };
  const taken: Box[] = [...centres.values()].flatMap(boxesOfServer);
  const { top, height } = extentOf(centres);
  const stage: Box = { left: 0, right: STAGE.width, top, bottom: top + height };
  let sought = 0;
  return lanesOf(inFlight).flatMap((lane) =>
    lane.map((envelope, i) => {
      const [from, to] = [at(envelope.message.from), at(envelope.message.to)];
      const label = labelOf(envelope, lane);
      const width = 18 + 6.6 * label.length;
      const own = onLane(from, to, i, lane.length);
      sought++;
      const centre =
        sought > MAX_SOUGHT ? own : freeSpot(lineOf(from, to, own), width, taken, stage);
      taken.push(boxAround(centre, width, PILL_HEIGHT));
      return { envelope, label, centre, width };
    }),
  );
}

/** It has the term if another message on its lane would read the same. */
function labelOf(envelope: Envelope, lane: readonly Envelope[]): string {
  const { message, copies, isHeld, isLost = false } = envelope;
  const label = messageLabel(message);
  const hasTwin = lane.some(
    ({ message: other }) => other.term !== message.term && messageLabel(other) === label,
  );
  let fate = "";
  if (isHeld) fate = "held: ";
  else if (isLost) fate = "lost: ";
  return `${fate}${label}${hasTwin ? ` t${message.term}` : ""}${copies > 1 ? ` ×${copies}` : ""}`;
}

function freeSpot(
  way: ReturnType<typeof lineOf>,
  width: number,
  taken: readonly Box[],
  stage: Box,
): Point {
  let best = way.at(0, 0);
  let least = Number.POSITIVE_INFINITY;
  for (const { along, aside } of SHIFTS) {
    const centre = way.at(along, aside);
    const box = boxAround(centre, width + 2 * GAP, PILL_HEIGHT + 2 * GAP);
    if (!isWithin(box, stage)) continue;
    const covered = taken.reduce((sum, other) => sum + commonArea(box, other), 0);
    if (covered === 0) return centre;
    if (covered < least) {
      best = centre;
      least = covered;
    }
  }
  return best;
}

/** The offsets to try, nearest first. Of equally near ones, that on the lane comes first. */
const SHIFTS: readonly { readonly along: number; readonly aside: number }[] = (() => {
  const steps = Array.from({ length: 2 * MAX_STEPS + 1 }, (_, i) => (i - MAX_STEPS) * STEP);
  const all = steps.flatMap((along) => steps.map((aside) => ({ along, aside })));
  // The two small terms only break ties: first for the lane, then for its right side.
  const distance = ({ along, aside }: (typeof all)[number]): number =>
    Math.hypot(along, aside) + Math.abs(aside) / 100 + (aside < 0 ? 0.001 : 0);
  return all.sort((a, b) => distance(a) - distance(b));
})();

/**
 * The boxes that a server occupies: two crossed ones for its circle, and one for its vote below.
 */
function boxesOfServer({ x, y }: Point): readonly Box[] {
  const reach = STAGE.radius + 8;
  const narrow = reach * 0.75;
  return [
    boxAround({ x, y }, 2 * reach, 2 * narrow),
    boxAround({ x, y }, 2 * narrow, 2 * reach),
    boxAround({ x, y: y + STAGE.radius + 17 }, 92, 14),
  ];
}

function boxAround({ x, y }: Point, width: number, height: number): Box {
  return { left: x - width / 2, right: x + width / 2, top: y - height / 2, bottom: y + height / 2 };
}

function commonArea(some: Box, other: Box): number {
  const width = Math.min(some.right, other.right) - Math.max(some.left, other.left);
  const height = Math.min(some.bottom, other.bottom) - Math.max(some.top, other.top);
  return width > 0 && height > 0 ? width * height : 0;
}

function isWithin(box: Box, stage: Box): boolean {
  return (
    box.left >= stage.left &&
    box.right <= stage.right &&
    box.top >= stage.top &&
    box.bottom <= stage.bottom
  );
}
