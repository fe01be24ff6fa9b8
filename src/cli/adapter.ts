/** `lockstep adapter`: prints a starting point for an adapter of `fuzz --exec`. */
import type { Command } from "./command.ts";
import type { Help } from "./help.ts";
import { printSourceFile, SOURCE_OPTIONS } from "./source-file.ts";

const FILES = {
  python: "adapter.py",
  go: "adapter.go",
  rust: "adapter.rs",
  java: "Adapter.java",
  javascript: "adapter.mjs",
  typescript: "adapter.ts",
};

const HELP: Help = {
  summary: [
    `Prints a starting point for the program that connects your Raft to lockstep fuzz --exec. It runs
as it is, with a stand-in for a cluster of one server. Its first lines say how to run it. Replace
the stand-in with calls of your Raft. docs/reference/adapters.md has the protocol.`,
  ],
  usages: ["lockstep adapter LANGUAGE [--out FILE] [--json]"],
  operands: [`Languages: ${Object.keys(FILES).join(", ")}`],
  examples: [
    "lockstep adapter python --out adapter.py",
    "lockstep adapter go --out adapter.go",
    "lockstep adapter rust --out src/bin/adapter.rs",
    "lockstep adapter java --out Adapter.java",
    "lockstep adapter javascript --out adapter.mjs",
    "lockstep adapter typescript --out adapter.ts",
  ],
  exitCodes:
    "0 printed; 2 there is no starting point for that language, or --out cannot be written.",
};

export const adapterCommand: Command = {
  name: "adapter",
  help: HELP,
  streamOptions: ["out"],
  options: SOURCE_OPTIONS,
  choices: () => ({ words: [{ choices: Object.keys(FILES) }] }),
  run: printSourceFile({
    folder: "adapters",
    files: FILES,
    otherwise:
      "For another one, translate the one for Python: docs/reference/adapters.md has the protocol.",
  }),
};
