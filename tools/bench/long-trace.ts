/** Writes a run of three servers, of any length. */

const COMMANDS_PER_TERM = 1000;
const SERVERS = ["n1", "n2", "n3"];

export interface LongTrace {
  readonly format: "handlers" | "wire";
  readonly lines: number;
  /** So many Rafts share the lines. */
  readonly groups?: number;
  /** Whether a follower sends a leader's request in one more line. */
  readonly fails?: boolean;
}

interface Call {
  readonly server: string;
  readonly received?: object;
  readonly sent: readonly object[];
  readonly state: object;
}

/** The header, and then the lines. */
export function* generateTrace({
  format,
  lines,
  groups = 1,
  fails = false,
}: LongTrace): Generator<object> {
  yield { format: `lockstep-raft-${format}`, version: 1, servers: SERVERS };
  let left = lines;
  for (const call of generateCalls()) {
    const { server, received, sent } = call;
    const messages = [
      ...(received ? [{ server, received }] : []),
      ...sent.map((sent) => ({ server, sent })),
    ];
    for (const line of format === "wire" ? messages : [call])
      for (let group = 0; group < groups && left-- > 0; group++)
        yield groups > 1 ? { group, ...line } : line;
    if (left <= 0) break;
  }

  const heartbeat = {
    type: "AppendEntriesRequest",
    to: "n3",
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
  };
  if (fails) yield { server: "n1", sent: [heartbeat] };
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
