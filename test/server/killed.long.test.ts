import { describe, expect, test } from "vitest";
import { checkAfterKills } from "./killed.setup.ts";

describe("servers that are killed between making a batch durable and tracing it", () => {
  test("are accused where the records' events are not taken: the test can fail", async () => {
    const { exitCode, stdout } = await checkAfterKills(3, true);
    expect(exitCode, stdout).toBe(1);
  });
});
