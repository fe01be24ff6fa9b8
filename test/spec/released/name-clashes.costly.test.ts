/** A model of 0.10.0 with a name that MCFirst has got since keeps its verdict. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runHere } from "../../tla/model-check/run-here.ts";
import { saveModel } from "./name-clashes.setup.ts";

const Mine = "EXTENDS MCFirst\nSmall == {Budget(2, 0, 0, 1)}\nKeepsResponses(servers) == TRUE";
const config = readFileSync(new URL("first/MCFirst.cfg", import.meta.url), "utf8");

test.each([
  ["", 0],
  ["IsMajority <- KeepsResponses", 1],
])("with %j, the exit code is %i", async (override, expected) => {
  const folder = saveModel({ Mine }, `${config}CONSTANTS Budgets <- Small ${override}\n`);
  const { code, stdout } = await runHere(folder, [
    "Mine.cfg",
    "--engine",
    "compiled",
    "--workers",
    "1",
    "--json",
  ]);
  const [{ result, warnings }] = JSON.parse(stdout).models;
  expect([code, result]).toEqual([expected, expected === 0 ? "pass" : "fail"]);
  expect(warnings.join()).toMatch(
    /MCFirst.* of release 0\.10\.0, because it defines KeepsResponses/,
  );
});
