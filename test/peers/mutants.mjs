// Measures `fuzz --exec` on random mutants of a public Raft. See mutants/README.md.
// @ts-check
import { prepare } from "../../tools/build/prepare.ts";

prepare();
await import("./mutants/main.ts");
