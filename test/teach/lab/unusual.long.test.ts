/** Correct solutions that differ from ours. Each new rule of the lab must let them pass. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { STAGES } from "../../../src/teach/lab/stages.ts";
import { chooseCount, thin } from "../../sample.ts";
import { type Files, firstFailure, replaced } from "./first-failure.ts";
import { IS_HERE, LONG } from "./folders.ts";
import { type Edit, VARIANTS } from "./unusual.edits.ts";

function edited(file: string, edits: readonly Edit[]): Files {
  const text = readFileSync(join(import.meta.dirname, "unusual", file), "utf8");
  return { [file]: edits.reduce((result, edit) => replaced(result, ...edit), text) };
}

describe.runIf(IS_HERE.python)("a correct solution passes", LONG, () => {
  test.each(thin(Object.entries(VARIANTS), 7))(
    "if it %s",
    async (_, [stage, raft, service = []]) => {
      const files = { ...edited("raft.py", raft), ...edited("service.py", service) };
      const stages = STAGES.filter(({ name }) => name === stage).map((each) => ({
        ...each,
        runs: chooseCount({ long: 4, soak: each.runs }),
      }));
      expect(await firstFailure(files, { hasRandomRuns: false })).toBeNull();
      expect(await firstFailure(files, { stages, hasScenarios: false })).toBeNull();
    },
  );
});
