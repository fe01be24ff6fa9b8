import { expect, test } from "vitest";
import { type AdapterAnswer, fuzzRaft, HandlerChecker } from "../../../src/check.ts";
import { MAX_RECORDED_BYTES } from "../../../trace-check/live/recorded-lines.ts";
import { type Request, smallRaft } from "../../fuzz/adapter/small-raft.ts";
import { listSeeds } from "../../sample.ts";
import { HEADER } from "../handlers/lines.ts";
import { draw } from "../rates/draw.ts";
import { checkLive, checkWhole, NO_FAILURE } from "./both-ways.ts";

test.each([
  ["index", "seems to count from 0"],
  ["lastApplied", "lastApplied is -1"],
])("the fuzzer asks about a correct Raft whose %s counts from 0", async (field, question) => {
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    const raft = smallRaft();
    const slipping = (request: Request): AdapterAnswer => {
      const { state, answered, ...rest } = raft(request);
      const lower = (key: string, value: unknown) => (key === field ? Number(value) - 1 : value);
      return { ...rest, ...JSON.parse(JSON.stringify({ state, answered }), lower) };
    };
    const search = fuzzRaft(slipping as never, { seed, servers: [5], onFailure() {} });
    await expect.soft(search, `seed ${seed}`).rejects.toThrow(question);
    await expect.soft(search).rejects.not.toThrow("--read");
  }
});

test("both entry points agree on generated traces", async () => {
  let failures = 0;
  for (const seed of listSeeds({ daily: 60, long: 300, soak: 1000 })) {
    const [file, ...others] = draw(seed).files;
    const lines = [...(file?.lines ?? [])] as { format?: string }[];
    if (others.length > 0 || lines[0]?.format !== HEADER.format) continue;

    const whole = await checkWhole(lines);
    expect.soft(checkLive(lines), `seed ${seed}`).toBe(whole);
    if (!whole.startsWith("FAILED")) continue;
    failures++;
    expect.soft(checkLive(lines, true), `seed ${seed}`).not.toBe(NO_FAILURE);
  }
  expect(failures).toBeGreaterThan(0);
});

test("a fault behind the lines that are kept names its rule", () => {
  const checker = new HandlerChecker(HEADER);
  const padding = "x".repeat(MAX_RECORDED_BYTES / 64);
  for (let count = 0; count < 70; count++)
    checker.take({ server: "n1", state: { currentTerm: 1 }, padding });
  expect(checker.finish()).toBeNull();

  checker.read({ server: "n1", state: { currentTerm: 1, role: "Leader", log: [] } });
  expect(checker.finish()).toMatchObject({ line: 72, rule: expect.stringMatching(/^[A-Z]\w+$/) });
  expect(checker.explain()).not.toBeNull();
  expect(checker.certified).toBe(false);
});
