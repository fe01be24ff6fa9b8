/** The front page: what this is, one failure in motion, and where to start. */
import { useEffect, useMemo, useState } from "preact/hooks";
import { parseTrace } from "../../../trace/reader.ts";
import { replayEvents } from "../model/replay.ts";
import { frameOf, goTo, newSession, type Session } from "../model/session.ts";
import { OpenTrace } from "./open-trace.tsx";
import { SiteHeader } from "./site-header.tsx";
import { Stage } from "./stage.tsx";
import { sources } from "./texts.ts";

export function Front() {
  return (
    <>
      <SiteHeader />
      <main class="front">
        <section class="hero">
          <div class="pitch">
            <h1>Learn Raft by breaking it</h1>
            <p>
              Raft keeps the same data on several servers, even when they crash. Start with a design
              that is too simple, watch it fail, and add the missing rule. You edit each design in
              TLA+, a language for describing systems, and check it right in this page.
            </p>
            <a class="button start" href="#book=01-copies.md">
              Start with chapter 1
            </a>
            <p class="quiet">
              You need to know neither Raft nor TLA+. There is nothing to install.
            </p>
          </div>
          <Failure />
        </section>
        <ul class="ways">
          <li>
            <a href="#lesson=why">Watch Raft run</a>
            Step through elections and replication. Lose a message, stop a server, or remove a rule.
          </li>
          <li>
            <a href="#manual=docs/teach.md">Write your own Raft</a>
            The lab tests it in TypeScript, Python or Go, and names the rule that it breaks.
          </li>
          <li>
            <a href="#manual">Check a real Raft</a>
            Drop its trace on this page. Lockstep checks every step, and nothing is uploaded.
            <OpenTrace />
          </li>
        </ul>
      </main>
    </>
  );
}

const MOVE_MS = 500;
const STEP_MS = 1500;
const END_MS = 5000;

/** Where the animation starts: after the first step. The move before that only removes the rule. */
const FIRST_POSITION = 2;

/** TLC's counterexample without the rule, replayed by the spec and the code. */
function withoutOneVote(): Session {
  const name = "ForgetVoteIsFree";
  const { header, events } = parseTrace(sources.counterexamples[name] ?? "", name);
  const session = replayEvents(newSession(header.servers.length), events, "VoteIsFree");
  if (typeof session === "string") throw new Error(`${name} cannot be played: ${session}`);
  return session;
}

function Failure() {
  const whole = useMemo(withoutOneVote, []);
  const last = whole.path.length - 1;
  const prefersNoMotion = window.matchMedia("(prefers-reduced-motion: reduce)").matches;
  const [position, setPosition] = useState(prefersNoMotion ? last : FIRST_POSITION);
  const [arriving, setArriving] = useState<string | null>(null);
  const [isPlaying, setPlaying] = useState(!prefersNoMotion);
  useEffect(() => {
    if (!isPlaying) return undefined;
    const received = position < last ? whole.path.stepAt(position + 1)?.event.received : undefined;
    const next = (): void => {
      // A step that receives a message takes two ticks: first the message travels, then the step shows.
      const moves = received !== undefined && arriving === null;
      setArriving(moves ? received : null);
      if (!moves) setPosition(position === last ? FIRST_POSITION : position + 1);
    };
    const shownMs = position === last ? END_MS : STEP_MS;
    const timer = window.setTimeout(next, arriving === null ? shownMs : MOVE_MS);
    return () => window.clearTimeout(timer);
  }, [isPlaying, position, arriving]);
  const session = goTo(whole, position);
  const toggle = (): void => {
    if (!isPlaying && position === last) setPosition(FIRST_POSITION);
    setPlaying(!isPlaying);
  };
  return (
    <figure class={position === last ? "failure running failed" : "failure running"}>
      <p class="step-title">
        <b>Raft without one rule: “vote only once in a term”</b>
        <button type="button" class="small" onClick={toggle}>
          {isPlaying ? "Pause" : "Play"}
        </button>
      </p>
      <div inert>
        <Stage session={session} frame={frameOf(session)} picked={null} arriving={arriving} />
      </div>
      <figcaption>{captionOf(session)}</figcaption>
    </figure>
  );
}

function captionOf(session: Session): string {
  const { step, broken } = frameOf(session);
  const server = step?.event.server;
  if (broken.includes("ElectionSafety"))
    return "Two leaders in one term. They can now store different data.";
  switch (step?.event.action) {
    case "Timeout":
      return `${server} hears from no leader. It votes for itself, and asks for votes.`;
    case "HandleRequestVoteRequest":
      return `${server} has already voted. But it votes again, for ${step.received?.from}.`;
    case "HandleRequestVoteResponse":
      return `${server} now has two of three votes: a majority.`;
    default:
      return `${server} becomes the leader.`;
  }
}
