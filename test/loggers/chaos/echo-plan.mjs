// Stands in for the plan. It has one run without steps, and its report has the client's lines.
import { createInterface } from "node:readline";

const runs = ["2147483647\t3"];
let report = "";
for await (const line of createInterface(process.stdin)) {
  report += `${line.replaceAll("\t", " ")}\n`;
  if (line === "runs") console.log(runs.pop() ?? "");
  if (line.startsWith("begin\t")) console.log("2\t7\tThe plan has advice.");
}
console.error(report);
process.exitCode = 1;
