/** The entries of a built clone. package.costly.test.ts has the same for the package. */
import { test } from "vitest";
import { expectFewModules, expectNoCopies, expectThreadsInBundle } from "./entries.ts";
import { MAIN, ROOT } from "./program.ts";

test("each entry of the library loads few modules", () => expectFewModules(ROOT));

test("the entries share their classes and their state", () => expectNoCopies(ROOT));

test("the threads of check run its bundle", () => expectThreadsInBundle(MAIN));
