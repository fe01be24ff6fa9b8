/** Whichever part of the translation drops a path, an obligation that cannot be proved is left. */
import { beforeEach, expect, test } from "vitest";
import { finish } from "../../../src/prove/code-proof/execution.ts";
import { FALSE, TRUE, variable } from "../../../src/prove/code-proof/logic.ts";
import {
  attempt,
  begin,
  end,
  exit,
  run,
  unsupported,
} from "../../../src/prove/code-proof/machine.ts";
import { allTurns } from "../../../src/prove/code-proof/turns.ts";

beforeEach(() => begin());

const falseOnes = () =>
  run.obligations.filter(({ goal }) => goal === FALSE).map(({ name }) => name);

test("an execution accounts for paths that have left and never come back", () => {
  exit();
  finish(run.paths);
  expect(falseOnes()).toEqual(["code in which it loses paths"]);
});

test("so does a turn of a loop, after which all paths go on", () => {
  allTurns(variable("Int"), TRUE, exit);
  expect(falseOnes()).toEqual(["code in which it loses paths"]);
});

test("unsupported code counts while its paths wait to be put back", () => {
  attempt(() => exit() && unsupported("this code"));
  expect(falseOnes()).toEqual(["this code"]);
});

test("paths that have ended need nothing more", () => {
  attempt(() => end() && unsupported("this code"));
  expect(finish(run.paths).obligations).toEqual([]);
});
