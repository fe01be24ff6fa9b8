/** Which target of `fuzz` takes which option, and what the error says. */
import { expect, test } from "vitest";
import { parseOptions } from "../../src/cli/fuzz/options.ts";

const parse = (line: string) => parseOptions(line.split(" "));

test.each([
  ["--forget=VoteIsFree --engine=tlc", "core"],
  ["--whole-servers --seed=3 --engine=compiled", "whole-servers"],
  ["--exec=raft --replay=file --strict --timeout=9", "exec"],
  ["--maelstrom=node --timeout=9 --keep-going", "nodes"],
  ["--labrpc=raft --real-time --restarts", "nodes"],
])("fuzz %s has the target %s", (line, kind) => {
  expect(parse(line).target.kind).toBe(kind);
});

test.each([
  ["--strict", "--strict needs --exec."],
  ["--whole-servers --open", "--open needs --exec."],
  ["--exec=raft --restarts", "--restarts needs --maelstrom or --labrpc."],
  ["--maelstrom=node --real-time", "--real-time needs --labrpc."],
  ["--maelstrom=node --labrpc=raft", "Give --maelstrom or --labrpc, not both."],
  ["--labrpc=raft --engine=compiled", "--labrpc does not take --engine: leave it out."],
  [
    "--maelstrom=node --replay=file --runs=2",
    "take --replay: leave it out. Its runs do not repeat.",
  ],
  ["--exec=raft --whole-servers", "--whole-servers is for Lockstep's own Raft: leave it out with"],
  ["--exec=raft --engine=tlc", "--exec uses the compiled engine."],
  ["--keep-going --engine=both", "--keep-going uses the compiled engine"],
  [
    "--whole-servers --corpus=runs",
    "--whole-servers does not take --corpus: leave one of them out.",
  ],
  [
    "--whole-servers --engine=tlc",
    "--whole-servers does not take --engine: leave one of them out.",
  ],
  ["--replay=file --seed=2", "--replay takes everything from its schedule: leave --seed out."],
])("fuzz %s is bad usage", (line, message) => {
  expect(() => parse(line)).toThrow(
    expect.objectContaining({ exitCode: 2, message: expect.stringContaining(message) }),
  );
});
