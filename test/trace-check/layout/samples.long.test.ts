import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { filesOf } from "../handlers/lines.ts";
import { allLines, SAMPLES } from "./samples.setup.ts";

test("TLC takes the same steps in separate files", { timeout: 600_000 }, async () => {
  const paths = SAMPLES.filter(([name]) => !name.endsWith(".ndjson"));
  const traces = paths.flatMap(([name]) => filesOf(allLines(name), name));
  expect(await checkTraces(traces, { engine: "tlc" })).toMatchObject({
    valid: 1,
    invalid: paths.length - 1,
    malformed: [],
  });
});
