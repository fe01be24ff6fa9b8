/** The edits of open.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";
import { SOLUTIONS } from "./first-failure.ts";

export const SKIPS_COMMANDS = ["self.apply(", 'print("skipped", '] as const;

export const PLANTED: Planted = [inFile(`${SOLUTIONS}/raft.py`, SKIPS_COMMANDS)];
