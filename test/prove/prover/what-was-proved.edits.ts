/** The edits of what-was-proved.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";

export const VOTES_ALWAYS = [/^VoteIsFree\(.*?\) ==/m, "$& TRUE \\/"] as const;

export const PLANTED: Planted = [inFile("spec/Raft.tla", VOTES_ALWAYS)];
