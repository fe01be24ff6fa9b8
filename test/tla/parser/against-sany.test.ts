import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { isLong } from "../../nightly.ts";
import { compare, sanyOf } from "./against-sany.ts";

const FOLDERS = ["docs/book/specs", "test/tla/engine/specs"];

const all = FOLDERS.flatMap((folder) =>
  readdirSync(join(packageFolder(), folder))
    .filter((name) => name.endsWith(".tla"))
    .map((name) => `${folder}/${name}`),
);

test.each(isLong ? all : ["docs/book/specs/Commits.tla"])("%s has SANY's tree", async (file) => {
  const sany = sanyOf(await locateModelChecker(process.env));
  const comparison = await compare(sany, join(packageFolder(), file), specFolders());
  expect(comparison).toEqual({ outcome: "same tree", detail: "" });
});
