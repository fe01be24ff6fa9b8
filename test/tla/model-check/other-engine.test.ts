import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { runHere } from "./run-here.ts";

const EITHER = "TLC cannot evaluate that either.";

test.for<[string, string, string]>([
  ['EXTENDS Json\nP == JsonDeserialize("a") = 1', "", "does not support the module Json. Set TLA2"],
  ["P == TRUE", "POSTCONDITION P", "does not support POSTCONDITION. Set TLA2TOOLS_JAR"],
  ["P == (CHOOSE y : y = 1) = 1", "", EITHER],
  ["P == \\A y : y = y", "", EITHER],
  ["P == \\EE y : [](y = 1)", "", EITHER],
  ["P == TRUE -+-> TRUE", "", EITHER],
  ["CONSTANT F(_)\nP == F(1)", "", "TLC rejects that too."],
  ["F(a) == a\nG == 1\nP == F(1) = 1", "CONSTANT F <- G", "TLC rejects that too."],
  ["EXTENDS TLC\nP == RandomElement({1}) = 1", "", "so try: npx lockstep model"],
])("the advice on %j with %j", ([text, settings, advice]) =>
  withScratchFolder("lockstep-advice-", async (folder) => {
    vi.stubEnv("TLA2TOOLS_JAR", undefined);
    const write = (file: string, content: string) => writeFileSync(join(folder, file), content);
    write("Json.tla", "---- MODULE Json ----\nJsonDeserialize(file) == CHOOSE v : TRUE\n====");
    write("M.tla", `---- MODULE M ----\n${text}\nVARIABLE x\nSpec == x = 0 /\\ [][x' = x]_x\n====`);
    write("M.cfg", `SPECIFICATION Spec PROPERTY P ${settings}`);

    await expect(runHere(folder, ["M.cfg", "--engine", "compiled"])).rejects.toThrow(advice);
  }),
);
