/** A library may do something safe that its names cannot say. Then even harm may be none. */
import { isObject } from "../../kernel/read/json.ts";
import { fieldsOf } from "../../read/files/fields.ts";
import type { Section } from "../../read/files/sections.ts";
import { receive, type Work } from "../../read/files/work.ts";
import type { Library } from "../../read/mapping/libraries.ts";
import { ALL_VALUES } from "../../verdict/doubt.ts";
import { Question } from "../../verdict/question.ts";
import type { Doubts } from "./doubts.ts";
import { passes, type Trial } from "./trial.ts";

/** @param plain the trial without guesses */
export function* doubtLibrary(logged: readonly Section[], plain: Trial): Work<Partial<Doubts>> {
  const library = [...plain.mapping.speller.libraries.used].find(({ findLimit }) => findLimit);
  if (library === undefined || passes(plain)) return {};

  for (const section of logged) {
    const question = yield* findLimitIn(section, library);
    if (question === null) continue;

    // One file is in the order of time, so the lines before the limit do not depend on it.
    const isBehind = ({ line }: { line: number }) => logged.length > 1 || line >= question.line;
    return {
      unknowns: [
        { doubts: ALL_VALUES, askAbout: (accusation) => (isBehind(accusation) ? question : null) },
      ],
      findings: isBehind(plain) ? [{ kind: "invalid", question }] : [],
    };
  }
  return {};
}

function* findLimitIn(
  { file, read }: Section,
  { name, findLimit }: Library,
): Work<Question | null> {
  const lastVotes = new Map<unknown, unknown>();

  for (const batch of read(() => {})) {
    for (const { value, line } of yield* receive(batch)) {
      const { server, sent } = fieldsOf(value);
      for (const message of [sent].flat().filter(isObject)) {
        const limit = findLimit?.(message, lastVotes.get(server));
        if (limit)
          return new Question(
            { file, line },
            {
              cause: "libraryLimit",
              problem: `the names of ${name} cannot say that ${limit}`,
            },
          );
        if ("vote" in message) lastVotes.set(server, message);
      }
    }
  }
  return null;
}
