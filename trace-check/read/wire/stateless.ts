/** A handler trace that logs no state is a wire trace in another form. */

import type { Section } from "../files/sections.ts";
import { receive, type Work } from "../files/work.ts";

const STATE_FIELDS = ["state", "initial", "applied", "asked", "answered"];

/** Whether a line has more than messages and restarts. @throws TraceFormatError */
export function* showsState(sections: readonly Section[]): Work<boolean> {
  for (const section of sections) {
    if (section.initial.length > 0) return true;
    for (const batch of section.read(() => {}))
      if ((yield* receive(batch)).some(({ value }) => hasState(value))) return true;
  }
  return false;
}

/** Whether a line has a field of STATE_FIELDS that is not empty. */
function hasState(line: unknown): boolean {
  return Object.entries(line ?? {}).some(
    ([key, value]) => STATE_FIELDS.includes(key) && !isEmpty(value),
  );
}

function isEmpty(value: unknown): boolean {
  return typeof value === "object" ? Object.keys(value ?? {}).length === 0 : !value;
}
