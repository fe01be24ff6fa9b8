import { test } from "vitest";
import { expectPassed } from "./command.setup.ts";

test("a few runs of whole servers pass, and their traces are checked", () => expectPassed(1, 2));
