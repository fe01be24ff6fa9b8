/** The edits of reports.long.test.ts. */

import { globSync, readFileSync } from "node:fs";
import { inFile, type Planted } from "../../planted.ts";

const APPLIED = 'completeStep(server, "Apply", { index });';

export const WRONG_REPORTS = [
  ["no report", "apply", APPLIED, "", /completeStep once/],
  ["two reports", "apply", APPLIED, APPLIED + APPLIED, /completeStep once/],
  ["a wrong action", "apply", 'server, "Apply", {', 'server, "Timeout", {', /step's action/],
  ["no message", "handleTimeoutNow", "detail.received ?? null", "null", /step's message/],
  ["old messages", "timeout", "slice(server.sentBefore)", "slice(0)", /step's sent messages/],
  ["no change", "appendNoOp", "server.logChangedFrom = lastKept + 1;", "", /change of the log/],
  ["no log", "restart", "server.logChangedFrom = snapshotIndex + 1;", "", /change of the log/],
  ["a wrong count", "takeOutput", "server.sentBefore = 0;", "", /HasReportedAll/],
  ["a step's write", "sendPending", "let sent = false;", "$& server.sentBefore++;", /ToReport/],
] as const;

/** An edit is for each file of the core that has its text. */
const findFile = (text: string) =>
  globSync("src/core/*.ts").find((file) => readFileSync(file, "utf8").includes(text));

export const PLANTED: Planted = WRONG_REPORTS.map(([, , old, text]) =>
  inFile(findFile(old) ?? "src/core/step.ts", [old, text]),
);
