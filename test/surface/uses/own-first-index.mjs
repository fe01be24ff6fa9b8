// Covers 0.10.0: schema handler-trace #/header/firstIndex
import assert from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { checkTraces } from "lockstep-raft/check";

const trace = readFileSync("node_modules/lockstep-raft/docs/examples/one-write.ndjson", "utf8");
writeFileSync("run.ndjson", trace.replace("}", ',"first_index":0}'));
assert((await checkTraces("run.ndjson")).certified);
