/** The edits of small-rafts.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";
import { BUGS } from "./bugs.ts";

export const PLANTED: Planted = Object.values(BUGS).flatMap(({ python, javascript }) => [
  inFile("docs/examples/chaos/small_raft.py", python),
  inFile("docs/examples/chaos/small-raft.mjs", javascript),
]);
