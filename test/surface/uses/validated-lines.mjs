// Covers 0.11.0: schema handler-trace #/server
// Covers 0.11.0: schema handler-trace #/number
import assert from "node:assert";
import { readFileSync } from "node:fs";
import Ajv from "ajv/dist/2020.js";

const schema = readFileSync("node_modules/lockstep-raft/spec/handler-trace.schema.json", "utf8");
const isValid = new Ajv({ strict: false }).compile(JSON.parse(schema));

for (const server of [0, "n1", "[::1]:80", "узел", "('a', 80)", "a".repeat(255)])
  for (const lastLogIndex of [-1, 0, "7", null])
    assert(isValid({ server, state: { lastLogIndex } }));
assert(!isValid({ server: "*", state: {} }));
assert(!isValid({ server: "n1", state: { lastLogIndex: "-2" } }));
