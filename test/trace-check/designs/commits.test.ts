/** Two commits that are easily explained wrongly. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { verdictOf } from "../handlers/lines.ts";
import { Script } from "./script.ts";

/** The joint phase from n1, n2, n3 to n4 has ended in n4's log. n3 has a later entry there. */
function singleVoterLeads(): Script {
  const voters = ["n1", "n2", "n3"];
  const run = new Script({ servers: [...voters, "n4"], voters });
  run.elect("n1", 1, "n2").change("n1", voters, ["n4"]).commit("n1", "n2", "n3", "n4");
  run.change("n1", ["n4"]).elect("n3", 2, "n2", "n4").propose("n3", "a");
  return run.elect("n1", 3, "n4").replicate("n1", "n4").elect("n4", 4);
}

test("if a single voter commits an old entry, the report says that the proof does not cover it", async () => {
  const result = await checkTraces({ lines: singleVoterLeads().commit("n4").lines });
  expect(verdictOf(result)).toBe("EntryIsOfThisTerm");
  expect(JSON.stringify(result.divergences)).toContain("n4 is the only voter. The proof does not");
  const { lines } = singleVoterLeads().propose("n4", "b").commit("n4");
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
});

test("that commit can be lost, although no other rule is broken", async () => {
  const run = singleVoterLeads().commit("n4").elect("n3", 5, "n2", "n4");
  const allow = ["EntryIsOfThisTerm"];
  expect(verdictOf(await checkTraces({ lines: [...run.lines] }, { allow }))).toBe("passes");
  const { lines } = run.replicate("n3", "n4");
  expect(verdictOf(await checkTraces({ lines }, { allow }))).toBe("OneEntryPerIndex");
});

test.each([false, true])(
  "the report does not call a lost committed entry uncommitted (restart: %s)",
  async (restarted) => {
    const after = (commitIndex: number) => {
      const run = new Script().elect("n1", 1, "n2").propose("n1", "a").commit("n1", "n2", "n3");
      return {
        lines: run.call("n1", { role: "Follower", log: [], commitIndex }, { restarted }).lines,
      };
    };
    const result = await checkTraces(after(1));
    expect(verdictOf(result)).toBe("IsCommitted");
    expect(JSON.stringify(result.divergences)).toContain(
      "n1 no longer has entry 1, which it knew to be committed",
    );
    expect(verdictOf(await checkTraces(after(0)))).toBe("passes");
  },
);
