import type { Configuration } from "../../core/index.ts";
import { DecodeError } from "./bytes.ts";
import type { Field } from "./field.ts";

/**
 * The members of a cluster. It is JSON because it is rarely written and may get more fields.
 * Undefined is written as no bytes at all, so a flag elsewhere must say whether to call `read`.
 */
export const configuration: Field<Configuration | undefined> = {
  write: (writer, value) => {
    if (value !== undefined) writer.text(JSON.stringify(value));
  },
  read: (reader) => {
    const text = reader.text();
    try {
      const value: unknown = JSON.parse(text);
      if (isConfiguration(value)) return value;
    } catch {
      // Reported below.
    }
    throw new DecodeError("a text is not a configuration of a cluster");
  },
};

function isConfiguration(value: unknown): value is Configuration {
  if (typeof value !== "object" || value === null) return false;
  const { voters, newVoters, learners } = value as Partial<Configuration>;
  return [voters, newVoters, learners].every(
    (names) => Array.isArray(names) && names.every((name) => typeof name === "string"),
  );
}
