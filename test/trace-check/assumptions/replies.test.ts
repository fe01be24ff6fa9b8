/** Replies that threads or habits explain need no assumption. Each has a twin that does. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

const elect = () => new Script().elect(1, "2", 2);

const TWINS: readonly [title: string, assumption: string, write: (isSafe: boolean) => Script][] = [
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
    "a reply that a thread sends after a later term has begun",
    "staleRequestAccepted",
    (isSafe) => {
      const run = elect();
      const heartbeat = run.append(1, 2, 2, EMPTY);
      if (isSafe) run.receive(heartbeat);
      run
        .elect(3, "2", 3)
        .agree(isSafe ? heartbeat : run.receive(heartbeat), { term: isSafe ? 2 : 3 });
      return run;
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
];

test.for(TWINS)("%s; its twin needs %s", async ([, name, write]) => {
  expect(await checkTraces(write(true))).toMatchObject({
    certified: true,
  });
  expect(await checkTraces(write(false))).toMatchObject({ assumptions: [{ name }] });
});
