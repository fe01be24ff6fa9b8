/** The rules as switches: forget one, and look for trouble by hand, by search, or with TLC. */

import { useEffect, useRef } from "preact/hooks";
import { RULE } from "../../../trace/protocol/index.ts";
import { whyKept } from "../model/frame.ts";
import type { Forgotten } from "../model/move.ts";
import type { RuleWords } from "../model/sources.ts";
import { findTrouble, MOST_STEPS, stopFinding } from "./finding.ts";
import { playCounterexample } from "./play.ts";
import { type PageState, store } from "./store.ts";
import { definitions, ruleNamed, sources } from "./texts.ts";
import { spaced } from "./words.ts";

export function RulesPanel({ page }: { readonly page: PageState }) {
  const frame = page.session.path.at(page.session.position);
  const { forgotten } = frame;
  const isLive = frame.cluster !== null;
  const chosen = ruleNamed(forgotten?.rule);
  const isChanging = page.session.spec.voters !== null;
  return (
    <div class="rules">
      <h2>Rules that could be forgotten</h2>
      <p class="saying">
        Each guard of the protocol is a rule with a name of its own, an operator in the spec and a
        predicate in the code. Forget one and see what falls.
      </p>
      {chosen !== undefined && forgotten !== null && (
        <Chosen rule={chosen} forgotten={forgotten} page={page} />
      )}
      {!isLive && <p>A recorded trace is only looked at: begin a cluster to forget a rule.</p>}
      <ul class="switches">
        {sources.rules
          .filter((rule) => isChanging || !isOfMembers(rule))
          .map((rule) => (
            <li key={rule.name}>
              <label>
                <input
                  type="checkbox"
                  disabled={!isLive}
                  checked={forgotten?.rule === rule.name}
                  onChange={() => forget(forgotten?.rule === rule.name ? null : rule.name)}
                />
                <code>{rule.name}</code>
              </label>
              <span class="sentence">
                {rule.sentence} <span class="section">§{rule.section}</span>
              </span>
            </li>
          ))}
      </ul>
    </div>
  );
}

/** A search changes no members. */
function isOfMembers({ name }: RuleWords): boolean {
  return RULE[name].module === "RaftMembership";
}

function forget(rule: string | null, where: Forgotten["where"] = "both"): void {
  const forgotten = rule === null ? null : { rule, where };
  store.move({ kind: "forget", forgotten });
  store.set({ tab: "rules" });
}

interface ChosenProps {
  readonly rule: RuleWords;
  readonly forgotten: Forgotten;
  readonly page: PageState;
}

function Chosen({ rule, forgotten, page: { searching, session } }: ChosenProps) {
  const kept = whyKept(rule.name, session.spec);
  const definition = definitions.get(`Forgotten${rule.name}`);
  const section = useRef<HTMLElement>(null);
  // Whoever forgets a rule far down in the list sees what can be done then.
  useEffect(() => section.current?.scrollIntoView({ block: "nearest" }), [rule.name]);
  return (
    <section ref={section} class="chosen" aria-label="The rule that is forgotten">
      <h3>
        Forgotten: <code>{rule.name}</code>
      </h3>
      <p>
        <b>The rule:</b> {rule.sentence} <b>Forgotten:</b> {rule.forgotten}
      </p>
      {definition !== undefined && <pre class="text small-text">{definition.text}</pre>}
      <p>
        {rule.lost === null
          ? "No promise of Raft is lost without it, only progress or speed: there is no trouble to find."
          : `What falls in the end: ${spaced(rule.lost)}.`}
      </p>
      <fieldset>
        <legend>Who forgets it?</legend>
        <label>
          <input
            type="radio"
            name="where"
            checked={forgotten.where === "both"}
            disabled={kept !== null}
            onChange={() => forget(rule.name, "both")}
          />
          The spec and the code: watch the properties
        </label>
        <label>
          <input
            type="radio"
            name="where"
            checked={forgotten.where === "code"}
            onChange={() => forget(rule.name, "code")}
          />
          The code alone: watch it part from the spec
        </label>
        {kept !== null && <p class="quiet">{kept} So only the code can forget it.</p>}
      </fieldset>
      <div class="tools">
        {rule.lost !== null && searching === null && !isOfMembers(rule) && (
          <button
            type="button"
            disabled={forgotten.where === "code"}
            aria-describedby={forgotten.where === "code" ? "why-no-search" : undefined}
            onClick={() => void findTrouble(rule)}
          >
            Find trouble from here
          </button>
        )}
        {rule.model in sources.counterexamples && (
          <button type="button" onClick={() => playCounterexample(rule.name)}>
            Play the shortest counterexample
          </button>
        )}
        <button type="button" onClick={() => forget(null)}>
          Forget nothing
        </button>
      </div>
      {forgotten.where === "code" && (
        <p class="quiet" id="why-no-search">
          There is nothing to search for where the code alone forgets it: the two part at the first
          step at which the rule says no.
          {kept === null && " Let the spec forget it too to see what falls."}
        </p>
      )}
      {searching !== null && <Searching searching={searching} />}
    </section>
  );
}

function Searching({ searching }: { readonly searching: NonNullable<PageState["searching"]> }) {
  const { walks, steps } = searching;
  return (
    <div class="searching">
      <progress max={MOST_STEPS} value={steps} aria-label="Search" />
      <span>
        {walks.toLocaleString("en")} executions tried, {steps.toLocaleString("en")} of at most{" "}
        {MOST_STEPS.toLocaleString("en")} steps
      </span>
      <button type="button" class="small" onClick={stopFinding}>
        Stop the search
      </button>
    </div>
  );
}
