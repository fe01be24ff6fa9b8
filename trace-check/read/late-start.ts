/** `--late-start` says the same as `lateStart` in the header. All later stages read only that. */
import { HANDLER_FORMAT, WIRE_FORMAT } from "../kernel/read/decode-header.ts";
import { fieldsOf } from "./files/fields.ts";
import type { Section } from "./files/sections.ts";

/** The answer to the question whether a trace begins late. */
export const LATE_START = {
  cause: "lateStart",
  withoutOptions: [],
  answer: { lateStart: true },
} as const;

/** The same sections, with `lateStart` in their headers. */
export function markLateStart(sections: readonly Section[]): readonly Section[] {
  return extendHeaders(sections, { lateStart: true });
}

/** The same sections, with these fields in each header of a handler trace or a wire trace. */
export function extendHeaders(sections: readonly Section[], fields: object): readonly Section[] {
  return sections.map((section) => {
    const { format } = fieldsOf(section.header.value);
    if (format !== WIRE_FORMAT && format !== HANDLER_FORMAT) return section;
    const value = { ...fieldsOf(section.header.value), ...fields };
    return { ...section, header: { ...section.header, value } };
  });
}
