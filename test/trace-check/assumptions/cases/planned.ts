/** A chaos test has asked for the change that no message carries. Each twin breaks one condition. */
import { change, EMPTY, entry, Script } from "../../wire/script.ts";
import { reject, type Twins } from "./twins.ts";

function plan(run: Script, chaos: object, server = "n1"): Script {
  run.lines.push({ server, chaos });
  return run;
}

const REMOVE = { remove: "n4", id: "m1" };

/** n1 leads four voters in term 1, and has committed entry 1. */
const leadFour = (
  run = new Script("12345", { voters: ["n1", "n2", "n3", "n4"], votersChange: true }),
) => run.elect(1, "23", 1).copy(1, "23", 1, EMPTY, [entry(1)]);

/** n1 commits its next entry with n2 alone, so it must have removed n3 or n4. */
const commitByTwo = (run: Script, last = 1, term = 1) =>
  run.copy(1, "2", term, [last, term], [entry(term)], last).commit(1, term, [last + 1, term]);

/** n1 wins term 3 with n2 alone, and with an entry 2 that it has never sent. */
const winByTwo = (run: Script) => run.elect(1, "2", 3, [2, 1]).commit(1, 3, [2, 1], 0);

const twins = (title: string, write: (isSafe: boolean) => Script): Twins => [
  `a planned change ${title}`,
  "hiddenChange",
  write,
];

export const PLANNED: readonly Twins[] = [
  twins("that explains a commit", (isSafe) =>
    commitByTwo(isSafe ? plan(leadFour(), REMOVE) : leadFour()),
  ),
  twins("that comes before the commit", (isSafe) =>
    isSafe ? commitByTwo(plan(leadFour(), REMOVE)) : plan(commitByTwo(leadFour()), REMOVE),
  ),
  twins("that adds a voter, who then votes", (isSafe) => {
    const run = plan(leadFour(), { add: isSafe ? "n5" : "n4", id: "m1" });
    for (const to of [3, 4]) run.ask(1, to, 3, [2, 1]);
    return run.elect(1, "25", 3, [2, 1]).commit(1, 3, [2, 1], 0);
  }),
  twins("of a member that does not acknowledge", (isSafe) =>
    commitByTwo(plan(leadFour(), { remove: isSafe ? "n3" : "n2", id: "m1" })),
  ),
  twins("that is a removal", (isSafe) =>
    commitByTwo(plan(leadFour(), isSafe ? REMOVE : { add: "n4", id: "m1" })),
  ),
  twins("that is not rejected, also later", (isSafe) => {
    const run = plan(plan(leadFour(), REMOVE), { add: "n5", id: "m2" });
    return plan(commitByTwo(run), { refused: isSafe ? "m2" : "m1" });
  }),
  twins("at the leader", (isSafe) => commitByTwo(plan(leadFour(), REMOVE, isSafe ? "n1" : "n2"))),
  twins("at a candidate that has its votes", (isSafe) => {
    const run = new Script("1234", { votersChange: true }).elect(1, "2", 1);
    if (!isSafe) plan(run, REMOVE);
    run.elect(1, "3", 1);
    if (isSafe) plan(run, REMOVE);
    return commitByTwo(run.copy(1, "23", 1, EMPTY, [entry(1)]));
  }),
  twins("at a leader that has not shown a later term", (isSafe) => {
    const run = leadFour().elect(2, "34", 2, [1, 1]);
    if (isSafe) plan(run, REMOVE);
    reject(run, run.append(2, 1, 2, [1, 1]));
    return winByTwo(isSafe ? run : plan(run, REMOVE));
  }),
  twins("of the leader's present term", (isSafe) => {
    const run = plan(leadFour(), REMOVE).elect(1, "23", 2, [1, 1]);
    run.copy(1, "23", 2, [1, 1], [entry(2)], 1);
    return commitByTwo(isSafe ? plan(run, { ...REMOVE, id: "m2" }) : run, 2, 2);
  }),
  twins("that a later request does not renew", (isSafe) => {
    const run = plan(leadFour(), REMOVE).elect(1, "23", 2, [1, 1]);
    run.copy(1, "23", 2, [1, 1], [entry(2)], 1);
    return commitByTwo(plan(run, { remove: isSafe ? "n3" : "n2", id: "m2" }), 2, 2);
  }),
  twins("that no other change has used", (isSafe) => {
    const run = plan(leadFour(), REMOVE)
      .copy(1, "23", 1, [1, 1], [change(1, "123")], 1)
      .copy(1, "23", 1, [2, 1], [change(1, "1234")], 2);
    return commitByTwo(isSafe ? plan(run, { ...REMOVE, id: "m2" }) : run, 3);
  }),
  twins("from before a restart", (isSafe) =>
    winByTwo(isSafe ? plan(leadFour(), REMOVE).restart(1) : plan(leadFour().restart(1), REMOVE)),
  ),
  twins("at a leader that has resumed its term", (isSafe) => {
    const run = plan(leadFour(), REMOVE)
      .restart(1)
      .copy(1, "23", 1, [1, 1], [entry(1)], 1);
    return commitByTwo(isSafe ? plan(run, { ...REMOVE, id: "m2" }) : run, 2);
  }),
  twins("that leaves a sole voter", (isSafe) => {
    const run = new Script("12", { votersChange: true }).elect(1, "2", 1);
    run.copy(1, "2", 1, EMPTY, [entry(1, "a")]).apply(1, 1, "a");
    plan(run, { remove: isSafe ? "n2" : "n1", id: "m1" });
    return run.restart(1).apply(1, 1, "a").apply(1, 3, "b");
  }),
];
