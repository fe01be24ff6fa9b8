/** The edits of the mutation test. */
import { inDefect, type Planted } from "../planted.ts";
import { DEFECTS, TESTED_DEFECTS } from "./defects/index.ts";
import { BLINDFOLD } from "./observe.ts";

export const PLANTED: Planted = [...DEFECTS, ...TESTED_DEFECTS, { planted: BLINDFOLD }].map(
  ({ planted }) => inDefect(planted),
);
