// Makes the calls that script.txt lists. scenarios.costly.test.ts describes them.
import { readFileSync } from "node:fs";
import { cameFrom, RaftTrace, sentTo, WireTrace } from "./raft-trace.mjs";

class Put {
  key = "k";
}

function logWrites(file) {
  const stores = ["term", "vote", "entries", "snapshots"];
  const own = new WireTrace(file, { servers: ["a", "b"], stores });
  const configuration = { voterSets: [["a", "b"]] };
  own.stored("a", [{ term: 2 }, { vote: "a" }, { voteTerm: 2 }]);
  own.stored("a", [{ first: 1, terms: [1, 1] }, { deleteFrom: 2 }]);
  own.stored("a", [{ first: 2, terms: [2], configuration }]);
  own.stored("a", [{ snapshot: 2, snapshotTerm: 2, configuration }]);
  own.close();
}

function buildMessage(kind, term, index, command) {
  if (kind === "ask") return { type: "RequestVoteRequest", term, lastLogIndex: 0, lastLogTerm: 0 };
  if (kind === "vote") return { type: "RequestVoteResponse", term, voteGranted: true };
  if (kind === "ack")
    return { type: "AppendEntriesResponse", term, success: true, matchIndex: index };
  const previous = { prevLogIndex: index, prevLogTerm: index > 0 ? term : 0, leaderCommit: 0 };
  return { type: "AppendEntriesRequest", term, ...previous, entries: [{ term, command }] };
}

let trace;
for (const line of readFileSync("script.txt", "utf8").split("\n")) {
  const [call, a, b, c, d, e, f] = line.split("\t");
  if (call === "wire" || call === "handlers") {
    trace?.close();
    // A wire trace also takes a Set.
    const servers = call === "wire" ? new Set(b.split(",")) : b.split(",");
    const options = { servers, execution: c || undefined };
    if (d) options.firstIndex = Number(d);
    trace = new (call === "wire" ? WireTrace : RaftTrace)(a, options);
  } else if (call === "sent") trace.sent(a, sentTo(b, buildMessage(c, Number(d), Number(e), f)));
  else if (call === "received")
    trace.received(a, cameFrom(b, buildMessage(c, Number(d), Number(e), f)));
  else if (call === "applied") trace.applied(a, Number(b), c);
  else if (call === "writes") logWrites(a);
  else if (call === "restarted") trace.restarted(a);
  else if (call === "endSetUp") trace.endSetUp(a ? a.split(",") : undefined);
  else if (call === "beginForced") trace.beginForced();
  else if (call === "endForced") trace.endForced(a.split(","));
  else if (call === "call") {
    const log = e ? [{ term: 1, command: e }] : [];
    trace.call(a, { currentTerm: Number(b), role: c, votedFor: d, log });
  } else if (call === "object") {
    const entry = { term: 1, operation: new Put() };
    for (const fields of [{ entries: [entry] }, { records: [entry] }, { entry }])
      trace.sent("a", sentTo("b", { type: "AppendEntries", term: 1, ...fields }));
    trace.applied("a", 1, entry.operation);
  }
}
trace.close();
