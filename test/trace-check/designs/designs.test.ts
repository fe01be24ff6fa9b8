import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { filesOf, verdictOf, verdictOfFiles } from "../handlers/lines.ts";
import { SAFE, sample } from "./designs.setup.ts";
import { Script } from "./script.ts";
import { TWINS } from "./twins.ts";

test.each(TWINS)("%s; its twin fails by %s", async (_, rule, write) => {
  for (const isSafe of [true, false]) {
    const { lines } = write(isSafe);
    const verdict = isSafe ? "passes" : rule;
    expect(verdictOf(await checkTraces({ lines }))).toBe(verdict);
    // In separate files, either of two leaders that leave a joint phase may be checked first.
    const inAnyOrder = verdict.replace(/^MayGo.*/, "MayGo(On|Back)");
    expect(verdictOfFiles(await checkTraces(filesOf(lines)))).toMatch(
      new RegExp(`^${inAnyOrder}$`),
    );
  }
});

test.each(TWINS.filter(([, rule]) => /MayFollow|IsOneVoterApart/.test(rule)))(
  "%s; the report of %s has the rule that was checked",
  async (_, _rule, write) => {
    const { divergences } = await checkTraces({ lines: write(false).lines });
    expect(JSON.stringify(divergences)).toContain(
      "every old quorum must share a server with every new one",
    );
  },
);

test.each(Object.entries(SAFE))("%s passes; with --strict: %s", async (name, note) => {
  const lines = sample(name);
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
  expect(verdictOfFiles(await checkTraces(filesOf(lines)))).toBe("passes");
  expect(verdictOf(await checkTraces({ lines }, { strict: true }))).toBe(note);
});

test("a candidate that asks before it stores its term fails", async () => {
  const lines = sample("asks-before-it-stores");
  expect(verdictOf(await checkTraces({ lines }))).toBe("RecoveredCurrentTerm");
});

test("a witness passes once the header names it, and the report says so", async () => {
  const [header, ...calls] = sample("witness");
  const { divergences } = await checkTraces({ lines: [header as object, ...calls] });
  expect(divergences[0]?.hints).toContainEqual(expect.stringContaining('"witnesses":["b"]'));
  const lines = [{ ...header, witnesses: ["b"] }, ...calls];
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
});

test("a wiped server passes under a new name, and the report says so", async () => {
  const lines = sample("wiped-and-added-again");
  const { divergences } = await checkTraces({ lines });
  expect(divergences[0]?.hints).toContainEqual(expect.stringContaining("new name"));
  const wiped = lines.findIndex(({ restarted }) => restarted);
  const renamed = lines.map((line, position) =>
    position < wiped ? line : JSON.parse(JSON.stringify(line).replaceAll('"n3"', '"n3-again"')),
  );
  expect(verdictOf(await checkTraces({ lines: renamed }))).toBe("passes");
});

test("a start in the middle of a change is invalid, unless all its voters have the change", async () => {
  const [header = {}, initial, ...calls] = sample("starts-in-a-change");
  const { malformed } = await checkTraces({ lines: [header, initial as object, ...calls] });
  expect(malformed).toMatchObject([{ line: 2 }]);
  const lines = [header, ...["n1", "n2", "n3"].map((server) => ({ ...initial, server })), ...calls];
  expect(verdictOf(await checkTraces({ lines }))).toBe("passes");
  expect(verdictOfFiles(await checkTraces(filesOf(lines)))).toBe("passes");
});

test("a leader at the start that lacks an entry of its own term does not continue it", async () => {
  const log = ["a", "b"].map((command) => ({ term: 1, command }));
  const stopped = () =>
    new Script()
      .call(
        "n1",
        { currentTerm: 1, votedFor: "n1", role: "Leader", log: log.slice(0, 1) },
        { initial: true },
      )
      .call("n2", { currentTerm: 1, log }, { initial: true });
  expect(verdictOf(await checkTraces({ lines: stopped().elect("n2", 2, "n1").lines }))).toBe(
    "passes",
  );
  expect((await checkTraces({ lines: stopped().propose("n1", "c").lines })).invalid).toBe(1);
});

test("a server that the header does not list is invalid after a commit that needed all", async () => {
  const run = new Script({ servers: ["n1"] }).elect("n1", 1).propose("n1", "a").elect("n1", 2);
  const { lines } = run.commit("n1").replicate("n1", "n2");
  const { malformed } = await checkTraces({ lines });
  expect(malformed[0]?.message).toContain('"servers"');
});
