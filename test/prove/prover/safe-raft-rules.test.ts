/** The proof of SafeRaft needs every rule. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { specFile } from "../../../src/tla/setup/spec-folders.ts";
import { LOST } from "./safe-raft-rules.setup.ts";

test("each rule of SafeRaft can be forgotten, and names an obligation", () => {
  const sections = readFileSync(specFile("SafeRaft.tla"), "utf8").split(/^-{70,}$/m);
  const rules = sections.find((text) => text.includes("(* The rules."))?.match(/^\w+(?=\()/gm);
  const composed = [
    "MaySendSnapshot",
    "GoesBack",
    "MayFollow",
    "IsQuorum",
    "Elects",
    "Commits",
    "MayElect",
    "MayCommit",
  ];
  expect(rules?.filter((rule) => !composed.includes(rule))).toEqual(Object.keys(LOST));
  const forgotten = readFileSync(specFile("ForgottenSafeRules.tla"), "utf8");
  expect(forgotten.match(/(?<=^Forgotten)\w+/gm)).toEqual(Object.keys(LOST));
});
