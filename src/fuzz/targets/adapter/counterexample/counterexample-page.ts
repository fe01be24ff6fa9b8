/** The HTML report of a failure. It is far smaller than the explorer. */
import { escapeXml } from "../../../../support/xml.ts";
import { consequenceLines, headlineOf, reasonLines } from "./counterexample-text.ts";
import type { Counterexample, CounterexampleMove, ServerPicture } from "./counterexample-types.ts";

const MAX_MOVES = 200;
const MAX_ENTRIES = 40;

const STYLE = `
body { font: 16px/1.4 system-ui, sans-serif; margin: 1.5rem auto; max-width: 80rem; padding: 0 1rem; color: #1b1b1b; background: #fff }
h1 { font-size: 1.25rem } h2 { font-size: 1rem } pre { white-space: pre-wrap; background: #f2f2f2; padding: .5rem }
.columns { display: grid; grid-template-columns: repeat(auto-fit, minmax(20rem, 1fr)); gap: 2rem; align-items: start }
button { font: inherit; padding: .2rem .8rem; cursor: pointer }
ol { max-height: 70vh; overflow: auto } li button { border: 0; background: none; text-align: left; width: 100%; vertical-align: top }
li button[aria-current=true], .acts { background: #e3edff }
.server { border: 1px solid #888; border-radius: 6px; padding: .5rem; margin: .5rem 0 }
.entry { display: inline-block; border: 2px dashed #555; padding: 0 .4rem; margin: .2rem .2rem 0 0; font-size: .85rem }
.committed { border-style: solid } .wrong { border-left: 4px solid #b00020; padding-left: .75rem }`;

const SCRIPT = `
const players = document.querySelectorAll("article");
let active;
players.forEach((player) => {
const [frames, moves, [back, play, next]] = ["section", "li button", "nav button"].map((it) => [...player.querySelectorAll(it)]);
let at = 0, timer;
function show(wanted, plays) {
  at = Math.max(0, Math.min(frames.length - 1, wanted));
  frames.forEach((frame, index) => { frame.hidden = index !== at; moves[index].setAttribute("aria-current", index === at); });
  if (active === player) moves[at]?.scrollIntoView({ block: "nearest" });
  clearTimeout(timer);
  timer = plays && at < frames.length - 1 ? setTimeout(show, 1200, at + 1, true) : undefined;
  play.textContent = timer ? "Pause" : "Play";
}
moves.forEach((move, index) => { move.onclick = () => show(index); });
back.onclick = () => show(at - 1);
next.onclick = () => show(at + 1);
play.onclick = () => show(at === frames.length - 1 ? 0 : at, !timer);
player.addEventListener("click", () => { active = player; }, true);
addEventListener("keydown", ({ key }) => (active ?? players[0]) === player && ({ ArrowLeft: back, ArrowRight: next })[key]?.click());
show(0);
});`;

/** A whole page around some HTML, which may have several players. It needs no network. */
export function framePage(heading: string, body: string, style = ""): string {
  const title = escapeXml(heading);
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${title}</title><style>${STYLE}${style}</style>
<main><h1>${title}</h1>${body}</main>
<script>{${SCRIPT}}</script></html>
`;
}

/** The HTML that explains one failure, and plays its moves. */
export function renderPlayer(counterexample: Counterexample): string {
  const all = [...counterexample.moves, ...(counterexample.ending?.moves ?? [])];
  const skipped = Math.max(0, all.length - MAX_MOVES);
  const moves = all.slice(skipped);
  const cut =
    skipped === 0
      ? []
      : [`This page begins at move ${moves[0]?.number}. The report in text has the earlier moves.`];
  const reasons = [
    counterexample.explanation,
    ...consequenceLines(counterexample),
    ...reasonLines(counterexample),
    ...cut,
  ]
    .map((line) => `<p>${escapeXml(line)}</p>`)
    .join("");
  const label = (index: number) => {
    // The position among the moves of the ending. It is negative before them.
    const inEnding = skipped + index - counterexample.moves.length;
    if (inEnding === counterexample.ending?.loopStart) return "<b>The loop that repeats:</b> ";
    return inEnding === 0 ? "<b>Without faults:</b> " : "";
  };
  const items = moves.map((move, index) => {
    const button = `<button>${label(index)}${escapeXml(headlineOf(move))}</button>`;
    return `<li value="${move.number}">${button}</li>`;
  });
  // `pictures` has one item for each of `all`, and SCRIPT pairs frames and items by position.
  const frames = moves.map((move, index) =>
    frameHtml(move, counterexample.pictures[skipped + index] ?? []),
  );
  return `<article><div class="wrong">${reasons}</div>
<nav><button>Back</button> <button>Play</button> <button>Next</button></nav>
<div class="columns"><ol>${items.join("")}</ol>
<div aria-live="polite">${frames.join("\n")}
<p>An entry has the colour of its term. Its border is solid once the server has committed it.</p></div></div></article>`;
}

function frameHtml(
  { move, result, output }: CounterexampleMove,
  servers: readonly ServerPicture[],
): string {
  const printed = output === "" ? "" : `<pre>${escapeXml(output)}</pre>`;
  return `<section>${servers.map(serverHtml).join("")}<h2>${escapeXml(move)}</h2><p>${escapeXml(result)}</p>${printed}</section>`;
}

function serverHtml({ text, acts, commitIndex, log }: ServerPicture): string {
  const entries = log.slice(-MAX_ENTRIES).map(({ index, term, command }) => {
    const attributes = `class="entry${index <= commitIndex ? " committed" : ""}" style="background:hsl(${term * 67} 70% 85%)"`;
    return `<span ${attributes}>${index}: term ${term}<br>${escapeXml(command)}</span>`;
  });
  return `<div class="server${acts ? " acts" : ""}">${escapeXml(text)}<br>${entries.join("")}</div>`;
}
