import { test } from "vitest";
import { expectToWork, USES } from "./stored-uses.ts";

test.each(USES)("$file works", ({ file }) => expectToWork(file, "."));
