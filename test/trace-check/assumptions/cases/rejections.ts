/** A rejection that real faults explain needs no assumption. Each has a twin that shows a lost entry. */
import type { Line } from "../../damage/correct-runs.ts";
import { change, EMPTY, entry, names, Script } from "../../wire/script.ts";
import { dropIds, reject, type Twins, toCalls } from "./twins.ts";

export const TWO = [entry(1, "a"), entry(1, "b")];

/** n1 leads term 1, and n2 has acknowledged two entries. */
export const begin = (servers = "123") =>
  new Script(servers).elect(1, servers === "123" ? "2" : "23", 1).copy(1, "2", 1, EMPTY, TWO);

function rejectLate(isSafe: boolean): Script {
  const run = new Script().elect(1, "2", 1);
  const first = run.append(1, 2, 1, EMPTY, TWO);
  const second = run.append(1, 2, 1, [2, 1]);
  if (isSafe) run.receive(second);
  run.accept(first).reject(isSafe ? second : run.receive(second));
  return run;
}

/** n2 has led and may have unsent entries. It rejects entry 2 as the previous one, and gets it again. */
function acceptsAgain(index: number, more: readonly Line[] = [], restarts = false): Script {
  const run = begin()
    .copy(1, "2", 1, [2, 1], [], 2)
    .elect(2, "3", 2, [2, 1])
    .elect(1, "3", 3, [2, 1]);
  reject(run, run.append(1, 2, 3, [2, 1], [], 2));
  if (restarts) run.restart(2);
  return run.copy(1, "2", 3, index === 0 ? EMPTY : [index, 1], [...TWO.slice(index), ...more], 2);
}

/** n2 has received entry 3 before a crash. It rejects a request behind entry 2, which is committed. */
function crashesInRequest(between: (run: Script) => void): Script {
  const run = begin();
  run.receive(run.append(1, 2, 1, [2, 1], [entry(1, "c")], 2));
  between(run.restart(2));
  return reject(run, run.append(1, 2, 1, [2, 1], [], 2));
}

const TWINS: readonly [title: string, write: Twins[2]][] = [
  [
    "a request behind an entry that the server has not got",
    (isSafe) => {
      const run = begin().restart(2);
      run.append(1, 2, 1, [2, 1], [entry(1, "c")]);
      return reject(run, run.append(1, 2, 1, [isSafe ? 3 : 2, 1]));
    },
  ],
  ["a rejection that a thread sends late", rejectLate],
  ["the same without ids", (isSafe) => dropIds(rejectLate(isSafe))],
  [
    "a request that arrives twice, and whose first copy is rejected late",
    (isSafe) => {
      const run = new Script().elect(1, "2", 1);
      const first = run.append(1, 2, 1, EMPTY, TWO);
      const second = run.receive(run.append(1, 2, 1, [2, 1]));
      if (!isSafe) run.reject(second);
      return reject(run.accept(first), second);
    },
  ],
  [
    "a rejected RequestVote, without ids",
    (isSafe) => {
      const run = new Script().elect(1, "3", 1);
      const late = run.ask(1, 2, 1);
      const request = run.receive(run.copy(1, "2", 1, EMPTY, TWO).append(1, 2, 1, [2, 1]));
      run.reject(isSafe ? run.receive(late) : request);
      return dropIds(run);
    },
  ],
  [
    "a stale request",
    (isSafe) => {
      const run = begin();
      const request = run.append(1, 2, 1, [2, 1]);
      return reject(run, request, { term: isSafe ? 2 : 1 });
    },
  ],
  [
    "a stale request whose rejection repeats its term",
    (isSafe) => {
      const run = begin();
      const request = run.receive(run.append(1, 2, 1, [2, 1]));
      if (isSafe) run.receive(run.ask(3, 2, 2));
      run.reject(request);
      return run;
    },
  ],
  [
    "the same before a campaign that a thread logs late",
    (isSafe) => {
      const run = begin();
      reject(run, run.append(1, 2, 1, [2, 1]));
      if (!isSafe) run.copy(1, "2", 1, EMPTY, TWO);
      run.ask(2, 3, 2, [2, 1]);
      return run;
    },
  ],
  [
    "a late request behind an entry that may be in a snapshot",
    (isSafe) => {
      const run = begin();
      const late = run.append(1, 2, 1, [1, 1]);
      return reject(run.copy(1, "2", 1, [2, 1], [], isSafe ? 1 : 0), late);
    },
  ],
  [
    "the same while the acknowledgement of a later entry waits",
    (isSafe) => {
      const run = begin();
      const late = run.append(1, 2, 1, [2, 1], [], 2);
      const next = run.append(1, 2, 1, [2, 1], [entry(1, "c")], 2);
      run.receive(isSafe ? next : run.append(1, 2, 1, [3, 1], [], 2));
      return reject(run, late);
    },
  ],
  [
    "the same if a crash may have kept a later entry",
    (isSafe) =>
      crashesInRequest((run) => {
        if (!isSafe) reject(run, run.append(1, 2, 1, [3, 1], [], 2));
      }),
  ],
  [
    "the same if a thread stores that entry before it sends a rejection behind it",
    (isSafe) =>
      crashesInRequest((run) => {
        const probe = run.receive(run.append(1, 2, 1, [3, 1], [], 2));
        if (isSafe) run.copy(1, "2", 1, [2, 1], [entry(1, "c")], 2);
        run.reject(probe);
      }),
  ],
  ["a snapshot of a server that accepts entries behind index 0", (is) => acceptsAgain(is ? 0 : 1)],
  ["the same if they may reach beyond it", (isSafe) => acceptsAgain(1, isSafe ? [entry(3)] : [])],
  ["the same after a restart", (isSafe) => acceptsAgain(1, [], isSafe)],
  [
    "a request behind the last entry of a received snapshot",
    (isSafe) => {
      const run = begin();
      const snapshot = run.snapshot(1, 2, 1, [2, 1]);
      if (isSafe) run.receive(snapshot);
      return reject(run, run.append(1, 2, 1, [2, 1], [], 2));
    },
  ],
  [
    "an entry that a leader in between has replaced",
    (isSafe) => {
      const run = begin("12345").elect(5, "34", 2);
      const replacing = run.append(5, 2, 2, EMPTY, [entry(2)]);
      if (isSafe) run.receive(replacing);
      return reject(run.elect(1, "34", 3, [2, 1]), run.append(1, 2, 3, [2, 1]));
    },
  ],
  [
    "the same if a thread takes that leader's request first",
    (isSafe) => {
      const run = begin("12345").elect(5, "34", 2);
      const replacing = run.append(5, 2, 2, EMPTY, isSafe ? [entry(2)] : []);
      const request = run.receive(run.elect(1, "34", 3, [2, 1]).append(1, 2, 3, [2, 1]));
      run.receive(replacing);
      run.reject(request);
      return run;
    },
  ],
  [
    "a later leader's other entry at an acknowledged index",
    (isSafe) => {
      const run = begin("12345").copy(1, "5", 1, EMPTY, TWO.slice(0, 1));
      run.elect(5, "34", 2, [1, 1]).append(5, 3, 2, [1, 1], [entry(2)]);
      return reject(run, run.append(5, 2, 2, isSafe ? [2, 2] : [1, 1]));
    },
  ],
  [
    "a server that was removed, erased and added again",
    (isSafe) => {
      const run = begin().copy(1, "3", 1, EMPTY, TWO, 2);
      run.copy(1, "3", 1, [2, 1], [isSafe ? change(1, "13") : entry(1, "c")], 2).restart(2);
      run.copy(1, "3", 1, [3, 1], [isSafe ? change(1, "123") : entry(1, "d")], 3);
      return reject(run, run.append(1, 2, 1, [2, 1], [], 3));
    },
  ],
  [
    "an entry from before its server was added",
    (isSafe) => {
      const run = new Script("123", { voters: names("12") }).elect(1, "2", 1);
      const entries = [entry(1), change(1, "123")];
      run.copy(1, "2", 1, EMPTY, entries.slice(0, 1)).copy(1, "3", 1, EMPTY, entries, 1);
      return reject(run.restart(3), run.append(1, 3, 1, [isSafe ? 1 : 2, 1], [], 1));
    },
  ],
  [
    "a missing entry of a later leader, which has sent nothing of its predecessor",
    (isSafe) => {
      const run = begin()
        .elect(1, "2", 2, [2, 1])
        .copy(1, "2", 2, [2, 1], [entry(2)])
        .restart(2);
      run.append(1, 2, 2, [3, 2], [entry(2, "d")]);
      return reject(run, run.append(1, 2, 2, isSafe ? [4, 2] : [2, 1]));
    },
  ],
  [
    "a crash in an unlogged call, if a term in between may have replaced the entry",
    (isSafe) => {
      const term = isSafe ? 3 : 2;
      const run = begin().restart(2).elect(1, "3", term, [2, 1]);
      return toCalls(reject(run, run.append(1, 2, term, [2, 1])));
    },
  ],
];

export const REJECTIONS: readonly Twins[] = [
  ...TWINS.map(([title, write]): Twins => [title, "rejectedAfterAck", write]),
  [
    "a lost entry of a learner, unless a snapshot lists it as a voter",
    ["hiddenChange", "rejectedAfterAck"],
    (isSafe) => {
      const run = new Script("12", { voters: names("1"), startIndex: 0, votersChange: true });
      const snapshot = run.snapshot(1, 2, 1, [1, 1], isSafe ? "1" : "12");
      run.accept(snapshot, { type: "InstallSnapshotResponse" });
      run.copy(1, "2", 1, [1, 1], [entry(1)], 1).restart(2);
      return reject(run, run.append(1, 2, 1, [2, 1], [], 1));
    },
  ],
];
