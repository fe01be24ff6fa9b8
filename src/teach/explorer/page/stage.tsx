/** The servers and the messages between them. */

import { useRef, useState } from "preact/hooks";
import type { Client } from "../lessons/lesson.ts";
import { roleLabelOf } from "../model/members.ts";
import { isCut } from "../model/network.ts";
import { ClientMark } from "./client-mark.tsx";
import {
  centresOf,
  extentOf,
  laneOf,
  lanesOf,
  type Point,
  partitionLines,
  STAGE,
  sidesOf,
} from "./geometry.ts";
import { MessageMark, ServerMark } from "./marks.tsx";
import { classes } from "./parts.tsx";
import { pillsOf } from "./pills.ts";
import { type Moment, type Picked, store, viewAt } from "./store.ts";

interface Props extends Moment {
  readonly clients?: readonly Client[];
  readonly picked: Picked | null;
  /** The message that moves to its receiver; null for none. */
  readonly arriving: string | null;
}

/** A line that is being dragged. */
interface Drag {
  readonly start: Point;
  readonly end: Point;
}

const MIN_DRAG_LENGTH = 60;

export function Stage({ session, frame, picked, arriving, clients = [] }: Props) {
  const [drag, setDrag] = useState<Drag | null>(null);
  const svg = useRef<SVGSVGElement>(null);
  const view = viewAt(session, frame);
  const { servers, voters } = session.spec;
  const centres = centresOf(servers);
  const at = (server: string): Point => centres.get(server) ?? { x: 0, y: 0 };
  const { network } = frame;
  const { top, height } = extentOf(centres);
  const pairs = servers.flatMap((from, i) => servers.slice(i + 1).map((to) => [from, to] as const));
  const mark = { frame, at, picked };

  const pointOf = (event: PointerEvent): Point => {
    const matrix = svg.current?.getScreenCTM()?.inverse();
    const point = new DOMPoint(event.clientX, event.clientY).matrixTransform(matrix);
    return { x: point.x, y: point.y };
  };
  const begin = (event: PointerEvent): void => {
    const isBackground = event.target === svg.current;
    if (!isBackground || frame.cluster === null) return;
    const start = pointOf(event);
    svg.current?.setPointerCapture(event.pointerId);
    setDrag({ start, end: start });
  };
  const end = (): void => {
    if (drag === null) return;
    setDrag(null);
    const { start, end: last } = drag;
    if (Math.hypot(last.x - start.x, last.y - start.y) < MIN_DRAG_LENGTH) {
      store.set({ picked: null });
      return;
    }
    const groups = sidesOf(centres, start, last);
    if (groups !== null) store.move({ kind: "partition", groups });
  };

  return (
    <svg
      ref={svg}
      class="stage"
      viewBox={`0 ${top} ${STAGE.width} ${height}`}
      role="group"
      aria-label="Servers and messages"
      onPointerDown={begin}
      onPointerMove={(event) => drag !== null && setDrag({ ...drag, end: pointOf(event) })}
      onPointerUp={end}
      onPointerCancel={() => setDrag(null)}
    >
      {pairs.map(([from, to]) => {
        const cut = isCut(network, from, to) || isCut(network, to, from);
        return (
          <line
            key={`${from} ${to}`}
            class={classes("link", { cut })}
            {...between(at(from), at(to))}
          />
        );
      })}
      {partitionLines(servers, network.groups ?? []).map(([a, b]) => (
        <line class="partition" key={`${b.x} ${b.y}`} {...between(a, b)} />
      ))}
      {drag !== null && <line class="cutting" {...between(drag.start, drag.end)} />}
      {lanesOf(network.inFlight).map(([first]) => {
        if (first === undefined) return null;
        const { from, to } = first.message;
        const lane = laneOf(at(from), at(to));
        return (
          <g key={`lane ${from} ${to}`} class={classes("lane", { cut: isCut(network, from, to) })}>
            <line {...between(lane.start, lane.end)} />
            <path d={lane.head} />
          </g>
        );
      })}
      {clients.map((client, index) => (
        <ClientMark
          key={client.command}
          client={client}
          index={index}
          top={top}
          server={at(client.server)}
        />
      ))}
      {pillsOf(network.inFlight, centres).map((pill) => (
        <MessageMark key={pill.envelope.message.id} {...mark} pill={pill} arriving={arriving} />
      ))}
      {[...view.servers].map(([id, state]) => {
        const roleLabel = roleLabelOf(view, id, voters);
        return <ServerMark key={id} {...mark} server={id} state={state} roleLabel={roleLabel} />;
      })}
    </svg>
  );
}

function between(start: Point, end: Point) {
  return { x1: start.x, y1: start.y, x2: end.x, y2: end.y };
}
