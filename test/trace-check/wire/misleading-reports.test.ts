/** A report of a wire trace names the cause that its lines show. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { dropIds } from "../assumptions/cases/twins.ts";
import { EMPTY, entry, Script } from "./script.ts";

/** A request of term 5 reaches n1 twice. In between, n1 votes in term 6. */
function askTwice({ restarts = true, grants = true }): Script {
  const run = new Script();
  const old = run.receive(run.ask(2, 1, 5));
  run.elect(3, "1", 6);
  if (restarts) run.restart(1);
  run.agree(run.receive(old), grants ? {} : { voteGranted: false, term: 6 });
  return run;
}

test.for([askTwice({}), dropIds(askTwice({}))])(
  "a vote in a term that a restart has brought back names the lost term",
  async ({ lines }) => {
    const [failure] = (await checkTraces({ lines })).divergences;
    expect(failure?.property).toBe("KeepsShownTerm");
    expect(failure?.did).toMatch(/showed term 6, restarted.*term 5/);
    expect(failure?.before.map(({ text }) => text).join()).toMatch(/term 6.*restarted/);
  },
);

test.for([
  ["a late thread grants the first copy", askTwice({ restarts: false })],
  ["it rejects the copy after a restart", askTwice({ grants: false })],
] as const)("no term is lost if %s", async ([, { lines }]) => {
  expect((await checkTraces({ lines })).certified).toBe(true);
});

test("a message that arrives with other bytes suggests a reused buffer", async () => {
  const run = new Script().elect(1, "2", 1);
  const request = run.append(1, 2, 1, EMPTY, [entry(1, "new")]);
  run.receive({ ...request, entries: [entry(1, "old")] });
  const [failure] = (await checkTraces(run)).divergences;
  expect(failure?.hints.join()).toContain("reuses the bytes");
});
