// Repeats the measurement of docs/measurements.md: which old bugs of canonical/raft `fuzz --exec` finds.
// @ts-check
import { prepare } from "../../tools/build/prepare.ts";

prepare();
await import("./canonical-raft/measure.ts");
