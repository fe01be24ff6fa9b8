/** No cut and no lost line turns a failure into a pass, while the lines that prove it remain. */

import { expect, test } from "vitest";
import { isSoak, listSeeds } from "../../sample.ts";
import { checkTraces } from "../assuming.ts";
import { type Line, type Random, randomFrom } from "../damage/correct-runs.ts";
import { filesOf } from "../handlers/lines.ts";
import { cutUnevenly, describeVerdict, loseSome, numberLines } from "./cuts.ts";
import { drawLines } from "./generated.ts";

/** Here the cited lines contradict each other. Any other rule also needs the absence of a line. */
const BY_CITED_LINES =
  /^(VoteIsFree|KeepsShownTerm|One\w+|LogMatching|LeaderAppendOnly|RecoveredVotedFor)$/;

function listTerms(value: unknown): number[] {
  return [...JSON.stringify(value).matchAll(/[tT]erm":([1-9]\d*)/g)].map(([, term]) =>
    Number(term),
  );
}

/** The numbers of the lines that prove the failure of a run. Undefined if it does not fail. */
async function findProof(lines: readonly Line[]) {
  const [failure] = (await checkTraces({ lines })).divergences;
  if (failure === undefined) return undefined;
  const rule = `${failure.property}`;
  const last = failure.line - 1;
  const cited = [last, ...failure.before.map(({ line }) => line - 1)];
  if (BY_CITED_LINES.test(rule)) return { rule, kept: cited };

  // An absence shows only in all lines of the terms that the cited messages name.
  const named = cited.flatMap((at) => {
    const { sent, received, state } = lines[at] as Line;
    return listTerms([sent, received, { term: state?.currentTerm }]);
  });
  const term = named.length > 0 ? Math.min(...named) : 1;
  const first = lines.findIndex((line) => listTerms(line).some((it) => it >= term));
  // A line that is lost just before them could be of those terms too.
  const earlier = new Map(lines.slice(1, first).map(({ server }, at) => [server, at + 1]));
  const borders = lines[0]?.format.endsWith("wire") ? earlier.values() : [];
  return { rule, kept: [...cited, ...borders, ...[...lines.keys()].slice(first, last)] };
}

/** Each server's lines begin at a place of their own. A wire trace also loses one line in ten. */
function damage(whole: readonly Line[], kept: readonly number[], random: Random): Line[] {
  const isWire = whole[0]?.format.endsWith("wire");
  const first = Math.min(...kept);
  const cut = random(2) === 0 ? first : random(first + 1);
  const delays = new Map(whole.map(({ server }) => [server, random(2) * random(10)]));

  const isKept = ({ server }: Line, at: number) =>
    at === 0 ||
    kept.includes(at) ||
    (at >= cut - (delays.get(server) ?? 0) && !(isWire && random(10) === 0));
  return (isWire ? numberLines(whole) : whole).slice(0, Math.max(...kept) + 1).filter(isKept);
}

test.each(["wire", "handler"] as const)("a faulty %s trace gains no pass", async (format) => {
  const verdicts: string[] = [];
  for (const seed of listSeeds({ daily: 8, long: 25, soak: 150 }).map((it) => 2 * it - 1)) {
    const whole = drawLines(seed, format);
    const proof = await findProof(whole);
    if (proof === undefined) continue;

    const random = randomFrom(seed);
    for (let round = 0; round < 3; round++) {
      const lines = damage(whole, proof.kept, random);
      const verdict = describeVerdict(await checkTraces({ lines }, { lateStart: true }));
      verdicts.push(`${verdict} (seed ${seed}, round ${round}, ${proof.rule})`);
    }
  }

  const failed = verdicts.filter((it) => it.startsWith("FAILED"));
  console.log(`${failed.length} of ${verdicts.length} damaged ${format} traces are FAILED`);
  expect(failed).not.toEqual([]);
  expect(verdicts.filter((it) => it.startsWith("PASSED"))).toEqual([]);
});

test("a leader that forgets its vote gains no pass by a cut after its election", async () => {
  const verdicts: string[] = [];
  for (const seed of listSeeds({ daily: 4, long: 10, soak: 40 })) {
    const whole = drawLines(2 * seed, "handler");
    const last = whole.findLastIndex(({ state }) => state?.role === "Leader" && state.votedFor);
    if (last < 0) continue;

    const { server, state } = whole[last] as Line;
    const restart = {
      server,
      restarted: true,
      state: { ...state, role: "Follower", votedFor: null },
    };
    const lines = [
      whole[0] as Line,
      ...whole.slice(Math.max(1, last - randomFrom(seed)(10)), last + 1),
      restart,
    ];
    verdicts.push(describeVerdict(await checkTraces({ lines }, { lateStart: true })));
  }
  const failed = verdicts.filter((it) => it.startsWith("FAILED RecoveredVotedFor"));
  console.log(`${failed.length} of ${verdicts.length} forgotten votes are FAILED`);
  expect(failed).not.toEqual([]);
  expect(verdicts).not.toContain("PASSED");
});

test("a correct wire trace never fails, and nine in ten are certified", async () => {
  const seeds = listSeeds({ daily: 6, long: 20, soak: 150 });
  const missed = { cut: [] as string[], lost: [] as string[], both: [] as string[] };
  for (const seed of seeds) {
    const whole = drawLines(2 * seed, "wire");
    const random = randomFrom(seed);
    const cut = cutUnevenly(whole, random);
    const damaged = { cut, lost: loseSome(whole, random, 100), both: loseSome(cut, random, 20) };

    for (const name of ["cut", "lost", "both"] as const) {
      const verdict = describeVerdict(
        await checkTraces(filesOf(damaged[name]), { lateStart: name !== "lost" }),
      );
      expect.soft(verdict, `seed ${seed}, ${name}`).not.toMatch(/^FAILED/);
      if (verdict !== "PASSED") missed[name].push(`seed ${seed}: ${verdict}`);
    }
  }

  for (const [name, { length }] of Object.entries(missed))
    console.log(`${name}: ${seeds.length - length} of ${seeds.length} are certified`);
  // New seeds get three standard deviations more.
  const allowed = Math.ceil(seeds.length / 10 + (isSoak ? Math.sqrt(seeds.length) : 0));
  for (const some of [missed.cut, missed.lost])
    expect(some.length, some.join("\n")).toBeLessThanOrEqual(allowed);
});
