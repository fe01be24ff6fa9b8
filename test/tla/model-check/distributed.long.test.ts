import { describe, expect, test } from "vitest";
import { checkModel } from "../../../src/tla/model-check/check-model.ts";
import { TLC_MILLISECONDS } from "../../spec/checker.ts";
import {
  CONFIGS,
  checker,
  distribute,
  folder,
  losingJava,
  model,
  writeConfig,
} from "./distributed.setup.ts";

describe.skipIf(typeof checker === "string")("two workers", () => {
  // TLC gives all work to the first worker, and a small search may end before the second joins. It
  // is then run again with eight times the states. `.ci/run` runs the next test instead.
  test(
    "find the states that one process finds",
    async () => {
      if (typeof checker === "string") return;
      let joined = 0;
      for (let full = 7; joined < 2 && full < 128; full = 2 * full + 1) {
        writeConfig("shared", CONFIGS.passes, full);
        const alone = await checkModel(model("shared"), checker, { workers: 1, folder });
        const { report, workers } = await distribute("shared");
        const distinctStates = (full + 1) ** 3;
        expect(alone).toMatchObject({ result: "pass", distinctStates });
        expect(report).toMatchObject({ result: "pass", distinctStates, problem: null });
        joined = workers;
      }
      expect(joined).toBe(2);
    },
    TLC_MILLISECONDS,
  );

  test(
    "run again if TLC's server loses the search at its end",
    async () => {
      const once = await distribute("passes", { java: losingJava(1) });
      expect(once.report).toMatchObject({ result: "pass", distinctStates: 512, problem: null });
      const always = await distribute("passes", { java: losingJava(100) });
      expect(always.report.result).toBe("error");
      expect(always.report.problem).toContain("Run it again");
    },
    TLC_MILLISECONDS,
  );

  test(
    "find that an invariant is violated",
    async () => {
      const { report } = await distribute("violated");
      expect(report).toMatchObject({ result: "fail", problem: null });
    },
    TLC_MILLISECONDS,
  );
});
