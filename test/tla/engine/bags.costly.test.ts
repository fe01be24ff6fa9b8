/** The cached code looks only at the messages that a handler uses, and gives what the plain code gives. */
import { describe, expect, test } from "vitest";
import type { BuildCached } from "../../../src/tla/engine/cache/cached-spec.ts";
import { Replay } from "../../../src/tla/engine/cache/replay.ts";
import type { Model } from "../../../src/tla/engine/model.ts";
import { explore } from "../../../src/tla/engine/search.ts";
import { bagModel, INCOMPARABLE, SEEN_THROUGH, TRAPS } from "./bag-models.ts";
import { exploreEachWay, FINE, PLAIN, unanswered } from "./each-way.ts";
import { smallModel } from "./small-models.ts";

/** How often the code of a site has run in a search, and how often a part of an action was asked for. */
function countWork(model: Model) {
  const work = { runs: 0, parts: 0 };
  const original = model.cached?.() as BuildCached;
  const build: BuildCached = (cache) => {
    const site = cache.site.bind(cache);
    cache.site = (code, isShared) =>
      site((...operands) => {
        work.runs++;
        return code(...operands);
      }, isShared);
    cache.replay.generate = (query) => {
      work.parts++;
      Replay.prototype.generate.call(cache.replay, query);
    };
    return original(cache);
  };
  const { distinctStates } = explore({ ...model, cached: () => build }, FINE);
  return { ...work, states: distinctStates };
}

describe("the cached code agrees with the plain code", () => {
  test.each([...SEEN_THROUGH, ...TRAPS])("$name", async (bag) => {
    const model = await smallModel(bagModel(bag));

    const { violation, distinctStates } = exploreEachWay(model);

    expect(violation?.kind).toBe(bag.kind);
    expect(distinctStates).toBeGreaterThan(4);
    // A cache that never answers would agree too. Only an error needs the plain code.
    expect(unanswered(model).plain).toBe(bag.kind === undefined ? 0 : 1);
  });

  test.each(INCOMPARABLE)("a key of another kind $name", async (bag) => {
    const model = await smallModel(bagModel(bag));

    expect(() => exploreEachWay(model)).toThrow(/^Attempted to check equality of .*"two"/);
  });
});

describe("the code of a handler runs for each message, and not for each bag", () => {
  test.each(SEEN_THROUGH)("$name", async (bag) => {
    const { runs, states } = countWork(await smallModel(bagModel(bag, 7)));

    expect(states).toBeGreaterThan(2000);
    expect(runs).toBeLessThan(states / 4);
  });
});

test("a handler is not asked again about a message of another type", async () => {
  const bag = { name: "", step: "FALSE" };
  const step = String.raw`\E m \in DOMAIN x : Takes(m, "answer") /\ UNCHANGED <<x, y>>`;

  const without = countWork(await smallModel(bagModel(bag, 9)));
  const { parts, states } = countWork(await smallModel(bagModel({ ...bag, step }, 9)));

  // The mean state has five messages.
  expect(parts - without.parts).toBeLessThan(states / 10);
});

test.each([
  ["<<x, <<y, x>>>>", ["x", "y", "x"]],
  ["x", ["x"]],
  ["<<DOMAIN x, y>>", undefined],
])("the view %s merges the states that its value merges", async (view, viewed) => {
  const bag = { ...SEEN_THROUGH[0], more: `Seen == ${view}`, settings: "VIEW Seen" };
  const { viewed: found, ...evaluating } = await smallModel(bagModel(bag as never));

  expect(found).toEqual(viewed);
  const { distinctStates } = exploreEachWay({ ...evaluating, ...(found && { viewed: found }) });
  expect(distinctStates).toBe(explore(evaluating, PLAIN).distinctStates);
});
