// Chaos tests without a Raft. The argument names one. cases.py has the same.
import { mkdtempSync } from "node:fs";
import { ChaosRun, chaosTest } from "../../../loggers/raft-chaos.mjs";

/** @type {Record<string, (run: ChaosRun) => unknown>} */
const PLAYS = {
  idle: (run) => [...run.steps()],
  error(run) {
    if (run.seed === 2) Promise.reject(new Error("division by zero"));
    return [...run.steps()];
  },
  early() {},
  unplugged: commit,
  stuck: (run) => (run.seed === 1 ? commit(run) : [...run.steps()]),
};

function commit(/** @type {ChaosRun} */ run) {
  let number = 0;
  for (const _ of run.steps()) run.trace.applied("n1", ++number, "c");
}

const seen = new Set();
const note = (/** @type {string} */ name, isSeen = true) => isSeen && seen.add(name);

async function countFaults(/** @type {number} */ seed, /** @type {boolean} */ ordered) {
  const settings = { names: [1, 2, 3, 4, 5], ordered, offers: [], header: {}, runs: 1, check: [] };
  const run = new ChaosRun(mkdtempSync("run-"), seed, settings);
  let [last, now, crashed] = [0, 0, false];
  for (const { kind, server } of run.steps()) {
    if (kind === "start" && server === "1") crashed = false;
    if (kind !== "wait") continue;
    const number = ++now;
    for (const each of run.arrivals(2, 3, number)) {
      note("late", each < number);
      note("outOfOrder", each <= last);
      last = each;
    }
    let waits = 0;
    const wait = () => waits++;
    const reply = await run.call(2, 3, () => number, wait);
    note("wrongReply", reply !== undefined && reply !== number);
    note(reply === undefined ? "lostCall" : waits > 0 ? "lateReply" : "reply");
    try {
      run.beforeWrite(1);
      note("writeAfterCrash", crashed);
    } catch {
      crashed = true;
      note("crash");
      note("sentAfterCrash", run.trace.sent(1, { to: 2 }) || run.arrivals(1, 2, 0).length > 0);
    }
  }
}

const [, , name = ""] = process.argv;
const play = PLAYS[name];
if (play) await chaosTest({ ordered: false, runs: 5 }, play);
else {
  for (let seed = 1; seed <= 6; seed++) await countFaults(seed, name === "ordered");
  console.log([...seen].sort().join(" "));
}
