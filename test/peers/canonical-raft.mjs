// Repeats the measurement of docs/measurements.md: which old bugs of canonical/raft `fuzz --exec` finds.
// @ts-check
import { runTypeScript } from "../../tools/scripts/run-typescript.mjs";

await runTypeScript("test/peers/canonical-raft/measure.ts", "canonical-raft");
