/** The panel for the last step: its action beside its function, and its result. */

import { isSame, type TracedState } from "../../../fuzz/replay/server-state.ts";
import { ACTION_WORDS } from "../../../trace/protocol/index.ts";
import type { Frame } from "../model/frame.ts";
import type { Forgotten } from "../model/move.ts";
import { Changes } from "./changes.tsx";
import { DivergencePanel } from "./divergence.tsx";
import { readLesson } from "./lessons.ts";
import { NotEnabled } from "./not-enabled.tsx";
import { Glossary } from "./parts.tsx";
import { RulesAsked } from "./rules-asked.tsx";
import { Sides } from "./sides.tsx";
import { factsOf, type StepFacts } from "./step-facts.ts";
import type { Moment } from "./store.ts";
import { ruleNamed } from "./texts.ts";
import { moveWords } from "./words.ts";

interface Props extends Moment {
  /** A step that is not enabled, to show in place of the one that was taken; null for none. */
  readonly notEnabled: string | null;
}

export function StepPanel({ session, frame, notEnabled }: Props) {
  if (notEnabled !== null) return <NotEnabled session={session} frame={frame} words={notEnabled} />;
  const facts = factsOf(session, frame);
  if (facts === null) return <NoStep frame={frame} />;
  const { step, explained } = facts;
  const { action, server } = step.event;
  const { explanation, section, alsoIn } = ACTION_WORDS[action];
  return (
    <div class="step">
      <h2>
        <b>{server}</b> <code>{action}</code>
      </h2>
      <p class="saying">
        {explanation}{" "}
        <span class="section">Raft paper, §{[section, alsoIn].filter(Boolean).join(", ")}</span>
      </p>
      <ForgottenRuleNote facts={facts} />
      {step.divergence === null ? (
        <Agreement facts={facts} />
      ) : (
        <>
          <DivergencePanel divergence={step.divergence} facts={facts} />
          {facts.forgotten?.where === "both" && (
            <p>
              Both forget <code>{facts.forgotten.rule}</code>. But {server} has a snapshot in place
              of its first entries, and the spec keeps the whole log. Without this rule, that makes
              a difference.
            </p>
          )}
        </>
      )}
      <Sides action={action} explained={explained} facts={facts} />
      <div class="after-sides">
        <Changes facts={facts} />
        <RulesAsked facts={facts} />
      </div>
    </div>
  );
}

/** Warns that the paper's sentence does not apply, if the step used the forgotten rule. */
function ForgottenRuleNote({ facts }: { readonly facts: StepFacts }) {
  const { forgotten, calls } = facts;
  const rule = ruleNamed(forgotten?.rule);
  if (rule === undefined || !calls.some((call) => call.rule === rule.name)) return null;
  return (
    <p class="without">
      Not here: <code>{rule.name}</code> is forgotten
      {forgotten?.where === "code" ? " by the code" : ""}. {rule.forgotten}
    </p>
  );
}

/**
 * Says whether spec and code reached the same state. The spec leaves only nextIndex to the leader's
 * choice.
 */
function Agreement({ facts }: { readonly facts: StepFacts }) {
  const { core, after } = facts;
  if (typeof core === "string") {
    return <p class="verdict fails">✗ The code takes no such step here: {core}</p>;
  }
  if (isSame(core, after)) {
    return <p class="verdict agrees">✓ The spec and the code came to the same state.</p>;
  }
  if (isSame(withoutNextIndex(core), withoutNextIndex(after))) {
    return (
      <p class="verdict agrees">
        ✓ A step of the spec. Our code would choose another nextIndex, in which the spec leaves a
        leader free.
      </p>
    );
  }
  return (
    <p class="verdict agrees">✓ A step of the spec. Our code would have taken it otherwise.</p>
  );
}

function withoutNextIndex({ nextIndex: _hint, ...rest }: TracedState): unknown {
  return rest;
}

const KEYS: readonly (readonly [key: string, does: string])[] = [
  ["← →", "a step back, a step on"],
  ["Home End", "the beginning, the end"],
  ["Space", "play and pause"],
  ["R", "10 steps at random; with Shift, 100"],
  ["N", "the first lesson, its next page, the next lesson"],
  ["Shift ← →", "the pages of a lesson"],
  ["L", "the lessons"],
  ["1 2 3", "the step, the properties, the rules"],
  ["Esc", "close, and pick nothing"],
];

function NoStep({ frame }: { readonly frame: Frame }) {
  if (frame.move === null) {
    return (
      <div class="step empty">
        <h2>Before the first step</h2>
        <p>
          Every server is a follower of term 0 with an empty log. Take a step: pick one of those
          that can happen next, or press <kbd>R</kbd> to let the cluster run. Each step is taken
          twice, by the specification (TLA+, compiled) and by the implementation (TypeScript), and
          what they come to is compared.
        </p>
        <p>
          New to Raft? Begin with{" "}
          <button type="button" onClick={() => readLesson("why")}>
            Why consensus?
          </button>{" "}
          (key <kbd>N</kbd>). Or see at once why a rule matters:{" "}
          <button type="button" onClick={() => readLesson("figure-8")}>
            Figure 8, with the rule
          </button>{" "}
          and then{" "}
          <button type="button" onClick={() => readLesson("figure-8-forgotten")}>
            without it
          </button>
          .
        </p>
        <p>
          Drop a trace file or a folder on the page to walk through it. Click a server or a message
          to see what may become of it; drag a line across the stage to partition the network.
        </p>
        <details>
          <summary>Keys</summary>
          <Glossary as="kbd" signs={KEYS} />
        </details>
      </div>
    );
  }
  if (frame.move.kind === "forget") return <RuleForgotten forgotten={frame.move.forgotten} />;
  return (
    <div class="step empty">
      <h2>{moveWords(frame.move, null)}</h2>
      <p>
        This is not an action of the specification, nor a step of the code. The specification
        already allows every fault. In its network, a message may arrive never, once or many times,
        and at any time. A server that is down just takes no step.
      </p>
    </div>
  );
}

/** The panel for a move that changes which rule is forgotten. */
function RuleForgotten({ forgotten }: { readonly forgotten: Forgotten | null }) {
  const rule = ruleNamed(forgotten?.rule);
  const where = forgotten?.where === "code" ? "the code alone" : "the specification and the code";
  return (
    <div class="step empty">
      <h2>{rule === undefined ? "Every rule is in force" : `${rule.name} is forgotten`}</h2>
      {rule !== undefined && (
        <>
          <p>
            The rule: {rule.sentence} <span class="section">Raft paper, §{rule.section}</span>
          </p>
          <p class="without">
            Without it, from here on, in {where}: {rule.forgotten}
          </p>
        </>
      )}
      <p>No server took a step.</p>
    </div>
  );
}
