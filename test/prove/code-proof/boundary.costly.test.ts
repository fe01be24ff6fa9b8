/** No wrong change at the boundary of the proof is proved, also where only one function is asked for. */
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { proveCode } from "../../../src/prove/code-proof/prove-code.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { WRONG_CHANGES, type WrongChange } from "../../mutants/proof/boundary.ts";
import { WRONG_DEFAULTS } from "../../mutants/proof/defaults.ts";
import { WRONG_FOR_HOSTS } from "../../mutants/proof/for-hosts.ts";
import { WRONG_INSIDE } from "../../mutants/proof/inside.ts";
import { WRONG_SHORTCUTS } from "../../mutants/proof/shortcuts.ts";
import { WRONG_UNSEEN } from "../../mutants/proof/unseen.ts";
import { thinned } from "../../sample.ts";
import { treeOf, Z3 } from "../prover/tools.ts";
import { type Edit, edited } from "./translation/tools.ts";

const CHANGES = [
  ...WRONG_CHANGES,
  ...WRONG_DEFAULTS,
  ...WRONG_SHORTCUTS,
  ...WRONG_INSIDE,
  ...WRONG_UNSEEN,
  ...WRONG_FOR_HOSTS,
];

const coreWith = ({ planted }: WrongChange) =>
  edited(...planted.map(({ file, find, by }): Edit => [basename(file), find, by]));

test("each wrong change still fits the core", () => {
  expect(CHANGES.map(coreWith)).toHaveLength(CHANGES.length);
});

// `.ci/run` has a few that are rejected before z3 starts, and one that z3 rejects at once.
// subset.test.ts has each rule of the subset.
thinned(
  CHANGES,
  ({ name }) => /^(FieldOfEntry|Declared|Foreign|LeftForgetsEarlier)/.test(name),
  16,
)("$name is not proved", { timeout: 1_200_000 }, async (change) => {
  const tree = await treeOf(join(packageFolder(), "spec", "proofs", "CodeLemmas.tla"));
  const options = { ...Z3, only: change.only, attempts: 1, stopsEarly: true };
  const why = await proveCode(coreWith(change), tree, options).then(
    ({ functions }) => functions.flatMap(({ lost }) => lost.map(({ name }) => name)).join("\n"),
    (error) => (error instanceof RefusedError ? error.message : Promise.reject(error)),
  );
  expect(why).toMatch(change.why);
});
