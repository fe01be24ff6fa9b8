/** The long cases of tlc-faults.costly.test.ts. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkModel, locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { findCustomModel } from "../../../src/tla/model-check/custom/find-model.ts";
import { writeModel } from "./tlc-faults.setup.ts";

test("another jar must find the manifest's distinct states, but may generate others", async () => {
  const folder = writeModel("[](x < 2)");
  const { java, jar: pinned } = await locateModelChecker(process.env);
  const jar = join(folder, "other.jar");
  writeFileSync(jar, Buffer.concat([readFileSync(pinned), Buffer.of(0)]));
  const { model } = findCustomModel([join(folder, "M.cfg")]);
  const miscounted = { ...model, distinctStates: 7, generatedStates: 7 };
  const { problems } = await checkModel(miscounted, { java, jar }, { workers: 1, folder });
  expect(problems).toEqual(["distinct states: the manifest says 7, TLC 2"]);
});
