/**
 * The space-time diagram. Servers are lines, steps are marks, messages are arrows, and terms are
 * bands.
 */

import { useEffect, useRef, useState } from "preact/hooks";
import type { Path } from "../model/path.ts";
import { type PositionedStep, stepsOf } from "../model/path.ts";
import type { Session } from "../model/session.ts";
import { termColour } from "./parts.tsx";
import { store } from "./store.ts";

const LEFT = 34;
const STEP = 22;
const ROW = 22;
const KEY = "▲ timeout · ◆ leads · ● receives · ■ appends, sends, commits, applies · ✕ restarts";

interface Props {
  readonly session: Session;
  /** The width until the browser has measured it. */
  readonly initialWidth?: number;
  readonly hasCaption?: boolean;
}

export function SpaceTime({ session, initialWidth = 1200, hasCaption = false }: Props) {
  const { path, position: current, spec } = session;
  const [width, setWidth] = useState(initialWidth);
  const svg = useRef<SVGSVGElement>(null);
  useEffect(() => {
    const element = svg.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => setWidth(Math.max(200, element.clientWidth)));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  // Draw as many steps around the current position as fit.
  const room = Math.floor((width - LEFT) / STEP) - 1;
  const first = Math.max(0, Math.min(current - Math.floor(room * 0.7), path.length - 1 - room));
  const last = Math.min(path.length - 1, first + room);
  const steps = stepsOf(path, first, last);
  const wrong = new Set([...path.violatedAt(last).values(), path.divergesAt]);
  const height = ROW * spec.servers.length + 6;
  const y = (server: string): number => ROW * (spec.servers.indexOf(server) + 0.5) + 3;
  const x = (position: number): number => LEFT + STEP * (position - first + 0.5);
  const bottom = hasCaption ? height + ROW : height;
  return (
    <svg
      ref={svg}
      class="space-time"
      viewBox={`0 0 ${width} ${bottom}`}
      style={{ height: `${bottom}px` }}
      role="img"
      aria-label={`Space-time diagram of steps ${first} to ${last}`}
    >
      {spec.servers.flatMap((server) =>
        bandsOf(path, server, first, last).map(({ term, from, to }) => (
          <g
            class="band"
            key={`${server} ${from}`}
            style={termColour(term)}
            transform={`translate(${x(from) - STEP / 2} ${y(server) - ROW / 2})`}
          >
            <rect y={2} width={STEP * (to - from + 1)} height={ROW - 4} />
            {to > from && (
              // More digits go to the left, where the mark does not cover them.
              <text x={7} y={10} text-anchor="end">
                {term}
              </text>
            )}
          </g>
        )),
      )}
      <rect class="now" x={x(current) - STEP / 2} y={0} width={STEP} height={height} />
      {spec.servers.map((server) => (
        <g key={server}>
          <line class="lifeline" x1={LEFT} x2={width} y1={y(server)} y2={y(server)} />
          <text x={4} y={y(server) + 4}>
            {server}
          </text>
        </g>
      ))}
      {arrowsOf(steps, first).map(({ message: { id, from, to }, sent, landed }) => (
        <line
          key={`${id} ${landed}`}
          class={landed === null ? "arrow lost" : "arrow"}
          x1={x(sent)}
          y1={y(from)}
          x2={x(landed ?? sent + 1.2)}
          y2={landed === null ? y(from) + (y(to) - y(from)) * 0.3 : y(to)}
        />
      ))}
      {steps.map(({ position, event: { server, action } }) => (
        // biome-ignore lint/a11y/noStaticElementInteractions: the slider goes to the same positions by key
        <g
          key={position}
          class={wrong.has(position) ? "mark wrong" : "mark"}
          transform={`translate(${x(position)} ${y(server)})`}
          onClick={() => store.goTo(position)}
        >
          <title>{`${server} ${action}`}</title>
          <circle r={9} class="hit" />
          {markOf(action)}
        </g>
      ))}
      {hasCaption && <text x={4} y={height + 14}>{`Steps ${first} to ${last}. ${KEY}`}</text>}
    </svg>
  );
}

/** The mark of an action. Elections, restarts and receipts have their own shapes. */
export function markOf(action: string) {
  if (action === "Timeout") return <path d="M0 -6L6 5L-6 5Z" />;
  if (action === "BecomeLeader") return <path d="M0 -7L6 0L0 7L-6 0Z" />;
  if (action === "Restart") return <path class="cross" d="M-5 -5l10 10m0 -10l-10 10" />;
  if (action.startsWith("Handle")) return <circle r={3.6} />;
  return <rect x={-4} y={-4} width={8} height={8} />;
}

/** Each receipt, and each message that nobody has received yet. Earlier messages begin at `first`. */
function arrowsOf(steps: readonly PositionedStep[], first: number) {
  const sends = steps.flatMap(({ event, position }) =>
    (event.sent ?? []).map((message) => ({ message, sent: position, landed: null })),
  );
  const sentAt = new Map(sends.map(({ message, sent }) => [message.id, sent]));
  const receipts = steps.flatMap(({ received: message, position }) =>
    message === null ? [] : { message, sent: sentAt.get(message.id) ?? first, landed: position },
  );
  const received = new Set(receipts.map(({ message }) => message.id));
  return [
    ...receipts.filter(({ landed }) => landed > first),
    ...sends.filter(({ message }) => !received.has(message.id)),
  ];
}

/** The ranges of positions in which a server was in each term. */
function bandsOf(path: Path, server: string, first: number, last: number) {
  const starts = [{ term: path.termAt(first, server), from: first }];
  for (const { event, position } of stepsOf(path, first + 1, last)) {
    const term = event.changed?.currentTerm;
    if (event.server === server && term !== undefined) starts.push({ term, from: position });
  }
  return starts
    .map((start, i) => ({ ...start, to: (starts[i + 1]?.from ?? last + 1) - 1 }))
    .filter(({ term }) => term > 0);
}
