import type { ListedCommand } from "./command.ts";

/** The commands in the order of `lockstep --help`. Each loads what it needs when it is asked for. */
export const COMMANDS: readonly ListedCommand[] = [
  {
    name: "start",
    summary: "Check everything once: the spec, the implementation, and one against the other.",
    load: async () => (await import("./start/start.ts")).startCommand,
  },
  {
    name: "model",
    summary: "Check the models of the spec.",
    load: async () => (await import("./model/model.ts")).modelCommand,
  },
  {
    name: "prove",
    summary: "Prove the spec safe for any number of servers, terms and entries.",
    load: async () => (await import("./prove.ts")).proveCommand,
  },
  {
    name: "fuzz",
    summary: "Run our Raft or yours under random faults.",
    load: async () => (await import("./fuzz/fuzz.ts")).fuzzCommand,
  },
  {
    name: "check",
    summary: "Compare recorded traces with the spec.",
    load: async () => (await import("./check/check.ts")).checkCommand,
  },
  {
    name: "verify",
    summary: "Check the certificate of a trace with the kernel alone.",
    load: async () => (await import("./verify.ts")).verifyCommand,
  },
  {
    name: "trace-logger",
    summary: "Print a logger for your own Raft, in its language.",
    load: async () => (await import("./trace-logger.ts")).traceLoggerCommand,
  },
  {
    name: "adapter",
    summary: "Print a starting point for fuzzing your own Raft, in its language.",
    load: async () => (await import("./adapter.ts")).adapterCommand,
  },
  {
    name: "replay",
    summary: "Run behaviors of TLC, or traces, on the implementation.",
    load: async () => (await import("./replay.ts")).replayCommand,
  },
  {
    name: "explore",
    summary: "Show Raft step by step in the browser.",
    load: async () => (await import("./explore/explore.ts")).exploreCommand,
  },
  {
    name: "exercise",
    summary: "Check your answer to an exercise of the book.",
    load: async () => (await import("./exercise.ts")).exerciseCommand,
  },
  {
    name: "lab",
    summary: "Write Raft yourself: a skeleton, and tests in stages.",
    load: async () => (await import("./lab/lab.ts")).labCommand,
  },
  {
    name: "serve",
    summary: "Run one server of a cluster.",
    load: async () => (await import("./serve/serve.ts")).serveCommand,
  },
  {
    name: "client",
    summary: "Read and change the store of a cluster.",
    load: async () => (await import("./client/client.ts")).clientCommand,
  },
  {
    name: "restore",
    summary: "Found a cluster from a backup.",
    load: async () => (await import("./serve/restore.ts")).restoreCommand,
  },
  {
    name: "recover",
    summary: "Bring a cluster back that has lost its majority for good.",
    load: async () => (await import("./recover/recover.ts")).recoverCommand,
  },
  {
    name: "bench",
    summary: "Measure speed.",
    load: async () => (await import("./bench.ts")).benchCommand,
  },
  {
    name: "cluster",
    summary: "Run a cluster of processes under faults, and check it.",
    load: async () => (await import("./cluster/cluster.ts")).clusterCommand,
  },
  {
    name: "compile",
    summary: "Compile the spec for the engine without Java.",
    load: async () => (await import("./compile.ts")).compileCommand,
  },
  {
    name: "doctor",
    summary: "Say what this machine lacks, and how to get it.",
    load: async () => (await import("./doctor.ts")).doctorCommand,
  },
  {
    name: "completions",
    summary: "Print a script that completes commands and options in your shell.",
    load: async () => (await import("./completions/completions.ts")).completionsCommand(COMMANDS),
  },
];
