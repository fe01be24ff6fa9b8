import { ACTION_WORDS } from "../../../trace/protocol/index.ts";
import { type Option, optionOf } from "../model/choices.ts";
import { rulesAskedFor } from "../model/core-side.ts";
import { explainAction, explainFalseGuard, falseGuard } from "../model/explain.ts";
import { moveOf } from "../model/script.ts";
import { Sides } from "./sides.tsx";
import { SpecText } from "./spec-text.tsx";
import { askedAt } from "./step-facts.ts";
import { type Moment, viewAt } from "./store.ts";

interface Props extends Moment {
  /** The step, in the notation of lessons. */
  readonly words: string;
}

export function NotEnabled({ session, frame, words }: Props) {
  const move = moveOf(session, words);
  if (move.kind !== "step") return null;
  const option = optionOf(frame, session.spec, viewAt(session, frame), move.choice);
  const { event, message } = option;
  const asked = askedAt(session, frame);
  const guard = explainFalseGuard(asked, event, message);
  const { forgotten, cluster } = frame;
  const server = cluster?.get(event.server);
  const step = { ...move.choice, received: message };
  const calls = server === undefined ? [] : rulesAskedFor(server, step, forgotten?.rule ?? null);
  // The code stops at the first rule that is false.
  const against = new Set(calls.slice(-1).flatMap(({ rule, answer }) => (answer ? [] : rule)));
  return (
    <div class="step">
      <h2>
        <b>{event.server}</b> <code>{event.action}</code> is impossible here
      </h2>
      <p class="saying">{ACTION_WORDS[event.action].explanation}</p>
      <p class="verdict">
        <Why session={session} frame={frame} option={option} />
      </p>
      {guard !== null && (
        <section class="source" aria-label="The guard">
          <SpecText explained={guard} label="The guard in the specification" />
        </section>
      )}
      <Sides
        action={event.action}
        explained={explainAction(asked, event, message)}
        facts={{ calls, against, forgotten }}
      />
    </div>
  );
}

interface WhyProps extends Moment {
  readonly option: Option;
}

/** Says why a step cannot be taken, usually by its false conjunct. */
export function Why({ session, frame, option }: WhyProps) {
  if (option.isAllowed && option.obstacle !== null) {
    return <span class="why">the spec allows it; here {option.obstacle}</span>;
  }
  const guard = falseGuard(askedAt(session, frame), option.event, option.message);
  if (guard === null) return <span class="why">it has no outcome here</span>;
  return (
    <span class="why">
      <code>{guard.text}</code> is false{guard.note === "" ? "" : `: ${guard.note}`}
    </span>
  );
}
