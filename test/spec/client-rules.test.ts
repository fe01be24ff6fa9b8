/** Without any one rule of SafeClients, TLC finds a client that gets a wrong answer. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { specFile } from "../../src/tla/setup/spec-folders.ts";
import { CLIENT_RULES } from "./client-rules.ts";

test("each rule of SafeClients can be forgotten", () => {
  const sections = readFileSync(specFile("SafeClients.tla"), "utf8").split(/^-{70,}$/m);
  const rules = sections.find((text) => text.includes("(* The rules."))?.match(/^\w+(?=\()/gm);
  const composed = ["Evidence", "Confirmers"];
  expect(rules?.filter((rule) => !composed.includes(rule))).toEqual(Object.keys(CLIENT_RULES));
  const forgotten = readFileSync(specFile("ForgottenClientRules.tla"), "utf8");
  expect(forgotten.match(/(?<=^Forgotten)\w+/gm)).toEqual(Object.keys(CLIENT_RULES));
});
