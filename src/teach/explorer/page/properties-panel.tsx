/** One property: what it says, its formula, and what breaks it here. */

import { text } from "../../../tla/engine/generated/explained-raft.ts";
import { explainProperty } from "../model/explain.ts";
import type { Session } from "../model/session.ts";
import type { Excerpt } from "../model/sources.ts";
import { Source } from "./parts.tsx";
import { Formula, SpecText } from "./spec-text.tsx";
import { askedOf } from "./step-facts.ts";
import { type PageState, store } from "./store.ts";
import { definitions } from "./texts.ts";
import { spaced } from "./words.ts";

export function PropertiesPanel({ page }: { readonly page: PageState }) {
  const name = page.property ?? "ElectionSafety";
  const { session } = page;
  const violatingStep = session.path.violatedAt(session.position).get(name) ?? null;
  const excerpts = (text.properties[name] ?? []).flatMap((each) => definitions.get(each) ?? []);
  return (
    <div class="property">
      <h2>{spaced(name)}</h2>
      <p class="saying">{descriptionOf(name, excerpts)}</p>
      {violatingStep === null ? (
        <>
          <p class="verdict agrees">✓ It holds, up to here.</p>
          {excerpts.map((excerpt) => (
            <Source key={excerpt.text} title="Formula" excerpt={excerpt}>
              <Formula text={excerpt.text} />
            </Source>
          ))}
        </>
      ) : (
        <>
          <p class="verdict fails">
            ✗ Violated at{" "}
            <button type="button" class="small" onClick={() => store.goTo(violatingStep)}>
              step {violatingStep}
            </button>
          </p>
          <Witness session={session} name={name} at={violatingStep} />
        </>
      )}
    </div>
  );
}

/**
 * The description of a property: the comment that begins with its name, or else that of its first
 * definition.
 */
function descriptionOf(name: string, excerpts: readonly Excerpt[]): string {
  const named = excerpts.find(({ comment }) => comment.startsWith(`${spaced(name)}:`));
  return (named ?? excerpts[0])?.comment ?? "";
}

interface WitnessProps {
  readonly session: Session;
  readonly name: string;
  readonly at: number;
}

/** The formula at the step that violated it, and the values for which it is false. */
function Witness({ session, name, at }: WitnessProps) {
  const before = session.path.at(at - 1);
  const frame = session.path.at(at);
  const asked = askedOf({ ...session, position: at }, before, frame);
  const { definitions: explained, witness } = explainProperty(asked, name);
  return (
    <>
      {witness.length > 0 && (
        <p class="witness">
          It is false for <b>{witness.join(", ")}</b>.
        </p>
      )}
      {explained.map((each) => (
        <Source key={each.name} title={each.name} excerpt={each.excerpt}>
          <SpecText explained={each} />
        </Source>
      ))}
    </>
  );
}
