/** The edits of loops.long.test.ts. */
import { inFolder, type Planted } from "../../planted.ts";
import type { Edit } from "./translation/tools.ts";

const STEP = '  completeStep(server, "SendTimeoutNow", {});';
export const beforeStep = (lines: string): Edit => ["leadership.ts", STEP, `${lines}\n${STEP}`];

export const PLANTED: Planted = [inFolder("src/core", beforeStep("let n = 0;"))];
