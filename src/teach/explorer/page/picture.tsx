/** One moment of an execution as a picture, for a paper or a slide: an SVG file of its own. */
import { render } from "preact";
import { breakWords } from "../../../support/layout.ts";
import { frameOf, type Session } from "../model/session.ts";
import { STAGE } from "./geometry.ts";
import { Logs } from "./logs.tsx";
import { SpaceTime } from "./space-time.tsx";
import { Stage } from "./stage.tsx";
import { standaloneSvg } from "./standalone-svg.ts";
import { moveWords, spaced } from "./words.ts";

const WIDTH = 640;

/** As many letters as the picture has room for in a line. */
const MAX_LINE_LENGTH = 96;

/** The step, the servers and their messages, their logs, and what happened until then. */
export function pictureOf(session: Session): string {
  const frame = frameOf(session);
  const title = titleOf(session);
  // The browser lays the sheet out, but never paints it: it is gone before the next frame.
  const sheet = document.body.appendChild(document.createElement("div"));
  sheet.className = "picture";
  try {
    render(
      <>
        {title.map((line) => (
          <p key={line}>{line}</p>
        ))}
        <div style={{ width: `${STAGE.width}px` }}>
          <Stage session={session} frame={frame} picked={null} arriving={null} />
        </div>
        <Logs session={session} frame={frame} />
        <div style={{ width: `${WIDTH}px` }}>
          <SpaceTime session={session} initialWidth={WIDTH} hasCaption />
        </div>
      </>,
      sheet,
    );
    return standaloneSvg(sheet, title.join(". "));
  } finally {
    render(null, sheet);
    sheet.remove();
  }
}

/** The step, and then what is wrong at it. */
function titleOf({ path, position }: Session): readonly string[] {
  const { move, step, forgotten } = path.at(position);
  const violated = [...path.violatedAt(position).keys()].map(spaced);
  const words = moveWords(move, step?.received ?? null);
  const lines = [position === 0 ? "The beginning" : `Step ${position}: ${words}`];
  if (forgotten !== null) {
    const by = forgotten.where === "code" ? " by the code alone" : "";
    lines.push(`Forgotten${by}: ${forgotten.rule}`);
  }
  if (step?.divergence) lines.push("Here the spec and the code differ");
  if (violated.length > 0)
    lines.push(...breakWords(`Violated: ${violated.join(", ")}`, MAX_LINE_LENGTH));
  return lines;
}
