/** Draws a server and a message on the stage. Shapes and words repeat what the colours show. */

import type { ServerState } from "../../../fuzz/replay/server-state.ts";
import { messageSentence } from "../../../trace/protocol/index.ts";
import type { Frame, Timer } from "../model/frame.ts";
import { isCut } from "../model/network.ts";
import { type Point, STAGE } from "./geometry.ts";
import { classes, termColour } from "./parts.tsx";
import { PILL_HEIGHT, type Pill } from "./pills.ts";
import { type Picked, store } from "./store.ts";

/** The attributes of a mark that a click or a key picks. */
function pickable(picked: Picked) {
  const onClick = () => store.set({ picked });
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    event.stopPropagation();
    onClick();
  };
  return { role: "button", tabindex: 0, onClick, onKeyDown } as const;
}

interface MarkProps {
  readonly frame: Frame;
  /** The centre of a server. */
  readonly at: (server: string) => Point;
  readonly picked: Picked | null;
}

interface MessageProps extends MarkProps {
  readonly pill: Pill;
  /** The message that moves to its receiver; null for none. */
  readonly arriving: string | null;
}

export function MessageMark({ frame, at, picked, pill, arriving }: MessageProps) {
  const { envelope, label, width } = pill;
  const { message, isHeld, isLost = false } = envelope;
  const { id, from, to, term } = message;
  const sent = frame.step?.event.sent?.some((each) => each.id === id) ?? false;
  const cut = isLost || isCut(frame.network, from, to);
  const isPicked = picked?.kind === "message" && picked.id === id;
  const moved = ({ x, y }: Point): string => `translate(${x}px, ${y}px)`;
  const transform = moved(id === arriving ? at(to) : pill.centre);
  return (
    <g
      {...pickable({ kind: "message", id })}
      class={classes("message", { sent, cut, held: isHeld, picked: isPicked })}
      style={{ ...termColour(term), transform, "--sender": moved(at(from)) }}
      aria-label={`${label}: ${messageSentence(message)}`}
      data-message={id}
    >
      <title>{messageSentence(message)}</title>
      <rect
        x={-width / 2}
        y={-PILL_HEIGHT / 2}
        width={width}
        height={PILL_HEIGHT}
        rx={message.type.includes("Vote") ? 11 : 3}
      />
      <text dy="0.36em">{label}</text>
    </g>
  );
}

interface ServerProps extends MarkProps {
  readonly server: string;
  readonly state: ServerState;
  /** Its role, or why it has no vote. */
  readonly roleLabel: string;
}

export function ServerMark({ frame, at, picked, server, state, roleLabel }: ServerProps) {
  const isDown = frame.network.down.has(server);
  const timer = isDown || state.role === "Leader" ? undefined : frame.timers.get(server);
  const { radius } = STAGE;
  const role = isDown ? "down" : roleLabel;
  const { votedFor } = state;
  const vote = votedFor === null ? null : `voted for ${votedFor === server ? "itself" : votedFor}`;
  const actor = frame.step?.event.server === server;
  const isPicked = picked?.kind === "server" && picked.id === server;
  return (
    <g
      {...pickable({ kind: "server", id: server })}
      class={classes(`server ${role}`, { actor, picked: isPicked })}
      transform={`translate(${at(server).x} ${at(server).y})`}
      aria-label={[server, role, `term ${state.currentTerm}`, vote].filter(Boolean).join(" ")}
      data-server={server}
      style={termColour(state.currentTerm)}
    >
      {!isDown && state.role === "Leader" && <circle class="ring" r={radius + 7} />}
      <circle class="body" r={radius} />
      {timer !== undefined && timer.waited > 0 && (
        <g transform={`translate(${radius - 8} ${10 - radius})`}>
          <TimerClock {...timer} />
        </g>
      )}
      <text class="name" y={-13}>
        {`${server} `}
      </text>
      <text class="role" y={5}>
        {`${role} `}
      </text>
      <text class="term" y={22}>
        {`term ${state.currentTerm} `}
      </text>
      {vote !== null && (
        <text class="vote" y={radius + 20}>
          {vote}
        </text>
      )}
    </g>
  );
}

const CLOCK_RADIUS = 9;

/** How long a server has waited, as a small clock that fills. It may time out at any moment. */
export function TimerClock({ waited, timeout }: Timer) {
  // A stroke as wide as the clock's radius draws a slice of it.
  const length = Math.PI * CLOCK_RADIUS;
  const share = Math.min(1, waited / timeout);
  return (
    <g>
      <title>{`${waited} steps of an election timeout of ${timeout}, which was chosen at random`}</title>
      <circle class="clock" r={CLOCK_RADIUS} />
      <circle
        class={share === 1 ? "timer full" : "timer"}
        r={CLOCK_RADIUS / 2}
        transform="rotate(-90)"
        style={{ strokeWidth: `${CLOCK_RADIUS}`, strokeDasharray: `${share * length} ${length}` }}
      />
    </g>
  );
}
