import { describe, expect, test } from "vitest";
import { isLong } from "../sample.ts";
import { checkAfterKills } from "./killed.setup.ts";

describe("servers that are killed between making a batch durable and tracing it", () => {
  test("leave a trace that passes: the log's records restore the missing events", async () => {
    const { exitCode, stdout, stderr } = await checkAfterKills(isLong ? 6 : 3, false);
    expect(exitCode, stdout + stderr).toBe(0);
    for (const action of ["Restart", "CompactLog", "AnswerRead"]) {
      expect(stdout).toMatch(new RegExp(`${action} +[1-9]`));
    }
  });
});
