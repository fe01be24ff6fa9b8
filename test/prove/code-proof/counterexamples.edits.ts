/** The edits of counterexamples.long.test.ts. */
import { inFolder, type Planted } from "../../planted.ts";
import type { Edit } from "./translation/tools.ts";

const HAND_OVER = "  sendTimeoutNow(server, successor);";

export const beforeHandOver = (text: string): Edit => [
  "step-leadership.ts",
  HAND_OVER,
  text + HAND_OVER,
];

export const PLANTED: Planted = [inFolder("src/core", beforeHandOver("server.round++;"))];
