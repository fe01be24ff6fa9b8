/** What the text of a model of SafeRaft shows without a search. */
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parseConfiguration } from "../../../src/tla/compiler/configuration.ts";
import { findCustomModel } from "../../../src/tla/model-check/custom/find-model.ts";
import { adviseOnMiddleSets } from "../../../src/tla/model-check/custom/safe-raft.ts";
import { describeModel } from "../../../src/tla/model-check/describe-model.ts";
import { findUnusedOverrides } from "../../../src/tla/model-check/unused-overrides.ts";
import { specFile, specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const folder = makeTemporaryFolder();

function findProblems(text: string, settings: string): string {
  writeFileSync(join(folder, "M.tla"), `---- MODULE M ----\nEXTENDS SafeRaft\n${text}\n====`);
  const check = describeModel("M", parseConfiguration(settings), [folder, ...specFolders()]);
  return findUnusedOverrides(check, "M.cfg").problems.join("\n");
}

test.each([
  ["Spec /\\ WF_vars(Ask)", false],
  ["Spec /\\ SF_<<log, role>>(Next \\/ Ask)", false],
  ["LET A == Ask B == Next IN Init /\\ [][B]_vars /\\ WF_vars(A)", false],
  ["LET A == Next B == Ask IN Init /\\ [][B]_vars /\\ WF_vars(A)", true],
  ["With(Next, Ask)", false],
  ["With(Ask, Next)", true],
  ["WF_vars(Ask) /\\ Init /\\ [][Ask]_vars", true],
  ["Init /\\ [][Next /\\ ENABLED <<Next \\/ Ask>>_vars]_vars", false],
  ["Init /\\ [][Next /\\ ENABLED \\E s, p \\in Server : AskForVote(s, p)]_vars", false],
  ["Init /\\ [][~ENABLED Next /\\ Ask]_vars", true],
  ["Init /\\ [][IF ENABLED Ask THEN Ask ELSE Next]_vars", true],
  ["Init /\\ [][CASE ENABLED Ask -> Ask [] OTHER -> Next]_vars", true],
])("%s takes the action: %s", (formula, isTaken) => {
  const text = String.raw`No(s, p) == FALSE
Ask == \E s \in Server : AskForVote(s, s)
With(N, F) == Init /\ [][N]_vars /\ WF_vars(F)
Mine == ${formula}`;
  const problems = findProblems(text, "SPECIFICATION Mine CONSTANT AskForVote <- No");
  expect(problems).toMatch(isTaken ? /^$/ : /only under WF/);
});

const TWO = "ChangeConfiguration <- Two";
const MANY = "ChangeVoterSets <- Many";

test.each([
  [`= {{}} ${TWO}`, /^$/],
  [`= {{}} ${MANY}`, /^$/],
  [`= {{}} ${TWO} ${MANY}`, /^ChangeVoterSets <- Many has no effect/],
  [`<- None ${TWO} ${MANY}`, /^ChangeVoterSets <- Many has no effect/],
  [`= {{{a}}} ${TWO}`, /^ChangeConfiguration <- Two has no effect/],
  [`= {} ${MANY}`, /has no effect/],
  [`= {{}, {{a}}} ${TWO} ${MANY}`, /^$/],
  [`<- Some ${TWO} ${MANY}`, /^$/],
  [`<- Computed ${MANY}`, /^$/],
  [`<- Computed ${TWO} ${MANY}`, /Write out its value/],
])("MiddleSets %s", (settings, problems) => {
  const text = `Two(s, c, v, w) == FALSE
Many(s, c, v, w, m) == FALSE
None == {{}}
Some == {{}, {Server}}
Computed == SUBSET {}`;
  expect(findProblems(text, `SPECIFICATION Spec CONSTANTS MiddleSets ${settings}`)).toMatch(
    problems,
  );
});

function findModel(settings: string) {
  writeFileSync(join(folder, "M.tla"), "---- MODULE M ----\nEXTENDS SafeRaft\nStop == FALSE\n====");
  writeFileSync(join(folder, "M.cfg"), settings);
  return findCustomModel([join(folder, "M.cfg")]);
}

test.each([
  ["\\* SafeRaft: v0.6.0", true],
  ["(* saferaft: release 0.5 *)", true],
  ["\\* SafeRaft: 0.7.0, as in the paper", true],
  ["\\* SafeRaft: 0.8.0", false],
  ["\\* SafeRaft: 0.10.0", false],
  ["\\* SafeRaft: current", false],
  ["\\* SafeRaft: 3 servers", false],
])("the comment %j is rejected: %s", (comment, isRejected) => {
  const find = () => findModel(`SPECIFICATION Spec\n${comment}\n`);
  if (isRejected) expect(find).toThrow("has only the current text");
  else expect(find).not.toThrow();
});

test("with its own copy of SafeRaft, a model may keep that comment", () => {
  copyFileSync(specFile("SafeRaft.tla"), join(folder, "SafeRaft.tla"));
  onTestFinished(() => rmSync(join(folder, "SafeRaft.tla")));
  expect(() => findModel("SPECIFICATION Spec \\* SafeRaft: 0.6.0")).not.toThrow();
});

test.each([
  ["SPECIFICATION Spec", true],
  ["SPECIFICATION Spec CONSTANT MiddleSets = {{}}", false],
  ["INIT Init NEXT Stop", false],
])("%s gets advice on MiddleSets: %s", (settings, isSlow) => {
  expect(adviseOnMiddleSets(findModel(settings)) !== null).toBe(isSlow);
});
