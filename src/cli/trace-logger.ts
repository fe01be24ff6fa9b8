/**
 * `lockstep trace-logger`: prints a logger for the calls of a Raft's handlers, for the user to
 * copy.
 */
import type { Command } from "./command.ts";
import type { Help } from "./help.ts";
import { printSourceFile, SOURCE_OPTIONS } from "./source-file.ts";

const FILES: Readonly<Record<string, string>> = {
  python: "raft_trace.py",
  go: "rafttrace.go",
  "go-network": "rafttrace_network.go",
  "go-hashicorp": "rafttrace_hashicorp.go",
  rust: "raft_trace.rs",
  java: "RaftTrace.java",
  "java-network": "FaultyNetwork.java",
  "java-ratis": "RatisNetwork.java",
  "etcd-recorder": "etcd-recorder.mjs",
  javascript: "raft-trace.mjs",
  typescript: "raft-trace.ts",
  "python-chaos": "raft_chaos.py",
  "go-chaos": "rafttrace_chaos.go",
  "rust-chaos": "raft_chaos.rs",
  "cpp-chaos": "raft_chaos.hpp",
  "java-chaos": "RaftChaos.java",
  "javascript-chaos": "raft-chaos.mjs",
  "typescript-chaos": "raft-chaos.ts",
};

const NAMES = Object.keys(FILES);

const HELP: Help = {
  summary: [
    `Prints a logger to copy into your Raft: one file, which needs nothing else. Call it at the end of
each handler; lockstep check then checks what it wrote. docs/record.md shows how.`,
    "",
    `A Raft with threads logs only its messages, with the same file. go-network wraps a transport in Go:
it logs, and makes faults. go-hashicorp adds hashicorp/raft to it. See loggers/go.md.`,
    `java-network and java-ratis do the same for Java and Apache Ratis. See loggers/java.md.
etcd-recorder is a proxy that records an unchanged etcd. See loggers/record-etcd.md.`,
    `A name that ends in -chaos gives the chaos test, which goes beside the logger. See docs/chaos.md.
cpp-chaos has its logger in the same header.`,
    "To install a logger as a package, see loggers/README.md. For openraft, see loggers/rust.md.",
  ],
  usages: ["lockstep trace-logger LANGUAGE [--out FILE] [--json]"],
  operands: [
    `Languages: ${NAMES.filter((name) => !name.includes("-")).join(", ")}`,
    `Transports: ${NAMES.filter((name) => /-(?!chaos)/.test(name)).join(", ")}`,
    "",
    `Chaos: ${NAMES.filter((name) => name.endsWith("-chaos")).join(", ")}`,
  ],
  examples: [
    "lockstep trace-logger python --out raft_trace.py",
    "lockstep trace-logger python-chaos --out raft_chaos.py",
    "lockstep trace-logger go --out rafttrace/rafttrace.go",
    "lockstep trace-logger go-network --out rafttrace/rafttrace_network.go",
    "lockstep trace-logger go-hashicorp --out rafttrace/rafttrace_hashicorp.go",
    "lockstep trace-logger rust --out src/raft_trace.rs",
    "lockstep trace-logger cpp-chaos --out raft_chaos.hpp",
    "lockstep trace-logger java --out RaftTrace.java",
    "lockstep trace-logger java-network --out FaultyNetwork.java",
    "lockstep trace-logger java-ratis --out RatisNetwork.java",
    "lockstep trace-logger javascript --out raft-trace.mjs",
    "lockstep trace-logger typescript --out raft-trace.ts",
  ],
  exitCodes: "0 printed; 2 there is no logger for that language, or --out cannot be written.",
};

export const traceLoggerCommand: Command = {
  name: "trace-logger",
  help: HELP,
  streamOptions: ["out"],
  options: SOURCE_OPTIONS,
  choices: () => ({ words: [{ choices: Object.keys(FILES) }] }),
  run: printSourceFile({
    folder: "loggers",
    files: FILES,
    otherwise: "For another one, write the lines yourself: docs/traces.md has the format.",
  }),
};
