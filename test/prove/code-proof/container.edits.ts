/** The edits of container.long.test.ts. */
import { inFile, type Planted } from "../../planted.ts";
import { BUGS } from "./container.setup.ts";

export const PLANTED: Planted = BUGS.map(([, find, by]) =>
  inFile("src/server/host/packed-entries.ts", [find, by]),
);
