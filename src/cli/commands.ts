import type { ListedCommand } from "./command.ts";

const VERDICT = "Check our Raft, or your own";
const LEARN = "Learn or teach Raft";
const SPEC = "Check the spec";
const SERVER = "Run a server";
const ITSELF = "Set up and check Lockstep itself";

/** The commands in the order of `lockstep --help`. Each loads what it needs when it is asked for. */
export const COMMANDS: readonly ListedCommand[] = [
  {
    name: "model",
    summary: "Run TLC on the spec. Begin with: model First.",
    use: SPEC,
    common: ["new", "engine", "size", "list"],
    load: async () => (await import("./model/model.ts")).modelCommand,
  },
  {
    name: "prove",
    summary: "Prove the spec safe for any number of servers, terms and entries.",
    use: SPEC,
    common: ["engine", "forget", "only"],
    load: async () => (await import("./prove.ts")).proveCommand,
  },
  {
    name: "replay",
    summary: "Run behaviors of TLC, or traces, on the implementation.",
    use: SPEC,
    load: async () => (await import("./replay.ts")).replayCommand,
  },
  {
    name: "compile",
    summary: "Compile the spec for the engine without Java.",
    use: SPEC,
    load: async () => (await import("./compile.ts")).compileCommand,
  },
  {
    name: "check",
    summary: "Compare recorded traces with the spec.",
    use: VERDICT,
    common: [
      "allow",
      "expect",
      "mapping",
      "write-mapping",
      "late-start",
      "from",
      "report",
      "json",
      "open",
      "verbose",
    ],
    hasShortHelp: true,
    load: async () => (await import("./check/check.ts")).checkCommand,
  },
  {
    name: "fuzz",
    summary: "Run our Raft or yours under random faults.",
    use: VERDICT,
    common: [
      "exec",
      "maelstrom",
      "labrpc",
      "forget",
      "for",
      "runs",
      "seed",
      "servers",
      "keep-going",
      "allow",
      "replay",
      "json",
    ],
    hasShortHelp: true,
    load: async () => (await import("./fuzz/fuzz.ts")).fuzzCommand,
  },
  {
    name: "trace-logger",
    summary: "Print a logger for your own Raft, in its language.",
    use: VERDICT,
    load: async () => (await import("./trace-logger.ts")).traceLoggerCommand,
  },
  {
    name: "adapter",
    summary: "Print a starting point for fuzzing your own Raft, in its language.",
    use: VERDICT,
    load: async () => (await import("./adapter.ts")).adapterCommand,
  },
  {
    name: "verify",
    summary: "Check the certificate of a trace with the kernel and the rules.",
    use: VERDICT,
    load: async () => (await import("./verify.ts")).verifyCommand,
  },
  {
    name: "explore",
    summary: "Show Raft step by step in the browser.",
    use: LEARN,
    load: async () => (await import("./explore/explore.ts")).exploreCommand,
  },
  {
    name: "exercise",
    summary: "Check your answer to an exercise of the book.",
    use: LEARN,
    load: async () => (await import("./exercise.ts")).exerciseCommand,
  },
  {
    name: "lab",
    summary: "Write Raft yourself: a skeleton, and tests in stages.",
    use: LEARN,
    common: ["stage", "open", "replay"],
    load: async () => (await import("./lab/lab.ts")).labCommand,
  },
  {
    name: "serve",
    summary: "Run one server of a cluster.",
    use: SERVER,
    common: ["config", "id", "cluster", "server", "folder", "http"],
    load: async () => {
      const { loadCompiled } = await import("./tune-v8.ts");
      return (await loadCompiled(() => import("../server/commands/serve/serve.ts"))).serveCommand;
    },
  },
  {
    name: "client",
    summary: "Read and change the store of a cluster.",
    use: SERVER,
    common: ["server", "config", "timeout"],
    load: async () => (await import("../server/commands/client/client.ts")).clientCommand,
  },
  {
    name: "restore",
    summary: "Found a cluster from a backup.",
    use: SERVER,
    common: ["config", "id", "cluster", "server", "folder"],
    load: async () => (await import("../server/commands/serve/restore.ts")).restoreCommand,
  },
  {
    name: "recover",
    summary: "Bring a cluster back that has lost its majority for good.",
    use: SERVER,
    load: async () => (await import("../server/commands/recover/recover.ts")).recoverCommand,
  },
  {
    name: "cluster",
    summary: "Run a cluster of processes under faults, and check it.",
    use: SERVER,
    common: ["servers", "seconds", "chaos"],
    load: async () => (await import("../server/commands/cluster/cluster.ts")).clusterCommand,
  },
  {
    name: "start",
    summary: "Check everything once: the spec, the implementation, and one against the other.",
    use: ITSELF,
    load: async () => (await import("./start/start.ts")).startCommand,
  },
  {
    name: "chaos-plan",
    summary: "Choose the faults of a chaos test. The test starts it.",
    use: ITSELF,
    load: async () => (await import("./chaos/chaos-plan.ts")).chaosPlanCommand,
  },
  {
    name: "doctor",
    summary: "Say what this machine lacks, and how to get it.",
    use: ITSELF,
    load: async () => (await import("./doctor.ts")).doctorCommand,
  },
  {
    name: "completions",
    summary: "Print a script that completes commands and options in your shell.",
    use: ITSELF,
    load: async () => (await import("./completions/completions.ts")).completionsCommand(COMMANDS),
  },
  {
    name: "bench",
    summary: "Measure speed.",
    use: ITSELF,
    load: async () => (await import("../../tools/bench/command.ts")).benchCommand,
  },
];
