/** Makes docs/reference/questions.md from the list of questions. */
import { QUESTIONS } from "../../../trace-check/verdict/questions.ts";
import { code, page, table } from "./markdown.ts";

/** A next step is written for a terminal. These parts of it are code: options, JSON, settings and fields. */
const CODE =
  /--read [\w.,]+=[\w+]+(,\w+)?|--[a-z-]+|"\w+"(:(\{.*\}|-?\w+))?|[\w.]+=PATH|PATH\S+|\[\]|\b[a-z]+[A-Z]\w+/g;

export function questionsPage(): string {
  const rows = Object.entries(QUESTIONS).map(([name, { sign, excuse, next }]) => [
    code(name),
    sign,
    excuse,
    `${next.replace(CODE, code)}.`,
  ]);
  return page(
    "# Questions",
    "A correct Raft with a gap in its logging can look like one with a bug. The check then gives NO VERDICT, and [asks you](../verdicts.md#a-question). The first line of the question ends with its name, which [an expectation](../ci.md#expected-failures) can have too.",
    "This page is generated from [the checker's list](../../trace-check/verdict/questions.ts). The line `to do` of a report may be more exact.",
    table(["name", "the trace has", "the harmless explanation", "what to do"], rows),
  );
}
