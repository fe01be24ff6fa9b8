/** The long cases of availability.costly.test.ts. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { LOST, lostOf, planted, TEN_MINUTES } from "./availability.setup.ts";
import { outputOfTlc } from "./tools.ts";

test.each(Object.entries(LOST))("without %s, %s is lost", TEN_MINUTES, async (rule, lost) => {
  expect(await lostOf("Availability", lost)).toEqual([]);
  expect(await lostOf("Availability", lost, rule)).toEqual([lost]);
});

// If the stages contradicted each other, they would prove anything.
test.each([
  "FALSE",
  "\\A s \\in Server : lastApplied[s] >= Index",
  "\\A s \\in Working : currentTerm[s] <= Bound + 2",
])("the false claim %s does not follow from all stages", TEN_MINUTES, async (claim) => {
  const stages = /^Stages ==\n(.*?)>>\n/ms.exec(
    readFileSync(specFile("AvailabilityProof.tla"), "utf8"),
  );
  const [whole = "", all = ""] = stages ?? [];
  const more = `Wrong == ${claim}\nWrongBy == <<Kept, Lemmas, Consequences, ${all}>> >>\nStages ==\n${all}, Wrong>>\n`;
  const proof = planted("AvailabilityProof", whole, more);
  expect(await lostOf(proof, "Wrong:follows")).toEqual(["Wrong:follows"]);
});

test(
  "TLC replays why each hypothesis is needed, and that all can be met with split votes",
  TEN_MINUTES,
  async () => {
    const config = readFileSync(specFile("MCHypotheses.cfg"), "utf8");
    const output = await outputOfTlc("EXTENDS MCHypotheses", config, { findsDeadlock: true });
    expect(output).toContain("initial states: 11 distinct");
  },
);

test("the hypotheses alone elect nobody if a rule is wrong", TEN_MINUTES, async () => {
  const config = readFileSync(specFile("MCHypotheses.cfg"), "utf8").replace(
    "CONSTANTS",
    "CONSTANTS Stories <- OnlyWrongRule VoteInLargerTerm <- KeptVote",
  );
  const module = 'EXTENDS MCHypotheses\nOnlyWrongRule == {"WrongRule"}\nKeptVote(s) == votedFor[s]';
  const output = await outputOfTlc(module, config, { findsDeadlock: true });
  expect(output).toContain("initial states: 1 distinct");
});

test(
  "with pre-votes, the sixth hypothesis is needed, and all six can be met",
  TEN_MINUTES,
  async () => {
    const config = readFileSync(specFile("MCHypotheses.cfg"), "utf8")
      .replace("CONSTANTS", "CONSTANTS Stories <- OnlyMet")
      .replace("INVARIANT", "INVARIANTS OnlyTheSixthHelps")
      .replace("PROPERTIES", "PROPERTIES MeetsTheSixth");
    // After the opening, x leads the term of a. If nothing happened any more, no working server would
    // ever lead, and only the sixth hypothesis would be broken.
    const module = String.raw`EXTENDS MCHypotheses, RaftServerAvailability
OnlyMet == {"Met"}
OnlyTheSixthHelps ==
  step = OpeningSteps =>
    /\ ~HasLeader /\ TermsAreBounded /\ ENABLED OutsiderStepsDown(a) /\ ~ENABLED ElectionBeginsAfterPreVote
    /\ \A action \in FairActions : action[1] = "ElectionBegins" \/ ~ENABLED Takes(action)
MeetsTheSixth == <>[](\A p \in Working : ~ENABLED (OutsiderStepsDown(p) \/ ElectionBeginsAfterPreVote))`;
    const output = await outputOfTlc(module, config, { findsDeadlock: true });
    expect(output).toContain("initial states: 1 distinct");
  },
);
