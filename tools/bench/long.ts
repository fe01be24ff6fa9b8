/** The time and the memory of a whole process that certifies one long trace. */
import { appendFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { withCommas } from "../../src/support/counted.ts";
import { type Benchmark, type Figure, figure, sized } from "./benchmark.ts";
import { measureCommand } from "./check-process.ts";
import { secondsOfParsing } from "./measuring.ts";

const LINES = 1_000_000;
const COMMANDS_PER_TERM = 1000;
const CHARACTERS_PER_WRITE = 1_000_000;
const SERVERS = ["n1", "n2", "n3"];

export const longBenchmark: Benchmark = {
  name: "long",
  summary: "CPU time and memory to certify a million lines, by handler and by wire",
  isOnRequest: true,
  async measure(bench) {
    const lines = sized(bench, LINES);
    const figures: Figure[] = [];
    for (const format of ["handlers", "wire"] as const) {
      const what = `${withCommas(lines)} lines by ${format}`;
      const file = join(bench.folder, `${format}.ndjson`);
      bench.progress(what);
      writeTrace(file, format, lines);
      const { seconds, megabytes } = await measureCommand(["check", file, "--require-certificate"]);
      figures.push(
        figure(`${what}: whole process`, seconds, "CPU s"),
        figure(
          `${what}: speed relative to JSON.parse alone`,
          secondsOfParsing([file]) / seconds,
          "times",
        ),
        figure(`${what}: peak memory`, megabytes, "MB", { most: 1000 }),
      );
      rmSync(file);
    }
    return figures;
  },
};

interface Call {
  readonly server: string;
  readonly received?: object;
  readonly sent: readonly object[];
  readonly state: object;
}

function writeTrace(file: string, format: "handlers" | "wire", count: number): void {
  let text = `${JSON.stringify({ format: `lockstep-raft-${format}`, version: 1, servers: SERVERS })}\n`;
  let left = count;
  for (const call of generateCalls()) {
    const { server, received, sent } = call;
    const messages = [
      ...(received ? [{ server, received }] : []),
      ...sent.map((sent) => ({ server, sent })),
    ];
    for (const line of format === "wire" ? messages : [call])
      if (left-- > 0) text += `${JSON.stringify(line)}\n`;
    if (left > 0 && text.length < CHARACTERS_PER_WRITE) continue;
    appendFileSync(file, text);
    if (left <= 0) return;
    text = "";
  }
}

/** An endless run without faults. Each request has a new entry, so the log grows fast. */
function* generateCalls(): Generator<Call> {
  let id = 0;
  let last = { index: 0, term: 0 };
  for (let term = 1; ; term++) {
    const leader = SERVERS[term % SERVERS.length] as string;
    const ballot = { currentTerm: term, votedFor: leader };
    /** The leader sends a request to each follower, and gets the reply. */
    function* exchange(
      type: string,
      fields: object,
      answer: object,
      [before, follower, after]: readonly object[],
    ): Generator<Call> {
      const requests = SERVERS.filter((to) => to !== leader).map((to) => ({
        type: `${type}Request`,
        id: ++id,
        from: leader,
        to,
        term,
        ...fields,
      }));
      yield { server: leader, sent: requests, state: { ...ballot, ...before } };
      for (const received of requests) {
        const reply = {
          type: `${type}Response`,
          id: received.id,
          from: received.to,
          to: leader,
          term,
          ...answer,
        };
        yield {
          server: received.to,
          received,
          sent: [reply],
          state: { ...ballot, role: "Follower", ...follower },
        };
        yield {
          server: leader,
          received: reply,
          sent: [],
          state: { ...ballot, role: "Leader", ...after },
        };
      }
    }
    const claim = { lastLogIndex: last.index, lastLogTerm: last.term };
    yield* exchange("RequestVote", claim, { voteGranted: true }, [{ role: "Candidate" }]);
    for (let written = 0; written < COMMANDS_PER_TERM; written++) {
      const index = last.index + 1;
      const entries = [{ term, command: `put k${index % 100} ${index}` }];
      // A new leader has not heard of the last commit of the leader before it.
      const leaderCommit = Math.max(0, last.index - Number(written === 0));
      const request = { prevLogIndex: last.index, prevLogTerm: last.term, entries, leaderCommit };
      const stored = { log: [index, entries], ...(written > 0 && { commitIndex: leaderCommit }) };
      const states = [
        { role: "Leader", ...stored },
        stored,
        { log: [index + 1, []], commitIndex: index },
      ];
      yield* exchange("AppendEntries", request, { success: true, matchIndex: index }, states);
      last = { index, term };
    }
  }
}
