/**
 * For `node --import`, on Linux. It makes `performance.now` count the CPU time of the process and its
 * descendants, so that `--for` gives a busy machine as much work as an idle one.
 */
import { readFileSync } from "node:fs";

const MILLISECONDS_A_TICK = 10;
const MILLISECONDS_BETWEEN_LOOKS = 50;

/** @param {string} pid @returns {number} */
function countTicks(pid) {
  const [, fields = ""] = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ");
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? [];
  // Fields 14 to 17 of proc(5): user and system time, its own and that of its ended children.
  const ticks = [...fields.split(" ").slice(11, 15).map(Number), ...children.map(countTicks)];
  return ticks.reduce((sum, each) => sum + each);
}

let lookedAt = 0;
let milliseconds = 0;
performance.now = () => {
  if (Date.now() - lookedAt < MILLISECONDS_BETWEEN_LOOKS) return milliseconds;
  lookedAt = Date.now();
  try {
    milliseconds = MILLISECONDS_A_TICK * countTicks(`${process.pid}`);
  } catch {
    // A child has just ended. The next look counts it.
  }
  return milliseconds;
};
