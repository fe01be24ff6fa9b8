/** The edits of planted.long.test.ts. */
import { inDefect, type Planted } from "../../planted.ts";
import { BROKEN_HOSTS } from "./broken-hosts.ts";
import { DEFECTS } from "./defects.ts";

export const PLANTED: Planted = [
  ...Object.values(DEFECTS).map(inDefect),
  ...Object.values(BROKEN_HOSTS).map(([, ...planted]) => inDefect(planted)),
];
