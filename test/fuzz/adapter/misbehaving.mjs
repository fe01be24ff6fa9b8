// An adapter that goes wrong in the way that its argument names, mostly when a leader gets a command.
import { spawn } from "node:child_process";
import { writeSync } from "node:fs";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { alone } from "./alone.mjs";

const [mode, port] = process.argv.slice(2);
const answerOf = alone();
const LARGE = "18446744073709551615";
let timeouts = 0;
let loudCalls = 0;
let starts = 0;
const failedRuns = new Set();

/** @returns {string} */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
function lineFor(/** @type {string} */ line) {
  const request = JSON.parse(line);
  if (request.do === "start" && request.disk === null) starts++;
  const answer = answerOf(request);
  const text = `${JSON.stringify(answer)}\n`;
  if (mode === "buffers") return "";
  if (mode === "windows") return `\uFEFF${text.trim()}\r\n\r\n`;
  if (mode === "large-integer") {
    if (request.disk && !line.includes(`:${LARGE}`)) return '{"error":"rounded"}\n';
    const { currentTerm, votedFor, log } = answer.disk;
    return `${JSON.stringify({ ...answer, disk: { currentTerm, votedFor, log } }).slice(0, -2)},"large":${LARGE}}}\n`;
  }
  if (mode === "random" && request.do === "timeout") {
    return `${JSON.stringify({ ...answer, sent: [{ type: `Ping${timeouts++}`, to: "s1" }] })}\n`;
  }
  if (request.do !== "propose" || answer.state.role !== "Leader") return text;
  if (mode === "loud" && loudCalls++ === 0) {
    // Unlike console.error, this waits until the simulator has read it all.
    const part = Buffer.alloc(2 ** 16, "x");
    for (let left = 2 ** 27; left > 0;) left -= writeSync(2, part);
  }
  if (mode === "loud") return text;
  console.error("my <last> words");
  if (mode === "exits") process.exit(7);
  if (mode === "throws-then-hangs") {
    // It fails in the run and in its confirmation, and then keeps the shrinker waiting.
    failedRuns.add(starts);
    return failedRuns.size > 2 ? "" : '{"error":"index out of range"}\n';
  }
  if (mode === "throws") return '{"error":"index out of range"}\n';
  if (mode === "hangs") return "";
  if (mode === "no-newline") return text.trim();
  if (mode === "prints") return `hello\n${text}`;
  if (mode === "floods") return "x".repeat(17 * 2 ** 20);
  if (mode === "misspells") return text.replace('"disk"', '"disc"');
  if (mode === "bad-state") return text.replace('"Leader"', '"Boss"');
  if (mode === "bad-receiver") return text.replace("{", '{"sent":[{"to":9}],');
  return text;
}

// The test sees by this connection whether the adapter's own child still lives.
if (mode === "grandchild") connect(Number(port), "127.0.0.1");
else if (mode === "has-child")
  spawn(process.execPath, [import.meta.filename, "grandchild", `${port}`]);
else if (mode === "reads-chunks")
  process.stdin.on("data", (chunk) => process.stdout.write(lineFor(String(chunk))));
else if (mode === "overtakes") {
  // Like an asynchronous handler, it answers the requests that came together in another order.
  const lines = /** @type {string[]} */ ([]);
  createInterface({ input: process.stdin }).on("line", (line) => {
    lines.push(line);
    setImmediate(() => process.stdout.write(lineFor(lines.pop() ?? "")));
  });
} else
  createInterface({ input: process.stdin }).on("line", (line) =>
    process.stdout.write(lineFor(line)),
  );
