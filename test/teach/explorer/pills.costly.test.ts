import { expect, test } from "vitest";
import { LESSONS } from "../../../src/teach/explorer/lessons/index.ts";
import { optionsOf } from "../../../src/teach/explorer/model/choices.ts";
import type { Frame } from "../../../src/teach/explorer/model/frame.ts";
import type { Envelope } from "../../../src/teach/explorer/model/network.ts";
import {
  nextRandom,
  randomFrom,
  stepAtRandom,
} from "../../../src/teach/explorer/model/random-steps.ts";
import { playLesson } from "../../../src/teach/explorer/model/script.ts";
import {
  frameOf,
  makeMove,
  newSession,
  type Session,
} from "../../../src/teach/explorer/model/session.ts";
import { viewOf } from "../../../src/teach/explorer/model/view.ts";
import {
  centresOf,
  lanesOf,
  onLane,
  type Point,
  STAGE,
} from "../../../src/teach/explorer/page/geometry.ts";
import { PILL_HEIGHT, type Pill, pillsOf } from "../../../src/teach/explorer/page/pills.ts";

function framesOf({ path }: Session): readonly Frame[] {
  return Array.from({ length: path.length }, (_, position) => path.at(position));
}

/** Steps that the page would take by itself. */
function runAtRandom(session: Session, steps: number): Session {
  let random = randomFrom(steps);
  let now = session;
  for (let taken = 0; taken < steps; taken++) {
    random = nextRandom(random);
    const frame = frameOf(now);
    const view = viewOf(frame.state, now.spec.servers, now.spec.names);
    const option = stepAtRandom(optionsOf(frame, now.spec), frame, view, random);
    const next = option === null ? now : makeMove(now, { kind: "step", choice: option.choice });
    if (typeof next === "string") throw new Error(next);
    now = next;
  }
  return now;
}

function overlap(some: Pill, other: Pill): boolean {
  const [across, down] = [some.centre.x - other.centre.x, some.centre.y - other.centre.y];
  return Math.abs(across) * 2 < some.width + other.width && Math.abs(down) < PILL_HEIGHT;
}

/** Pairs of messages that cover one another, and messages that cover a server. */
function covered(servers: readonly string[], { network }: Frame): readonly string[] {
  const centres = centresOf(servers);
  const pills = pillsOf(network.inFlight, centres);
  expect(pills.length).toBe(network.inFlight.length);
  return pills.flatMap((pill, i) => {
    const { x, y } = pill.centre;
    const onServers = [...centres].filter(([, at]) => {
      const across = Math.max(0, Math.abs(at.x - x) - pill.width / 2);
      const down = Math.max(0, Math.abs(at.y - y) - PILL_HEIGHT / 2);
      return Math.hypot(across, down) < STAGE.radius;
    });
    const others = pills.slice(i + 1).filter((other) => overlap(pill, other));
    const isOut = x - pill.width / 2 < 0 || x + pill.width / 2 > STAGE.width;
    return [
      ...others.map((other) => `${pill.label} and ${other.label}`),
      ...onServers.map(([server]) => `${pill.label} on ${server}`),
      ...(isOut ? [`${pill.label} is outside`] : []),
    ];
  });
}

const DRAWN = LESSONS.filter(({ showsOnlyLogs }) => !showsOnlyLogs);

test.each(DRAWN.map((lesson) => [lesson.id, lesson] as const))(
  "in the lesson %s no message covers another, or a server",
  (_id, lesson) => {
    const { session } = playLesson(lesson);
    for (const [position, frame] of framesOf(session).entries()) {
      expect(covered(session.spec.servers, frame), `step ${position}`).toEqual([]);
    }
  },
);

test.each([2, 3, 5, 7])(
  "no message covers another among %i servers that take random steps",
  (size) => {
    const session = runAtRandom(newSession(size), 150);
    for (const [position, frame] of framesOf(session).entries()) {
      expect(covered(session.spec.servers, frame), `step ${position}`).toEqual([]);
    }
  },
);

// Seeking a free spot for thousands of messages would take seconds in each frame.
test("with thousands of messages in flight, as in a long recorded trace, most stay on their lanes", () => {
  const centres = centresOf(["s1", "s2", "s3"]);
  const inFlight = Array.from({ length: 2000 }, (_, position): Envelope => {
    const [from, to] = position % 2 === 0 ? ["s1", "s2"] : ["s2", "s3"];
    const message = { id: `s1:${position}:1`, from, to, term: 1, voteGranted: true };
    return { message: { ...message, type: "RequestVoteResponse" }, copies: 1, isHeld: false };
  });
  const at = (server: string): Point => centres.get(server) ?? { x: 0, y: 0 };
  const onTheirLanes = lanesOf(inFlight).flatMap((lane) =>
    lane.map(({ message: { from, to } }, i) => onLane(at(from), at(to), i, lane.length)),
  );
  const pills = pillsOf(inFlight, centres);
  expect(pills).toHaveLength(2000);
  const beside = pills.filter(({ centre }, i) => {
    const own = onTheirLanes[i] ?? centre;
    return Math.hypot(centre.x - own.x, centre.y - own.y) > 1;
  });
  expect(beside.length).toBeGreaterThan(100);
  expect(beside.length).toBeLessThanOrEqual(200);
});
