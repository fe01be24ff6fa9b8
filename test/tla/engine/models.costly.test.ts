import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { explore } from "../../../src/tla/engine/search.ts";
import { specFile, specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { thinned } from "../../sample.ts";
import { compiled, exploredByEngine, summary } from "./explored.ts";

interface Entry {
  readonly name: string;
  readonly module: string;
  readonly config: string;
  /** "pass", or the property that must fail. */
  readonly expected: string;
  readonly kind: string;
  readonly distinctStates?: number;
  readonly generatedStates?: number;
  readonly depth?: number;
}

/** The limits on the states of a model. TLC's figures are in the manifest. */
const MAX_STATES = 200_000;
const MAX_DAILY_STATES = 300;
/** Larger models that are explored daily too. */
const DAILY = ["Smoke", "PlainThree", "Reduced3x2"];
/** A larger model is explored only as the command does it, and not in each way. */
const MAX_STATES_EACH_WAY = 20_000;

const entries: readonly Entry[] = JSON.parse(
  await readFile(specFile("manifest.json"), "utf8"),
).models;
/** A simulation has no counts and no end. */
const chosen = entries.filter(
  ({ kind, distinctStates }) =>
    kind === "liveness" || (distinctStates !== undefined && distinctStates <= MAX_STATES),
);

function modelOf(entry: Entry) {
  return {
    module: specFile(`${entry.module}.tla`),
    configuration: specFile(entry.config),
    libraries: specFolders(),
  };
}

test("each model has a depth to compare, also one that only the soak explores", () => {
  const compared = chosen.filter(
    ({ kind, expected }) => kind !== "liveness" || expected === "pass",
  );
  expect(compared.filter(({ depth }) => depth === undefined)).toEqual([]);
});

thinned(
  chosen,
  ({ name, distinctStates = Infinity }) =>
    distinctStates <= MAX_DAILY_STATES || DAILY.includes(name),
  12,
)(
  "$name: the engine finds what the manifest says TLC finds",
  {
    timeout: 1_800_000,
  },
  async (entry) => {
    const { kind, expected, depth, distinctStates, generatedStates } = entry;
    const explored =
      (distinctStates ?? 0) <= MAX_STATES_EACH_WAY
        ? await exploredByEngine(modelOf(entry))
        : summary(explore(await compiled(modelOf(entry))));
    if (expected === "pass") {
      expect(explored).toEqual({ result: "pass", depth, distinctStates, generatedStates });
      return;
    }
    expect(explored.result.replace(/^(invariant|property) /, "")).toBe(expected);
    // Each engine looks for loops at its own times.
    if (kind !== "liveness") expect(explored.depth).toBe(depth);
  },
);
