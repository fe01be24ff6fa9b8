/** An error of the Raft is never lost: each place that the manual names, under each runner. */
import { test } from "vitest";
import { has } from "../wire/folder.ts";
import { CPP } from "./errors/cpp.ts";
import { GO } from "./errors/go.ts";
import { JAVA } from "./errors/java.ts";
import { JAVASCRIPT } from "./errors/javascript.ts";
import { PYTHON } from "./errors/python.ts";
import { expectRed } from "./errors/row.ts";
import { RUST } from "./errors/rust.ts";

const ROWS = [...PYTHON, ...JAVASCRIPT, ...JAVA, ...GO, ...RUST, ...CPP];

for (const row of ROWS)
  test.skipIf(row.needs !== undefined && !has(...row.needs))(`${row.name} is red`, () =>
    expectRed(row),
  );
