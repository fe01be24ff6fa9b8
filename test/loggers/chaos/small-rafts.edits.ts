/** The edits of small-rafts.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";
import { BUGS } from "./bugs.ts";
import { PRE_VOTE } from "./pre-vote.ts";

const JAVASCRIPT = "docs/examples/chaos/small-raft.mjs";

export const PLANTED: Planted = [
  ...Object.values(BUGS).flatMap(({ python, javascript }) => [
    inFile("docs/examples/chaos/small_raft.py", python),
    inFile(JAVASCRIPT, javascript),
  ]),
  ...PRE_VOTE.map((edit) => inFile(JAVASCRIPT, edit)),
];
