import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { packageFolder } from "../../../src/support/environment.ts";
import { locateModelChecker } from "../../../src/tla/model-check/check-model.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";
import { isLong, sampled } from "../../sample.ts";
import { compare, sanyOf, warmSanyOf } from "./against-sany.ts";

const FOLDERS = ["docs/book/specs", "test/tla/engine/specs"];

const all = FOLDERS.flatMap((folder) =>
  readdirSync(join(packageFolder(), folder))
    .filter((name) => name.endsWith(".tla"))
    .map((name) => `${folder}/${name}`),
);

const checker = await locateModelChecker(process.env);
const sany = isLong ? warmSanyOf(checker) : sanyOf(checker);

sampled(all, (file) => file === "docs/book/specs/Commits.tla")(
  "%s has SANY's tree",
  async (file) => {
    const comparison = await compare(sany, join(packageFolder(), file), specFolders());
    expect(comparison).toEqual({ outcome: "same tree", detail: "" });
  },
);
