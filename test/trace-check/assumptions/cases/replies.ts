/** Replies that threads or habits explain need no assumption. Each has a twin that does. */
import { change, EMPTY, entry, Script } from "../../wire/script.ts";
import { dropIds, type Twins } from "./twins.ts";

const elect = () => new Script().elect(1, "2", 2);

/** n2 has acknowledged entry 1, and accepts a heartbeat behind entry 2. */
function acceptsNext(isSafe: boolean): Script {
  const run = elect().copy(1, "2", 2, EMPTY, [entry(2)]);
  const next = run.append(1, 2, 2, [1, 2], [entry(2, "next")], 1);
  if (isSafe) run.accept(next);
  return run.copy(1, "2", 2, [2, 2], [], 1);
}

export const REPLIES: readonly Twins[] = [
  [
    "a program that never sets the term of an acknowledgement",
    "fallenTerm",
    (isSafe) => {
      const run = elect();
      run.accept(run.append(1, 2, 2, EMPTY), { term: isSafe ? 0 : 2 });
      return run.accept(run.append(1, 2, 2, EMPTY, [entry(2)]), { term: 0 });
    },
  ],
  [
    "a reply that is filled in before its server adopts the term",
    "fallenTerm",
    (isSafe) => {
      const run = elect();
      run.accept(run.append(1, 3, 2, EMPTY), { term: 1 });
      return run.accept(run.append(1, 3, 2, EMPTY), { term: isSafe ? 2 : 1 });
    },
  ],
  [
    "a heartbeat that overtakes its entries",
    "uncheckedHeartbeat",
    (isSafe) => {
      const run = elect();
      const first = run.append(1, 3, 2, EMPTY, [entry(2)]);
      const heartbeat = run.receive(run.append(1, 3, 2, [2, 2]));
      run.receive(run.append(1, 3, 2, [1, 2], [entry(2)]));
      if (isSafe) run.receive(first);
      run.agree(heartbeat);
      return run;
    },
  ],
  [
    "replies without ids",
    "uncheckedHeartbeat",
    (isSafe) => {
      const run = elect()
        .copy(1, "3", 2, EMPTY, [])
        .copy(1, "2", 2, EMPTY, [entry(2)]);
      run.accept(run.append(1, 3, 2, [1, 2]), { success: !isSafe });
      for (const { sent } of run.lines) if (sent) sent.id = undefined;
      return run;
    },
  ],
  [
    "an entry that its server has received, unless it has replaced it since",
    "uncheckedHeartbeat",
    (isSafe) => {
      const run = new Script("12345").elect(1, "23", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
      run.elect(5, "34", 2).copy(5, isSafe ? "" : "2", 2, EMPTY, [entry(2)]);
      return run.elect(1, "34", 3, [1, 1]).copy(1, "2", 3, [1, 1], []);
    },
  ],
  ["a heartbeat behind a second entry of its leader", "uncheckedHeartbeat", acceptsNext],
  ["that heartbeat without ids", "uncheckedHeartbeat", (isSafe) => dropIds(acceptsNext(isSafe))],
  [
    "a heartbeat after a late start, behind an entry that is newer than the missing lines",
    "uncheckedHeartbeat",
    (isSafe) => {
      const run = new Script("123", { lateStart: true }).copy(1, "2", 1, EMPTY, []);
      run.elect(1, "3", 2).copy(1, isSafe ? "23" : "3", 2, EMPTY, [entry(2)]);
      return run.copy(1, "2", 2, [1, 2], []);
    },
  ],
  [
    "a vote of a candidate that its own log has removed",
    "voteForRival",
    (isSafe) => {
      const run = new Script("123", { goesByApplied: !isSafe }).elect(1, "2", 1);
      run.copy(1, "23", 1, EMPTY, [entry(1)]).copy(1, "23", 1, [1, 1], [change(1, "13")], 1);
      run.ask(2, 1, 2, [2, 1]);
      return run.elect(3, "2", 2, [2, 1]);
    },
  ],
  [
    "a request for votes that a thread sends after a later entry has removed its server",
    "voteForRival",
    (isSafe) => {
      const run = new Script("12345").elect(1, "34", 1);
      run.copy(1, "2", 1, EMPTY, [entry(1, "a"), entry(1, "b")]);
      const entries = [entry(2), change(2, "1345")];
      run.elect(3, "45", 2).copy(3, "45", 2, EMPTY, entries.slice(0, 1));
      run.copy(3, "45", 2, [1, 2], entries.slice(1), 1);
      run.elect(3, isSafe ? "45" : "245", 3, [2, 2]).copy(3, "2", 3, EMPTY, entries, 1);
      run.ask(2, 1, 3, [2, 1]);
      return run;
    },
  ],
];
