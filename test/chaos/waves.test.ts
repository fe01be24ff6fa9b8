import { expect, test } from "vitest";
import { Waves } from "../../src/cli/chaos/waves.ts";
import { parseCheckArguments } from "../../src/cli/check/arguments.ts";
import { createFileEngine } from "../../trace-check/index.ts";

const UNCERTIFIED = "docs/examples/wire-behind-its-end.ndjson";
const FAILED = "docs/examples/wire-votes-twice.ndjson";
const PASSED = "docs/examples/three-servers.ndjson";

test.for([
  [[UNCERTIFIED, FAILED, PASSED], FAILED],
  [[PASSED, UNCERTIFIED], UNCERTIFIED],
  [[PASSED], undefined],
] as const)("of %j, the run to repeat is that of %s", async ([files, red]) => {
  const waves = new Waves(parseCheckArguments(["docs/examples"]), { engine: createFileEngine(1) });

  expect(await waves.check(files)).toEqual({ red, green: [PASSED] });
});
