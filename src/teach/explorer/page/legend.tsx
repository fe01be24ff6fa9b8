/** What the shapes on the stage, the cells of the logs and the marks of the timeline mean. */

import type { ComponentChildren } from "preact";
import { TimerClock } from "./marks.tsx";
import { termColour } from "./parts.tsx";
import { markOf } from "./space-time.tsx";

export function Legend() {
  return (
    <details
      class="legend"
      style={termColour(1)}
      onToggle={(event) => event.currentTarget.scrollIntoView({ block: "nearest" })}
    >
      <summary>What the drawing means</summary>
      <ul>
        <Shape shape={<RoundServer kind="Leader" />}>two rings: it leads its term</Shape>
        <Shape shape={<RoundServer kind="Candidate" />}>dashed: a candidate</Shape>
        <Shape shape={<RoundServer kind="down" />}>dotted: it is down</Shape>
        <Shape shape={<RoundServer kind="Follower actor" />}>thick: it took this step</Shape>
        <Shape shape={<Clock waited={8} />}>
          a small clock: its election timer, which fills with each step in which it hears of no
          leader; how long it runs is chosen at random each time
        </Shape>
        <Shape shape={<Clock waited={20} />}>
          a full purple clock: its timeout has elapsed; but you may have it elapse at any moment
        </Shape>
        <Shape shape={<Pill radius={8} />}>
          round: a vote is requested, granted (✓) or rejected (✗)
        </Shape>
        <Shape shape={<Pill radius={2} />}>
          square: a leader’s request with so many entries (beat: none), or the answer: the log
          matches up to there (✓), or not (✗)
        </Shape>
        <Shape shape={<Pill radius={2} kind="cut" />}>
          dashed and pale: lost, held back, or cut off
        </Shape>
      </ul>
      <p class="quiet">Colours are terms; the numbers say which. On a message, t2 is term 2.</p>
      <h3>Logs</h3>
      <ul>
        <Cell shape={<Entry />}>an entry: the term of its leader, and its command</Cell>
        <Cell shape={<Entry isCommitted />}>
          a thick border and ✓: this server knows that it is committed
        </Cell>
        <Cell shape={<span class="cell compacted">snap</span>}>
          deleted: a snapshot stands for it
        </Cell>
        <Cell shape="2/1">committed up to index 2, applied up to index 1</Cell>
        <Cell shape="s1,s2+s3">an entry with the members: s1 and s2 vote, s3 learns</Cell>
        <Cell shape="s1,s2/s1,s3">a joint phase: a majority of each set is needed</Cell>
      </ul>
      <h3>Timeline</h3>
      <ul>
        <Shape shape={markOf("Timeout")}>an election begins</Shape>
        <Shape shape={markOf("BecomeLeader")}>a server becomes leader</Shape>
        <Shape shape={markOf("HandleRequestVoteRequest")}>a message is received</Shape>
        <Shape shape={markOf("ClientRequest")}>any other step</Shape>
        <Shape shape={markOf("Restart")}>a restart after a crash</Shape>
      </ul>
    </details>
  );
}

interface ShapeProps {
  readonly shape: ComponentChildren;
  readonly children: ComponentChildren;
}

function Shape({ shape, children }: ShapeProps) {
  return (
    <li>
      <svg viewBox="-20 -14 40 28" aria-hidden="true">
        {shape}
      </svg>
      <span>{children}</span>
    </li>
  );
}

function Cell({ shape, children }: ShapeProps) {
  return (
    <li class="logs-key">
      <span>{shape}</span>
      <span>{children}</span>
    </li>
  );
}

function Entry({ isCommitted = false }: { readonly isCommitted?: boolean }) {
  return (
    <span class={isCommitted ? "cell entry committed" : "cell entry"}>
      <b>1</b> x{isCommitted && <i>✓</i>}
    </span>
  );
}

function RoundServer({ kind }: { readonly kind: string }) {
  return (
    <g class={`server ${kind}`}>
      {kind === "Leader" && <circle class="ring" r={12} />}
      <circle class="body" r={8} />
    </g>
  );
}

function Clock({ waited }: { readonly waited: number }) {
  return (
    <g class="server Follower">
      <TimerClock waited={waited} timeout={20} />
    </g>
  );
}

function Pill({ radius, kind = "" }: { readonly radius: number; readonly kind?: string }) {
  return (
    <g class={`message ${kind}`}>
      <rect x={-17} y={-8} width={34} height={16} rx={radius} />
    </g>
  );
}
