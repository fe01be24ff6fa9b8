import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { folder, LAB, labWith } from "./command.setup.ts";

test.each([
  [["--labrpc="], "--labrpc is empty"],
  [["--labrpc=x", "--maelstrom=y"], "not both"],
  [["--labrpc=x", "--seed=1"], "--labrpc does not take --seed"],
  [["--labrpc=x", "--servers=2"], "with --labrpc, give 3 or more"],
  [["--labrpc=x", "--scenarios=rival"], "rivals"],
  [["--labrpc=x", "--scenarios=lead-again", "--servers=3"], "lead-again needs 4 or more --servers"],
  [["--labrpc=x", "--scenarios=rivals", "--faults=split"], "rivals needs delay in --faults"],
  [["--maelstrom=x", "--scenarios=snapshot"], "snapshot needs a --snapshot-every"],
  [["--maelstrom=x", "--real-time"], "--real-time needs --labrpc"],
  [["--labrpc=missing"], "missing is not a folder"],
  [["--labrpc", join(LAB, "labrpc")], "has the lab's func Make"],
])("%j is invalid", async (args, message) => {
  const { exitCode, stderr } = await lockstepAgain(["fuzz", ...args], { cwd: folder });
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test("names the Rafts of a folder that has several", async () => {
  const src = labWith();
  cpSync(join(src, "raft1"), join(src, "raft"), { recursive: true });
  const { exitCode, stderr } = await lockstepAgain(["fuzz", "--labrpc", src], { cwd: folder });
  expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/several Rafts.*raft, .*raft1/)]);
});

test("a missing Go is a fault of the environment", async () => {
  const options = { cwd: folder, env: { PATH: folder } };
  const { exitCode, stderr } = await lockstepAgain(["fuzz", "--labrpc", LAB], options);
  expect([exitCode, stderr]).toEqual([3, expect.stringContaining("needs Go")]);
});
