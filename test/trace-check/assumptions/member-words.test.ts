/** Only words can show a change of the members that the logger has not marked. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { EMPTY, Script } from "../wire/script.ts";

/** The servers are n1 to n3, or 1 to 3. */
async function listAssumed(command: unknown) {
  const run = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [{ term: 1, command }]);
  const text = JSON.stringify(run.lines);
  const lines = JSON.parse(
    /n\d/.test(JSON.stringify(command)) ? text : text.replace(/"n(\d)"/g, "$1"),
  );
  const { certified, assumptions = [] } = await checkTraces({ lines });
  expect(certified).toBe(true);
  return assumptions.map(({ name }) => name);
}

test.for([
  { command: { type: "reconfigure", servers: ["n1", "n2"] } },
  { command: "reconfig n1 n2" },
  { command: "addVoter 3" },
  { command: { type: "membership_change", remove: 3 } },
  { command: { type: "config", old: [1, 2, 3], new: [1, 2] } },
  { command: { voters: [1] } },
])("$command seems to change the members", async ({ command }) => {
  expect(await listAssumed(command)).toEqual(["unmarkedChange"]);
});

test.for([
  { command: { op: "delete", key: "x", server: "n1" } },
  { command: { op: "add", key: "x", value: 2, node: 1 } },
  { command: { key: "remember_me", value: 1 } },
])("$command does not", async ({ command }) => {
  expect(await listAssumed(command)).toEqual([]);
});
