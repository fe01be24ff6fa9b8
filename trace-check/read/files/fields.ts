/** Looks into parsed JSON before a decoder has checked its form. */
import type { Fields } from "../../kernel/read/json.ts";

export type { Fields };

const NO_FIELDS: Fields = {};

function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}

/** The fields of an object. Any other value has none: the decoder reports it later. */
export function fieldsOf(value: unknown): Fields {
  return isFields(value) ? value : NO_FIELDS;
}
