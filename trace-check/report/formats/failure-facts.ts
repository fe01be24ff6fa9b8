/** The details of a failure, which only a full report has. */

import { contrast } from "../../../src/support/contrast.ts";
import { counted } from "../../../src/support/counted.ts";
import { keepWhole } from "../../../src/support/keep-whole.ts";
import { truncate } from "../../../src/support/text.ts";
import type { Finding } from "../../search/steps/engine.ts";
import { list } from "../../search/steps/plain-values.ts";
import type { Explanation } from "../explain/explain.ts";
import { firstDifference } from "../explain/text.ts";

const MAX_VALUE_LENGTH = 400;

const KINDS: Readonly<Record<Explanation["kind"], string>> = {
  notEnabled: "the spec does not allow this action here",
  mismatch: "the spec gives this action a different result",
  violated: "the step violates a property",
  notSent: "no server sent the message that it receives",
};

/** Which step fails, and in which way, in the words of the spec. */
export function describeStep({
  server,
  seq,
  action,
  kind,
  byMessages,
  property,
}: Explanation): string {
  return byMessages
    ? `${property}: no correct Raft sends these messages`
    : `${server} #${seq} ${action}: ${KINDS[kind]}`;
}

const GAVE_UP = "; the search gave up, so fewer may be enough";

/** The facts of a divergence, as paragraphs. A list is empty if there is nothing to say. */
export function factsOf({ received, stateText, decisions, minimal, replay, ...own }: Explanation) {
  const { spec, conjunct, kind } = own;
  const says = conjunct
    ? ` ${kind === "mismatch" ? "gives the value" : "is false"}: ${conjunct.text}`
    : "";
  const some = (...texts: (string | null | undefined)[]) => texts.flatMap((text) => text || []);
  return {
    received: some(
      received &&
        keepWhole(truncate(JSON.stringify({ ...received, id: undefined }), MAX_VALUE_LENGTH)),
    ),
    before: some(stateText),
    rules: some(decisions.map(({ rule, holds }) => `${rule} is ${holds}`).join(", ")),
    spec: some(spec && spec + says, conjunct?.values && `here: ${conjunct.values}`),
    minimal: some(
      minimal &&
        `${keepWhole(minimal.file)} (${counted(minimal.events, "event")}${minimal.gaveUp ? GAVE_UP : ""})`,
    ),
    replay: some(replay && keepWhole(replay)),
  };
}

/** For each variable that differs: its name, and both values. */
export function listDifferences({ kind, findings }: Explanation): readonly (readonly string[])[] {
  return findings.filter((it) => kind === "mismatch" && it.expected !== it.actual).map(sidesText);
}

/**
 * Shows both values. A common prefix of long lists is skipped, because truncation could hide the
 * difference.
 */
function sidesText({ name, expected, actual }: Finding): readonly string[] {
  const isLong = [expected, actual].some(
    (value) => JSON.stringify(value).length > MAX_VALUE_LENGTH,
  );
  const isList = isLong && Array.isArray(expected) && Array.isArray(actual);
  // One more item makes the lists differ, also if `expected` is a prefix of `actual`.
  const commonLength = isList ? firstDifference([...expected, "its end"], actual) : 0;
  const write = (side: typeof expected) =>
    JSON.stringify(commonLength > 0 ? list(side).slice(commonLength) : side);
  const [own, other] = contrast(write(expected), write(actual), MAX_VALUE_LENGTH)
    .map(keepWhole)
    .map((text) =>
      commonLength > 0 ? `the first ${commonLength} are the same, then ${text}` : text,
    );
  return [name, `expected by the spec   ${own}`, `actual in the trace    ${other}`];
}

/** The first rule, variable or property among the reasons for a divergence. */
export function ruleOf({ because, kind }: Explanation): string {
  return because[0]?.name ?? kind;
}
