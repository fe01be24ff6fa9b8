// Chaos tests without a Raft. The argument names one. cases.py has the same.
import { chaosTest } from "../../../loggers/raft-chaos.mjs";

/** @typedef {import("../../../loggers/raft-chaos.mjs").ChaosRun} ChaosRun */

/** @type {Record<string, (run: ChaosRun) => unknown>} */
const PLAYS = {
  idle: (run) => [...run.steps()],
  early() {},
  echo(run) {
    run.note("n1", run.voters.join());
    run.trace.stored("n2", { term: 5 });
    run.unknown("c1");
    run.report(new Error("the planted bug"), "n2");
  },
  async silent(run) {
    const calls = [];
    const /** @type {unknown[]} */ handlers = [];
    const deliver = () => new Promise((reply) => handlers.push(reply));
    for (const { kind } of run.steps())
      if (kind === "wait" && calls.length < 30) calls.push(run.call("n1", "n2", deliver, () => {}));
    if (!(await Promise.all(calls)).some(Boolean) && handlers.length > 0)
      console.log("each call has failed");
  },
  wraps(run) {
    for (const _ of run.steps())
      try {
        run.beforeWrite("n1");
      } catch (cause) {
        run.report(new Error("no room", { cause }));
      }
  },
  slip(run) {
    for (const { kind, command } of run.steps()) if (kind === "propose") run.answered(command, []);
  },
};

const seen = new Set();
const note = (/** @type {string} */ name, isSeen = true) => isSeen && seen.add(name);

async function countFaults(/** @type {ChaosRun} */ run) {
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
      await run.beforeWrite(1, { wait: () => note("slowWrite") });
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
if (play) await chaosTest({ ordered: false, together: 3 }, play);
else {
  const options = { ordered: name === "ordered", names: [1, 2, 3, 4, 5], together: 9 };
  await chaosTest(options, countFaults).catch(() => console.log([...seen].sort().join(" ")));
}
