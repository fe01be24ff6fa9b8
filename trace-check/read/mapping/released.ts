/** A stored mapping may name a type as `Vote/reply`. Only the trace shows which messages that means. */
import { requireRule } from "../../kernel/read/mapping.ts";
import { type Rule, writeKeys } from "../../kernel/read/notation.ts";
import { listSightings, takeCensus } from "./census.ts";
import type { Sample } from "./sample.ts";
import { writeLabel } from "./spellings.ts";
import { listValuesIn } from "./values.ts";

/** Whether an entry names a type as `Vote/reply` or as `Ok/Vote/reply`. */
export function namesReply({ selector }: Rule): boolean {
  return selector?.tags.at(-1) === "reply";
}

/** Gives such an entry the kind of its request, or the keys of each reply in the sample. */
export function convertReplyNames(entries: readonly Rule[], sample: Sample): readonly Rule[] {
  const others = entries.filter((it) => !namesReply(it));
  const messages = listSightings(takeCensus(sample, others), "message");
  const hasPlace = (logged: object) =>
    listValuesIn(logged).some(([path]) => /(prev?|last|log).*term|entries/i.test(path));

  return entries.flatMap((entry) => {
    const { selector, text } = entry;
    if (selector === undefined || !namesReply(entry)) return entry;

    const head = selector.label.slice(0, -"/reply".length);
    const selectors = messages.flatMap(({ name, logged, plan }) => {
      const request = `/${writeLabel(plan)}`;
      if (plan.kind?.endsWith("Request") && head.endsWith(request))
        return `${head.slice(0, -request.length)} after ${plan.kind}`;
      return name === selector.name && !hasPlace(logged) ? `${head} {${writeKeys(logged)}}` : [];
    });

    const rest = text.slice(selector.text.length);
    return [entry, ...[...new Set(selectors)].map((it) => requireRule(it + rest))];
  });
}
