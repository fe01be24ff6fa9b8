/** The long cases of against-sany.costly.test.ts. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { withScratchFolder } from "../../../src/support/scratch.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { ModelCompiler } from "../../../src/tla/model-check/compiled/spec-of-model.ts";
import { MistakeError } from "../../../src/tla/parser/mistake.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { chooseCount, SEED_OFFSET } from "../../sample.ts";
import { type Comparison, compare, warmSanyOf } from "./against-sany.ts";
import { type Case, formula, HARD_CASES, units } from "./hard-cases.ts";
import { mutated, picker, randomFormula } from "./random-cases.ts";

const FOLDERS = ["docs/book/specs", "test/tla/engine/specs"];

const all = FOLDERS.flatMap((folder) =>
  readdirSync(join(packageFolder(), folder))
    .filter((name) => name.endsWith(".tla"))
    .map((name) => `${folder}/${name}`),
);

const checker = await locateModelChecker(process.env);
const sany = warmSanyOf(checker);

function inFolder<Result>(modules: Case, work: (folder: string) => Promise<Result>) {
  return withScratchFolder("lockstep-parser-", (folder) => {
    for (const [name, text] of Object.entries(modules))
      writeFileSync(join(folder, `${name}.tla`), text);
    return work(folder);
  });
}

type Compared = Comparison & { readonly modules: Case };

/** The first module is the root. */
function compareCase(modules: Case, libraries: readonly string[] = []): Promise<Compared> {
  const [root] = Object.keys(modules);
  return inFolder(modules, async (folder) => ({
    ...(await compare(sany, join(folder, `${root}.tla`), libraries)),
    modules,
  }));
}

/** A module that only we reject cannot cause a wrong verdict, and SANY reads it if Java is there. */
function expectAgreement(compared: readonly Compared[]): void {
  const having = (...outcomes: readonly Comparison["outcome"][]) =>
    compared.filter(({ outcome }) => outcomes.includes(outcome));
  expect(having("only we accept", "different trees")).toEqual([]);
  expect(having("same tree").length).toBeGreaterThan(compared.length / 10);
  expect(having("only we reject").length).toBeLessThan(compared.length / 10);
}

test.each(Object.keys(HARD_CASES))("hard cases agree with SANY: %s", async (kind) => {
  const compared: Compared[] = [];
  for (const modules of HARD_CASES[kind] ?? []) compared.push(await compareCase(modules));
  expectAgreement(compared);
});

test("random formulas in random layouts agree with SANY", async () => {
  const pick = picker(SEED_OFFSET + 2);
  const compared: Compared[] = [];
  for (let i = 0; i < chooseCount({ long: 150, soak: 1500 }); i++)
    compared.push(await compareCase(formula(randomFormula(pick))));
  expectAgreement(compared);
});

test("modules with one changed token agree with SANY", async () => {
  const pick = picker(SEED_OFFSET + 1);
  const compared: Compared[] = [];
  for (let i = 0; i < chooseCount({ long: 100, soak: 1000 }); i++) {
    const file = join(packageFolder(), pick(all));
    const modules = { [basename(file, ".tla")]: mutated(readFileSync(file, "utf8"), pick) };
    compared.push(await compareCase(modules, [dirname(file), ...specFolders()]));
  }
  expectAgreement(compared);
});

test("SANY decides about a module that our parser rejects", async () => {
  const treeOf = (body: string) =>
    inFolder(units(body), (folder) => new ModelCompiler(async () => checker, [folder]).treeOf("M"));
  expect((await treeOf("VARIABLE x")).rootDeclarations).toHaveLength(3);
  await expect(treeOf("F == z")).rejects.toThrow(MistakeError);
});
