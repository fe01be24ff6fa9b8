// Times a line of raft-trace.mjs beside a plain line of JSON. See ../loggers.ts.
import { openSync, writeSync } from "node:fs";
import { WireTrace } from "../../../loggers/raft-trace.mjs";

const [WARM_UP, TURNS] = [5, 10];

class Put {
  op = "put";
  constructor(/** @type {number} */ at) {
    this.key = `k${at}`;
    this.value = at;
  }
}

class Entry {
  term = 3;
  constructor(/** @type {number} */ at) {
    this.command = new Put(at);
  }
}

class AppendEntriesRequest {
  type = "AppendEntriesRequest";
  from = "n1";
  to = "n2";
  term = 3;
  prevLogIndex = 4;
  prevLogTerm = 3;
  leaderCommit = 4;
  constructor(/** @type {number} */ count) {
    this.entries = Array.from({ length: count }, (_, at) => new Entry(at));
  }
}

function microsecondsOf(/** @type {() => void} */ write, /** @type {number} */ calls) {
  const before = process.cpuUsage();
  for (let call = 0; call < calls; call++) write();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

function compare(
  /** @type {string} */ form,
  /** @type {number} */ count,
  /** @type {object} */ message,
) {
  const calls = Math.floor(10_000 / (count + 8));
  const writePlain = () =>
    writeSync(plain, `${JSON.stringify({ server: "n1", seq: 1, sent: message })}\n`);
  let [logged, written] = [0, 0];
  for (let turn = -WARM_UP; turn < TURNS; turn++) {
    if (turn === 0) [logged, written] = [0, 0];
    logged += microsecondsOf(() => trace.sent("n1", message), calls);
    written += microsecondsOf(writePlain, calls);
  }
  console.log(
    form,
    count,
    ...[logged, written].map((sum) => Math.round((sum / TURNS / calls) * 1e3)),
  );
}

const trace = new WireTrace("trace.ndjson", { servers: ["n1", "n2", "n3"] });
const plain = openSync("plain.ndjson", "a");
for (const count of [0, 1, 64]) {
  const request = new AppendEntriesRequest(count);
  compare("map", count, JSON.parse(JSON.stringify(request)));
  compare("class", count, request);
}
