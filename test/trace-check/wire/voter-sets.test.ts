/** Configurations with any number of voter sets. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/index.ts";
import { findDisjointQuorums } from "../../../trace-check/violations/wire/quorums.ts";
import { searchLines } from "../search/wire-verdicts.ts";
import { changeSets, entry } from "./script.ts";
import { CHANGES_OF_SETS, follow } from "./twins-of-sets.ts";

test("finds two disjoint quorums exactly where an enumeration does", () => {
  const listBits = (bits: number) => [0, 1, 2, 3, 4, 5].filter((server) => bits & (1 << server));
  const isQuorum = (servers: number[], sets: number[][]) =>
    sets.every((set) => 2 * set.filter((it) => servers.includes(it)).length > set.length);
  const toMembers = ([voters = [], ...later]: number[][]) => ({
    voters,
    middleSets: later.slice(0, -1),
    newVoters: later.at(-1) ?? [],
  });
  let seed = 1;
  const drawBelow = (limit: number) => {
    seed = (seed * 48271) % 2147483647;
    return seed % limit;
  };
  const drawSets = () =>
    Array.from({ length: 1 + drawBelow(4) }, () => listBits(1 + drawBelow(63)));
  let unsafe = 0;
  for (let round = 0; round < 1000; round++) {
    const [now, next] = [drawSets(), drawSets()];
    const splits = (bits: number) =>
      isQuorum(listBits(bits), now) && isQuorum(listBits(~bits), next);
    const found = findDisjointQuorums(toMembers(now), toMembers(next));
    expect(found !== undefined).toBe([...Array(64).keys()].some(splits));
    if (found === undefined) continue;
    unsafe++;
    const [old, coming] = found;
    expect(isQuorum(old, now) && isQuorum(coming, next)).toBe(true);
    expect(old.filter((server) => coming.includes(server))).toEqual([]);
  }
  expect(unsafe).toBeGreaterThan(100);
});

test.each(CHANGES_OF_SETS)("the safe twin is certified: %s: %s", async (_rule, _name, run) => {
  expect((await searchLines(run(true).lines)).verdict).toBe("certified");
});

test("a failure shows two quorums that do not meet", async () => {
  const { divergences } = await checkTraces({ lines: follow("123 125").lines });
  expect(divergences[0]?.did).toContain(
    "The old quorum [n1, n3] and the new quorum [n2, n5] have no server in common",
  );
});

test("two copies of an entry must have the same middle sets", async () => {
  const { lines } = follow("123 123+4+12").copy(1, "2", 1, [1, 1], [changeSets(1, "123+5+12")]);
  expect(await checkTraces({ lines })).toMatchObject({
    divergences: [{ property: "LogMatching" }],
  });
  expect((await searchLines(lines)).verdict).not.toBe("certified");
});

test.each([
  [{ voterSets: [["n1"], []] }, "one set is empty"],
  [{ voterSets: [["n1"]], voters: ["n1"] }, "also has voters"],
  [{ voterSets: ["n1", "n2"] }, "voterSets"],
])("%j is malformed", async (configuration, problem) => {
  const { lines } = follow("123").copy(1, "2", 1, [1, 1], [{ ...entry(1), configuration }]);
  expect(JSON.stringify((await checkTraces({ lines })).malformed)).toContain(problem);
});
