/** The rules as switches: forget one, and look for trouble by hand, by search, or with TLC. */

import { useEffect, useRef } from "preact/hooks";
import { RULE } from "../../../trace/protocol/index.ts";
import { whySpecKeeps } from "../model/frame.ts";
import type { Forgotten } from "../model/move.ts";
import type { RuleWords } from "../model/sources.ts";
import { playCounterexample } from "./play.ts";
import { findViolation, MAX_STEPS, stopSearch } from "./search.ts";
import { type PageState, store } from "./store.ts";
import { definitions, ruleNamed, sources } from "./texts.ts";
import { spaced } from "./words.ts";

export function RulesPanel({ page }: { readonly page: PageState }) {
  const frame = page.session.path.at(page.session.position);
  const { forgotten } = frame;
  const isLive = frame.cluster !== null;
  const chosen = ruleNamed(forgotten?.rule);
  const membersCanChange = page.session.spec.voters !== null;
  return (
    <div class="rules">
      <h2>Rules that could be forgotten</h2>
      <p class="saying">
        Each guard of the protocol is a rule with a name of its own, an operator in the spec and a
        predicate in the code. Forget one and see which property is violated.
      </p>
      {chosen !== undefined && forgotten !== null && (
        <Chosen rule={chosen} forgotten={forgotten} page={page} />
      )}
      {!isLive && <p>A recorded trace is only looked at: begin a cluster to forget a rule.</p>}
      <ul class="switches">
        {sources.rules
          .filter((rule) => membersCanChange || !isOfMembers(rule))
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

/** Whether a rule is about changes of members. A search never makes such changes. */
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
  const whySpecKeepsIt = whySpecKeeps(rule.name, session.spec);
  const definition = definitions.get(`Forgotten${rule.name}`);
  const section = useRef<HTMLElement>(null);
  // The rule may be far down in the list, so scroll this section into view.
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
          : `The property that is lost: ${spaced(rule.lost)}.`}
      </p>
      <fieldset>
        <legend>Who forgets it?</legend>
        <label>
          <input
            type="radio"
            name="where"
            checked={forgotten.where === "both"}
            disabled={whySpecKeepsIt !== null}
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
          The code alone: watch it diverge from the spec
        </label>
        {whySpecKeepsIt !== null && (
          <p class="quiet">{whySpecKeepsIt} So only the code can forget it.</p>
        )}
      </fieldset>
      <div class="tools">
        {rule.lost !== null && searching === null && !isOfMembers(rule) && (
          <button
            type="button"
            disabled={forgotten.where === "code"}
            aria-describedby={forgotten.where === "code" ? "why-no-search" : undefined}
            onClick={() => void findViolation(rule)}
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
          There is nothing to search for where the code alone forgets it: the two diverge at the
          first step at which the rule says no.
          {whySpecKeepsIt === null &&
            " Let the spec forget it too, to see which property is violated."}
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
      <progress max={MAX_STEPS} value={steps} aria-label="Search" />
      <span>
        {walks.toLocaleString("en")} executions tried, {steps.toLocaleString("en")} of at most{" "}
        {MAX_STEPS.toLocaleString("en")} steps
      </span>
      <button type="button" class="small" onClick={stopSearch}>
        Stop the search
      </button>
    </div>
  );
}
