/** The options of a chaos test, and the seeds that it plays. */
import { expect, test } from "vitest";
import { chooseBudget, fitBudget, Seeds } from "../../src/chaos/seeds.ts";
import { readSettings } from "../../src/chaos/settings.ts";

test.for([
  [{}, "ordered is missing. Give true"],
  [{ ordered: false, offer: [] }, 'There is no option offer (did you mean "offers"?)'],
  [{ ordered: false, offers: ["reads"] }, 'offers is ["reads"]. Give a list with some of compact'],
  [{ ordered: false, check: "--allow x" }, "Give a list of arguments"],
  [{ ordered: false, names: [1, "1", 2, 3, 4] }, "Give five different names"],
  [{ ordered: false, header: { commitQuorom: 3 } }, '(did you mean "commitQuorum"?)'],
  [{ ordered: false, offers: ["alone"], header: { voters: ["n1"] } }, "Leave out that offer"],
  [{ ordered: false, runs: 0 }, "runs is 0. Give a whole number"],
  [{ ordered: false, together: 1.5 }, "together is 1.5"],
] as const)("%j is rejected", ([options, text]) => {
  expect(() => readSettings(options)).toThrow(text);
});

/** The seeds of a test whose runs take so many seconds each. */
function listSeeds(secondsPerRun: number, ...budget: Parameters<typeof chooseBudget>): number[] {
  const [seeds, played]: [Seeds, number[]] = [new Seeds(chooseBudget(...budget)), []];
  for (
    let next = seeds.take(1, 0);
    next.length > 0;
    next = seeds.take(1, played.length * secondsPerRun)
  )
    played.push(...next.map(({ seed }) => seed));
  return played;
}

test.for([
  ["quick runs", 0.1, [undefined, undefined, undefined], [1, 48]],
  ["runs of a second", 1, [undefined, undefined, undefined], [1, 30]],
  ["slow runs", 10, [undefined, undefined, undefined], [1, 12]],
  ["the option runs", 10, [20, undefined, undefined], [1, 20]],
  ["one seed", 1, [20, "7", undefined], [7, 7]],
  ["a range", 10, [20, "5-60", undefined], [5, 60]],
  ["a time", 1, [20, undefined, 600], [1, 600]],
  ["a time from a seed on", 1, [20, "101", 10], [101, 110]],
] as const)("%s", ([, seconds, budget, ends]) => {
  const played = listSeeds(seconds, budget[0], budget[1], budget[2]);
  expect([played[0], played.at(-1)]).toEqual(ends);
});

test("a starved seed gets five tries, each by itself", () => {
  const seeds = new Seeds(chooseBudget(2, undefined, undefined));
  expect(seeds.repeat({ seed: 1, attempt: 4 })).toBe(true);
  expect(seeds.take(3, 0)).toEqual([{ seed: 1, attempt: 5 }]);
  expect(seeds.repeat({ seed: 1, attempt: 5 })).toBe(false);
});

test("a search ends before its runner's limit, and a range of seeds does not", () => {
  expect(fitBudget(chooseBudget(undefined, undefined, 600), 600).seconds).toBe(540);
  expect(fitBudget(chooseBudget(undefined, "1-9", undefined), 600).seconds).toBe(Infinity);
});
