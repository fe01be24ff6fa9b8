/** Our sessions do what spec/extensions/Sessions.tla says, which the theorem Linearizability is about. */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
import { expect } from "vitest";
import { Sessions } from "../../../src/store/sessions.ts";
import { test } from "../../temporary.ts";
import { describeAgreement } from "./commands.ts";

const RUNS = { seed: 1, numRuns: 200 };

// @claim CommandsRunOnce
test("sessions.ts gives the answers of Sessions.tla, and keeps what that keeps", async () => {
  const counts = new Map<string, number>();
  const note = (outcome: string) => counts.set(outcome, (counts.get(outcome) ?? 0) + 1);

  await fc.assert(describeAgreement(Sessions, note), RUNS);

  const frequent = [...counts].filter(([, count]) => count >= 10).map(([outcome]) => outcome);
  expect(frequent.sort()).toEqual([
    "answerForgotten",
    "executed",
    "noSession",
    "repeated",
    "superseded",
    "tooManyUnderWay",
  ]);
});

test.for([
  ["a retry runs again", "if (known !== undefined) return known;", ""],
  [
    "a write whose result was dropped runs again",
    "if (known !== undefined) return",
    "if (known !== undefined && known !== FORGOTTEN) return",
  ],
  [
    "limitAnswers deletes an answer, and so forgets that its write has run",
    "session.set(sequence, FORGOTTEN);",
    `$&
    const [lowest, ...kept] = session.list();
    open.session = Session.of([lowest, ...kept.filter(([, answer]) => answer !== FORGOTTEN)]);`,
  ],
  ["limitAnswers drops too much", "if (this.#tally.characters <= KEPT_CHARACTERS) return;", ""],
  [
    "a superseded write runs again",
    'if (sequence < this.#lowestUnanswered) return "superseded";',
    "",
  ],
  [
    "a late copy takes lowestUnanswered back",
    "if (lowestUnanswered <= this.#lowestUnanswered) return;",
    "",
  ],
  [
    "the result at lowestUnanswered is forgotten",
    "sequence >= lowestUnanswered) continue",
    "sequence > lowestUnanswered) continue",
  ],
  [
    "an expired session counts as new",
    "open.secret !== secret) return null;",
    "open.secret !== secret) return new Session();",
  ],
  ["a snapshot lacks lowestUnanswered", "session.#lowestUnanswered = lowestUnanswered;", ""],
] as const)("it notices that %s", async ([, find, replacement], { folder }) => {
  const source = readFileSync("src/store/sessions.ts", "utf8");
  expect(source.split(find)).toHaveLength(2);
  const file = join(folder, "sessions.ts");
  const imports = `from "${pathToFileURL(resolve("src/store"))}/`;
  writeFileSync(file, source.replace(find, replacement).replaceAll('from "./', imports));
  const planted: { Sessions: typeof Sessions } = await import(pathToFileURL(file).href);

  const run = fc.assert(describeAgreement(planted.Sessions), { ...RUNS, endOnFailure: true });

  await expect(run).rejects.toMatchObject({ cause: { name: "AssertionError" } });
});
