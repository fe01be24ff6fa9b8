// Measures `fuzz --exec` on random mutants of a public Raft. See mutants/README.md.
// @ts-check
import { runTypeScript } from "../../tools/scripts/run-typescript.mjs";

await runTypeScript("test/peers/mutants/main.ts", "peer-mutants");
