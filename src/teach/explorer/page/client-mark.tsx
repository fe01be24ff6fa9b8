/** A client of a lesson, in a top corner of the stage, with a line to the server that it asked. */
import type { Client } from "../lessons/lesson.ts";
import { type Point, STAGE } from "./geometry.ts";
import { classes } from "./parts.tsx";

interface Props {
  readonly client: Client;
  /** 0 for the first client, 1 for the second. */
  readonly index: number;
  readonly top: number;
  readonly server: Point;
}

const WIDTH = 104;
const HEIGHT = 58;
const GAP = 8;

export function ClientMark({ client, index, top, server }: Props) {
  const x = index === 0 ? STAGE.width - WIDTH / 2 - GAP : WIDTH / 2 + GAP;
  const y = top + HEIGHT / 2 + GAP;
  const name = index === 0 ? "first client" : "other client";
  const answer = client.answer === null ? "no answer" : `✓ ${client.answer}`;
  return (
    <g class={classes("client", { waiting: client.answer === null })}>
      <line x1={x} y1={y} x2={server.x} y2={server.y} />
      <rect x={x - WIDTH / 2} y={y - HEIGHT / 2} width={WIDTH} height={HEIGHT} rx={6} />
      {[name, `${client.command} → ${client.server}`, answer].map((line, k) => (
        <text key={line} x={x} y={y - 12 + 17 * k}>
          {line}
        </text>
      ))}
    </g>
  );
}
