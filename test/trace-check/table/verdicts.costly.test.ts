import { isShort, testRows } from "./verdicts.setup.ts";

testRows((row) => !isShort(row));
