/** The long cases of long-logs.test.ts. */
import { expect, test } from "vitest";
import { runExecution } from "../../../src/fuzz/targets/core/run.ts";
import { burst } from "./long-logs.setup.ts";

test("logs pass the index 65,536", { timeout: 900_000 }, () => {
  let committed = 0;
  const { violation } = runExecution({
    parameters: { ...burst, clients: 40, keys: 40, steps: 500_000 },
    seed: 1,
    trace: ({ changed }) => {
      committed = Math.max(committed, changed?.commitIndex ?? 0);
    },
  });
  expect(violation).toBe(null);
  expect(committed).toBeGreaterThan(2 ** 16);
});
