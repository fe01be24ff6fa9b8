import { expect, test } from "vitest";
import { MAX_UNLOGGED_ENTRIES } from "../../trace-check/read/handlers/call.ts";
import { appending, checkWithHeap } from "./small-input.setup.ts";

test("too many entries that no line logs are an error", async () => {
  expect(await checkWithHeap(2048, appending(MAX_UNLOGGED_ENTRIES))).toMatchObject({
    exitCode: 2,
    malformed: [{ field: "state.lastLogIndex", line: 13 }],
  });
});
