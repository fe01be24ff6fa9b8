/** TLC evaluates spec/checker/PlannedChanges.tla on random histories. The kernel must explain the same changes. */
import { expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { PlannedChanges } from "../../../trace-check/kernel/assumptions/planned-changes.ts";
import { evaluateSets } from "../wire/tlc-sets.ts";

const HISTORIES = 400;
const KINDS = "add remove remove remove change change change entries restarted refused".split(" ");

/** Each line has the fields of all kinds. Its id is its place, unless it rejects another line. */
function drawHistory(random: Random) {
  let [term, shown] = [1, 0];
  return Array.from({ length: 14 }, (_, at) => {
    if (random.pick([1, 0, 0, 0, 0, 0, 0, 0])) term++;
    shown = Math.max(shown, term + random.pick([-1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]));
    const kind = random.pick(KINDS);
    const [old, voters] = [0, 1].map(() =>
      random.pick([
        [1, 2],
        [1, 2, 3],
        [1, 3],
        [1, 2, 3],
      ]),
    );
    return {
      kind,
      id: kind === "refused" ? random.pick([1, 2, 3, 4, 5]) : at + 1,
      member: random.pick([2, 3, 3]),
      role: random.pick(["Leader", "Leader", "Leader", "Follower"]),
      term,
      shown,
      old: { voters: old as number[], newVoters: [] },
      new: { voters: voters as number[], newVoters: random.pick([[], [], [], [], [1]]) },
    };
  });
}

type History = ReturnType<typeof drawHistory>;

function listExplained(history: History): number[] {
  const changes = new PlannedChanges();
  const refused = history.filter(({ kind }) => kind === "refused").map(({ id }) => id);
  return history.flatMap(({ kind, id, member, role, term, shown, old, new: next }, at) => {
    const change = { id: `${id}`, member, isAdded: kind === "add" };
    if (["add", "remove"].includes(kind) && !refused.includes(id))
      changes.ask(change, { role, term, shownTerm: shown });
    if (kind === "restarted") changes.restart(shown);
    if (kind === "entries") changes.lead();
    return kind === "change" && changes.explain(term, old, next) ? at + 1 : [];
  });
}

function writeValue(value: unknown): string {
  if (Array.isArray(value)) return `{${value.join()}}`;
  if (typeof value !== "object") return JSON.stringify(value);
  const fields = Object.entries(value ?? {}).map(([name, it]) => `${name} |-> ${writeValue(it)}`);
  return `[${fields.join()}]`;
}

test("the kernel explains the changes that spec/checker/PlannedChanges.tla does", async () => {
  const histories = Array.from({ length: HISTORIES }, (_, seed) => drawHistory(new Random(seed)));
  const written = histories.map((it) => `<<${it.map(writeValue).join()}>>`);
  const byTlc = await evaluateSets("PlannedChanges", "Explained", written);
  expect(histories.map(listExplained)).toEqual(byTlc);
  expect(byTlc.filter((it) => it.length > 0).length).toBeGreaterThan(HISTORIES / 20);
});
