import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { checkPaths } from "../../trace-check/index.ts";
import { TLC_MILLISECONDS, tlcForTests } from "./tlc.ts";

const tlc = tlcForTests();

test(
  "the worked executions of spec/TRACE.md are executions of Raft, in one file and in one a server",
  async () => {
    const folder = fileURLToPath(new URL("../../spec/examples/", import.meta.url));
    const result = await checkPaths([folder], { engine: tlc(), words: new Map() });
    expect(result).toMatchObject({ engine: "tlc", invalid: 0, malformed: [] });
    expect(result.valid).toBeGreaterThanOrEqual(8);
  },
  TLC_MILLISECONDS,
);
