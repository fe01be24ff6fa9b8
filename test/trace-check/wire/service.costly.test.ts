/** TLC evaluates spec/checker/ServiceHistory.tla on random histories. The checker must find the same rules false. */
import { expect, test } from "vitest";
import { Random } from "../../../src/support/random.ts";
import { CLIENT_HARMS } from "../../../trace-check/violations/wire/service-rules.ts";
import { listBroken, parseLine } from "./service-histories.ts";
import { evaluateSets } from "./tlc-sets.ts";

const HISTORIES = 400;

/** Most states are beginnings of one order, which may lack or repeat a command. */
function drawHistory(random: Random): string[] {
  const [lines, order, open]: [string[], string[], string[]] = [[], [], []];
  while (lines.length < 14) {
    const kind = random.pick(["propose", "propose", "read", "inspect", "end", "end", "end", "end"]);
    if (kind !== "end") {
      const id = `${kind[0]}${lines.length}`;
      lines.push(`${kind} ${id}`);
      open.push(id);
      if (kind === "propose")
        order.push(...random.pick([[], [id], [id], [id], [id, order[0] ?? id]]));
    } else if (open.length > 0) lines.push(drawEnd(random, random.pick(open), order));
  }
  return lines;
}

function drawEnd(random: Random, id: string, order: readonly string[]): string {
  if (id.startsWith("p")) return `${random.happens(80) ? "refused" : "answered"} ${id}`;
  const state = order.slice(0, Math.max(0, order.length - random.pick([0, 0, 0, 1, 2])));
  return `answered ${id} [${(random.happens(80) ? random.shuffled(state) : state).join(" ")}]`;
}

function writeHistory(history: readonly string[]): string {
  const records = history.map(parseLine).map(({ kind, id, state = [] }) => {
    const list = state.map((it) => `"${it}"`).join();
    return `[kind |-> "${kind}", id |-> "${id}", state |-> <<${list}>>]`;
  });
  return `<<${records.join()}>>`;
}

test("the checker gives the verdicts of spec/checker/ServiceHistory.tla", async () => {
  const histories = Array.from({ length: HISTORIES }, (_, seed) => drawHistory(new Random(seed)));
  const byTlc = await evaluateSets("ServiceHistory", "Broken", histories.map(writeHistory));
  for (const [position, history] of histories.entries()) {
    const broken = await listBroken(history);
    const compared = broken.includes("OneHistory") ? ["OneHistory"] : broken;
    expect.soft(compared, history.join(", ")).toEqual(byTlc[position]?.toSorted());
  }
  expect(new Set(byTlc.flat())).toEqual(new Set(Object.keys(CLIENT_HARMS)));
  expect(byTlc.filter((it) => it.length === 0).length).toBeGreaterThan(HISTORIES / 10);
});
