/** The edits of edits.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";

const TAIL = String.raw`SubSeq(log[s], 1, m.prevLogIndex) \o m.entries \o SubSeq(log[s], LastIndexOf(m) + 1, LastIndex(s))`;

export const KEEPS_TAIL = ["SubSeq(log[s], 1, FirstConflict(s, m) - 1)", TAIL] as const;

export const PLANTED: Planted = [inFile("spec/Raft.tla", KEEPS_TAIL)];
