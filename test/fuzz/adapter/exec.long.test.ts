import { expect, test } from "vitest";
import { adapter, fuzz } from "./exec.setup.ts";

// It waits for the whole time of a start.
test("an adapter that never answers gets the advice to flush", async () => {
  expect(await fuzz(adapter("buffers"), "--timeout", "1")).toMatchObject({
    exitCode: 2,
    text: expect.stringContaining("flush standard output"),
  });
});
