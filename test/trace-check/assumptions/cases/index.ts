/** All cases. ../../kernel/assumption-parts.costly.test.ts shows that none is missing. */

import { ENTRIES } from "./entries.ts";
import { PLANNED } from "./planned.ts";
import { REJECTIONS } from "./rejections.ts";
import { REPLIES } from "./replies.ts";
import { TERMS } from "./terms.ts";
import type { Twins } from "./twins.ts";

export const TWINS: readonly Twins[] = [
  ...REPLIES,
  ...TERMS,
  ...REJECTIONS,
  ...ENTRIES,
  ...PLANNED,
];
