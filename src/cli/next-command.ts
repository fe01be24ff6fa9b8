import { keepWhole } from "../support/keep-whole.ts";

/** After an edit of the spec, each command that passes ends with the next one. */
export const NEXT = {
  fuzz: `Next, make the same edit in src/core, and run: ${keepWhole("npx lockstep fuzz")}\n`,
  accept: `Next, prove the edited spec: ${keepWhole("npx lockstep model --accept spec")}\n`,
  start: "Next, prove the core and check everything: npm start\n",
} as const;
