// Writes the run that wire.costly.test.ts describes. Promises stand for the threads, and n3 is in a worker.
import { once } from "node:events";
import { appendFileSync, readFileSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { isMainThread, Worker, workerData } from "node:worker_threads";
import { cameFrom, sentTo, WireTrace } from "./raft-trace.mjs";

const OPTIONS = { servers: ["n1", "n2", "n3"], execution: "run 1" };
const VOTE = { type: "RequestVoteRequest", term: 1, lastLogIndex: 0, lastLogTerm: 0 };
const put = (key) => ({ key, tags: new Set(["a"]) });

async function write(path, applied) {
  const worker = once(new Worker(new URL(import.meta.url), { workerData: `${path}.n3` }), "exit");
  const trace = new WireTrace(path, OPTIONS);
  async function call(id, request, reply) {
    trace.sent("n1", sentTo("n2", request, id));
    await setImmediate();
    trace.received("n2", cameFrom("n1", request, id));
    trace.sent("n2", sentTo("n1", reply, id));
    trace.received("n1", cameFrom("n2", reply, id));
  }
  async function append(first, count, leaderCommit) {
    const entries = [{ term: 1, command: put("x") }];
    const request = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit };
    const reply = { type: "AppendEntriesResponse", term: 1, success: true };
    for (let id = first; id < first + count; id++)
      await call(id, { type: "AppendEntriesRequest", ...request }, reply);
  }
  await call(1, VOTE, { type: "RequestVoteResponse", term: 1, voteGranted: true });
  await Promise.all([worker, ...[100, 200, 300, 400].map((first) => append(first, 50, 0))]);
  await append(2, 1, 1);
  trace.close();
  appendFileSync(path, readFileSync(`${path}.n3`, "utf8").replace(/^.*\n/, ""));
  const again = new WireTrace(path, OPTIONS);
  again.applied("n2", 1, put(applied));
  again.digest("n2", 1, "5f");
  again.close();
}

if (isMainThread) {
  await write("right.ndjson", "x");
  await write("wrong.ndjson", "y");
  new WireTrace("unended.ndjson", OPTIONS).beginForced();
  const forced = new WireTrace("forced.ndjson", OPTIONS);
  forced.sent("n1", sentTo("n2", VOTE, 1));
  forced.beginForced();
  forced.applied("n1", 9, "restored");
  forced.endForced(["n1", "n2"]);
  forced.sent("n1", sentTo("n2", { type: "AppendEntriesRequest", term: 1 }, 2));
} else {
  const trace = new WireTrace(workerData, OPTIONS);
  const life = trace.life("n3");
  void setImmediate().then(() => trace.restarted("n3"));
  for (let id = 1000; trace.sent(life, sentTo("n1", VOTE, id)); id++) await setImmediate();
  trace.close();
}
