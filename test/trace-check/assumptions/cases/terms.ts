/** Replies whose terms a habit of the program explains. In each twin, a term may have been lost. */
import type { Line } from "../../damage/correct-runs.ts";
import { EMPTY, entry, Script } from "../../wire/script.ts";
import { dropIds, reject, type Twins, toCalls } from "./twins.ts";

/** n1 leads term 2, by the vote of n2. */
const elect = () => new Script().elect(1, "2", 2);

const heartbeat = (run: Script, to = 2) => run.append(1, to, 2, EMPTY);

/** n2 is in term 3, and rejects two requests of term 2. */
function rejectsTwice(isSafe: boolean): Script {
  const run = elect().elect(3, "2", 3);
  reject(run, heartbeat(run));
  return reject(run, heartbeat(run), { term: isSafe ? 2 : 3 });
}

/** n2 rejects a candidate of term 5 in that term. After a restart, it votes in term 3. */
function rejectsCandidate(run: Script, beforeRestart: () => void): Script {
  reject(run, run.ask(3, 2, 5));
  beforeRestart();
  return run.restart(2).elect(1, "2", 3);
}

function acceptsStale(isSafe: boolean, term = isSafe ? 2 : 3): Script {
  const run = elect();
  const request = heartbeat(run);
  if (isSafe) run.receive(request);
  run.elect(3, "2", 3).agree(isSafe ? request : run.receive(request), { term });
  return run;
}

/**
 * n2 follows n1 in term 3. One call receives a request of term 2, and sends a reply.
 *
 * @param send gives the request of term 3 that has arrived before, if there is one
 */
function repliesInStaleCall(reply: Line, send?: (run: Script) => Line) {
  const run = elect();
  const stale = run.append(1, 2, 2, EMPTY, [entry(2)]);
  const isVote = reply.type === "RequestVoteResponse";
  run.copy(1, "3", 2, EMPTY, [entry(2)]).elect(1, "3", 3, [1, 2]);
  if (isVote) run.agree(run.receive(run.append(1, 2, 3, [1, 2])), { success: false });
  else run.copy(1, "2", 3, EMPTY, [entry(2), entry(3)]);
  if (send) run.receive(send(run));
  run.agree(run.receive(stale), { term: 3, ...reply });
  return toCalls(run);
}

const VOTE = { type: "RequestVoteResponse", voteGranted: true, success: undefined };
const sendNext = (run: Script) => run.append(1, 2, 3, [2, 3], [entry(3, "next")]);

export const TERMS: readonly Twins[] = [
  ["rejections that always repeat the term of their request", "fallenTerm", rejectsTwice],
  ["those rejections without ids", "fallenTerm", (isSafe) => dropIds(rejectsTwice(isSafe))],
  [
    "such rejections, if no restart comes before them",
    "fallenTerm",
    (isSafe) => {
      const run = elect();
      // This one is only late, so it shows no habit.
      const late = run.receive(heartbeat(run));
      run.elect(3, "2", 3).reject(late);
      if (!isSafe) run.restart(2);
      reject(run, heartbeat(run));
      return reject(run, heartbeat(run));
    },
  ],
  [
    "a rejected candidate's term, if a later reply shows that it was not adopted",
    ["fallenTerm", "staleRequestAccepted"],
    (isSafe) => {
      const run = elect();
      return rejectsCandidate(run, () => run.accept(heartbeat(run), { term: isSafe ? 2 : 0 }));
    },
  ],
  [
    "the same, although another server has adopted such a term",
    ["fallenTerm", "staleRequestAccepted"],
    (isSafe) => {
      const run = elect();
      reject(run, run.ask(1, 3, 2)).accept(heartbeat(run, 3));
      return rejectsCandidate(run, () => isSafe && run.accept(heartbeat(run)));
    },
  ],
  [
    "a term that a server has only received, unless a rejection has had it",
    ["fallenTerm", "staleRequestAccepted"],
    (isSafe) => {
      const run = elect();
      run.receive(run.ask(3, 2, 3));
      if (!isSafe) reject(run, heartbeat(run), { term: 3 });
      return run.restart(2).accept(heartbeat(run));
    },
  ],
  [
    "a candidate's term, unless the server has then rejected it as a leader",
    ["fallenTerm", "staleRequestAccepted"],
    (isSafe) => {
      const run = new Script();
      const old = run.ask(3, 2, 1);
      run.elect(1, "3", 2).receive(run.ask(1, 2, 2));
      if (!isSafe) reject(run, heartbeat(run), { id: undefined });
      return run.restart(2).accept(old);
    },
  ],
  [
    "a vote that is filled in before its server adopts the term",
    "fallenTerm",
    (isSafe) => {
      const run = elect();
      run.accept(run.ask(1, 3, 2), { term: 1 });
      return run.accept(heartbeat(run, 3), { term: isSafe ? 2 : 1 });
    },
  ],
  [
    "a stale request that gets an acknowledgement of index 0 in a later term",
    ["fallenTerm", "staleRequestAccepted"],
    (isSafe) => {
      const run = elect().elect(3, "2", 3);
      return run.accept(heartbeat(run), { matchIndex: 0, term: isSafe ? 3 : 2 });
    },
  ],
  [
    "a reply that a thread sends after a later term has begun",
    "staleRequestAccepted",
    acceptsStale,
  ],
  [
    "that reply without ids",
    ["fallenTerm", "staleRequestAccepted"],
    (isSafe) => dropIds(acceptsStale(isSafe, 2)),
  ],
  [
    "an acknowledgement that leaves in the call of a stale request, and has another index",
    "staleRequestAccepted",
    (isSafe) => repliesInStaleCall({ matchIndex: isSafe ? 3 : 1 }, sendNext),
  ],
  [
    "the same, unless no other request waits for it",
    "staleRequestAccepted",
    (isSafe) => repliesInStaleCall({ matchIndex: 2 }, isSafe ? sendNext : undefined),
  ],
  [
    "a vote that leaves in such a call",
    "staleRequestAccepted",
    (isSafe) =>
      repliesInStaleCall(isSafe ? VOTE : { matchIndex: 1 }, (run) => run.ask(1, 2, 3, [1, 2])),
  ],
  [
    "an acknowledgement without an index, unless it is in the call of a stale heartbeat",
    "staleRequestAccepted",
    (isSafe) => {
      const run = elect();
      const stale = heartbeat(run);
      run.elect(1, "2", 3).receive(run.append(1, 2, 3, EMPTY));
      run.agree(run.receive(isSafe ? run.append(1, 2, 3, EMPTY) : stale), { term: 3 });
      return toCalls(run);
    },
  ],
  [
    "a heartbeat that arrives before its server campaigns",
    "staleRequestAccepted",
    (isSafe) => {
      const run = elect();
      const request = heartbeat(run);
      if (isSafe) run.receive(request);
      run.ask(2, 3, 3);
      run.agree(isSafe ? request : run.receive(request), { term: isSafe ? 2 : 3 });
      return run;
    },
  ],
  [
    "the rejection of a request from before the trace, while another server is in a later term",
    "fallenTerm",
    (isSafe) => {
      const run = new Script("123", { lateStart: true });
      run.copy(1, "23", 3, EMPTY, []).ask(2, 1, 4);
      reject(run, run.append(1, 2, 3, EMPTY), { term: isSafe ? 4 : 2 });
      const old = run.append(2, 3, 1, EMPTY);
      run.lines.pop();
      return toCalls(reject(run, old, { term: 3 }));
    },
  ],
];
