import { expect, test } from "vitest";
import { listSeeds, sample } from "../../sample.ts";
import { checkTraces } from "../assuming.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { ALL_TWINS } from "../wire/twins-of-state.ts";
import {
  cutAtRandom,
  cutUnevenly,
  describeVerdict,
  loseAtRandom,
  SOURCES,
  WIRE_SOURCES,
} from "./cuts.ts";

test.each([
  ["begins at a random line", SOURCES, cutAtRandom, { long: 10, soak: 50 }, 0.95],
  [
    "begins at another line for each server",
    SOURCES,
    cutUnevenly,
    { daily: 1, long: 3, soak: 20 },
    0.8,
  ],
  ["has lost some lines", WIRE_SOURCES, loseAtRandom, { long: 5, soak: 20 }, 0.85],
])(
  "a correct trace that %s never fails, and is nearly always certified",
  async (_, sources, damage, counts, share) => {
    const seeds = listSeeds({ daily: 2, ...counts });
    const others: string[] = [];
    for (const [name, source] of Object.entries(sources))
      for (const seed of seeds) {
        const lines = damage(source(seed), randomFrom(seed));
        const verdict = describeVerdict(
          await checkTraces({ lines }, { lateStart: damage !== loseAtRandom }),
        );
        if (verdict !== "PASSED") others.push(`${verdict} (${name}, seed ${seed})`);
      }

    const total = seeds.length * Object.keys(sources).length;
    console.log(`${total - others.length} of ${total} are certified`, others);
    expect(others.filter((it) => it.startsWith("FAILED"))).toEqual([]);
    expect(others.length).toBeLessThanOrEqual(Math.ceil((1 - share) * total));
  },
);

/** Another server leads the term of the last request. */
function addSecondLeader(lines: readonly Line[]): Line[] | undefined {
  const isRequest = ({ type }: Line) => /^(MsgApp|AppendEntries(Request)?)$/.test(type);
  const last = lines.findLast(
    ({ sent, state }) =>
      [sent ?? []].flat().some(isRequest) && (state?.role ?? "Leader") === "Leader",
  );
  if (last === undefined) return undefined;
  const request = [last.sent].flat().find(isRequest);
  return [
    ...lines,
    {
      server: request.to,
      group: last.group,
      sent: [{ ...request, from: request.to, to: last.server }],
    },
  ];
}

test.each(Object.entries(SOURCES))("harm after a cut fails: %s", async (_, source) => {
  const cuts = listSeeds({ daily: 1, long: 2, soak: 5 }).map((seed) =>
    cutAtRandom(source(seed), randomFrom(seed)),
  );
  const harmed = cuts.map(addSecondLeader).filter((lines) => lines !== undefined);
  expect(harmed).not.toEqual([]);
  for (const lines of harmed)
    expect((await checkTraces({ lines }, { lateStart: true })).divergences[0]?.harm?.rule).toBe(
      "OneLeaderPerTerm",
    );
});

/**
 * No line limits this leader's term before the start. So it may have applied what a later leader has
 * committed without it, and then it owes no copy.
 */
const SAFE_IF_LATE = "a leader's pre-vote has the entries that it has applied by counting itself";

test("no unsafe twin gains a pass by the option", async () => {
  for (const [, name, run] of sample(
    ALL_TWINS,
    ([rule], position) => rule === "WasSent" || position % 3 === 0,
  ))
    expect
      .soft((await checkTraces({ lines: run(false).lines }, { lateStart: true })).certified, name)
      .toBe(name === SAFE_IF_LATE);
});
