/** The edits of agreement.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";
import { SOLUTIONS } from "./first-failure.ts";

export const DECLARES_FIELD = [
  "self.voted_for = None",
  "self.voted_for, self.elections = None, 0",
] as const;

export const COUNTS_ELECTIONS = [
  "current_term += 1",
  "current_term += 1; self.elections += 1",
] as const;

export const PLANTED: Planted = [
  inFile("lab/python/node.py", DECLARES_FIELD),
  inFile(`${SOLUTIONS}/raft.py`, COUNTS_ELECTIONS),
];
