/** The edits of change-the-spec.long.test.ts. */
import type { Planted } from "../planted.ts";
import { listEdits } from "./change-the-spec.setup.ts";

export const SECTIONS = ["From an idea to a proof"];

export const MISTAKE = [
  "src/core/replication.ts",
  "termAt(prevLogIndex) : 0",
  "termAt(prevLogIndex) : 1",
] as const;

export const PLANTED: Planted = [[...listEdits(SECTIONS), MISTAKE]];
