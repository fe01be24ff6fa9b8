/** Each failure of our core has an explanation, and names functions that exist. */
import { expect, test } from "vitest";
import { readCoreFunctions, toFunctionName } from "../../../src/cli/fuzz/core-functions.ts";
import { findCopy } from "../../../src/fuzz/targets/core/oracles/copies.ts";
import { MEANINGS, WRITERS } from "../../../src/fuzz/targets/core/oracles/meanings.ts";
import { packageFilesIn, readPackageFile } from "../../../src/support/environment.ts";
import { ACTIONS, RULES } from "../../../src/trace/protocol/index.ts";

test("each property that only the simulator checks has a meaning", () => {
  const files = ["src/fuzz/targets/core", "src/fuzz/targets/core/oracles"].flatMap((folder) =>
    packageFilesIn(folder)
      .filter((name) => name.endsWith(".ts"))
      .map((name) => `${folder}/${name}`),
  );
  const named = files.flatMap(
    (file) => readPackageFile(file).match(/(?<=(?:property:|fail\(|Violation\()\s*")\w+/g) ?? [],
  );

  expect(new Set(named.filter((name) => findCopy(name) === null))).toEqual(
    new Set(Object.keys(MEANINGS)),
  );
});

test("the core has each function that a report can name", () => {
  const places = readCoreFunctions();
  const named = [
    ...Object.values(MEANINGS).flatMap(({ functions }) => functions),
    ...Object.values(WRITERS).flat(),
    ...[...ACTIONS, ...RULES].map(toFunctionName),
  ];

  expect(named.filter((name) => !places.has(name))).toEqual([]);
});
