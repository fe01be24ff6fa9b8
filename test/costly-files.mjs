// The files of tests that `npm test` leaves to `npm run test:costly`. `.ci/run` runs both.
// If a new file takes more than three seconds, add it to its kind.
// @ts-check

/**
 * Of each kind, one file stays in `npm test`. A name is a path below test/, without ".test.ts".
 * @type {readonly { kind: string, stays: string, moved: readonly string[] }[]}
 */
export const COSTLY = [
  {
    kind: "the page in a browser",
    stays: "teach/explorer/page-lessons",
    moved: [
      "teach/explorer/page",
      "teach/explorer/page-book",
      "teach/explorer/page-divergence",
      "teach/explorer/page-layout",
      "teach/explorer/page-work",
      "teach/explorer/picture",
      "trace-check/reports/html",
    ],
  },
  {
    kind: "searches behind the lessons and exercises",
    stays: "teach/exercises/check",
    moved: [
      "teach/exercises/advice",
      "teach/explorer/explain",
      "teach/explorer/pills",
      "teach/explorer/search",
    ],
  },
  {
    kind: "solutions of the lab",
    stays: "teach/lab/grade",
    moved: ["teach/lab/lab", "teach/lab/old-save"],
  },
  {
    kind: "commands of the program",
    stays: "cli/lockstep",
    moved: [
      "cli/certificates",
      "cli/check-resume",
      "cli/explore",
      "cli/fuzz",
      "cli/fuzz-maelstrom",
      "cli/fuzz-search",
      "cli/model/signal",
      "cli/trace-forms",
      "docs/commands",
      "support/children",
      "spec/edits",
      "spec/standard-tools",
      "support/ci-run",
    ],
  },
  {
    kind: "what the build packs",
    stays: "cli/ci/single-file",
    moved: ["cli/ci/action", "cli/package", "support/up-to-date"],
  },
  {
    kind: "servers in processes of their own",
    stays: "server/killed",
    moved: [
      "cli/serve",
      "cli/serve-renewal",
      "cli/serve-restore",
      "docs/cluster-by-hand",
      "fuzz/cluster/processes",
      "server/descriptors",
      "server/monitoring/heap-watch",
      "server/storage/folder-lock",
      "server/storage/lock-of-container",
      "server/storage/lock-of-dead-owner",
    ],
  },
  {
    kind: "clusters on disks and sockets",
    stays: "server/snapshots",
    moved: [
      "server/advice",
      "server/backup",
      "server/broken-machine",
      "server/busy-machine",
      "server/host/batches",
      "server/host/handover",
      "server/host/packed-entries",
      "server/snapshot-marks",
      "server/host/turns",
      "server/hung-machine",
      "server/job-queue",
      "server/large-state",
      "server/leadership",
      "server/library-operations",
      "server/long-commands",
      "server/machine-contract",
      "server/members",
      "server/operations",
      "server/own-machine",
      "server/partitions",
      "server/read-only",
      "server/recovered",
      "server/remembered-answers",
      "server/stalled-disk",
      "server/trace/answered",
      "server/trace/line-length",
      "server/true-status",
      "server/unchanged-data",
      "server/wrappers",
    ],
  },
  {
    kind: "bad peers and clients",
    stays: "server/transport/hostile",
    moved: [
      "server/codec/fuzz",
      "server/endpoints/http-hostile",
      "server/endpoints/silent",
      "server/transport/certificate-watch",
      "server/transport/snapshots",
    ],
  },
  {
    kind: "damaged and lost files",
    stays: "server/storage/wal/write-ahead-log",
    moved: [
      "server/every-file-operation",
      "server/last-repair",
      "server/storage/foreign-files",
      "server/storage/identity",
      "server/storage/lost-files",
      "server/storage/only-own-files",
      "server/storage/recover-folder",
      "server/storage/wal/fuzz",
    ],
  },
  {
    kind: "data of earlier releases",
    stays: "server/released/upgrade",
    moved: ["server/released/grown", "server/released/roll-back"],
  },
  {
    kind: "fuzzing through an adapter",
    stays: "fuzz/adapter/fuzz-raft",
    moved: [
      "fuzz/adapter/certified-runs",
      "fuzz/adapter/exec",
      "fuzz/adapter/harm",
      "fuzz/adapter/starting-points",
      "fuzz/adapter/world",
    ],
  },
  {
    kind: "fuzzing of nodes for Maelstrom",
    stays: "fuzz/maelstrom/run",
    moved: ["fuzz/maelstrom/messages"],
  },
  {
    kind: "long simulations",
    stays: "fuzz/whole-servers/planted",
    moved: ["fuzz/replay/behaviours", "fuzz/whole-servers/command"],
  },
  {
    kind: "loggers in other languages",
    stays: "loggers/commands",
    moved: ["loggers/compiled/whole-commands", "loggers/loggers"],
  },
  {
    kind: "other Rafts",
    stays: "peers/etcd-raft",
    moved: ["peers/known-findings", "peers/under-faults", "trace-check/etcd-raft/etcd-raft"],
  },
  {
    kind: "models for TLC",
    stays: "tla/model-check/run-tlc",
    moved: [
      "tla/model-check/compiled",
      "tla/model-check/custom-models",
      "tla/model-check/probes",
      "tla/model-check/distributed",
      "docs/book/commands",
      "spec/counterexamples",
      "spec/extensions",
      "spec/safe-rules",
      "spec/reduced/reduction",
      "spec/situations",
      "tla/model-check/tlc-faults",
    ],
  },
  {
    kind: "models for the compiled engine",
    stays: "tla/engine/cache",
    moved: [
      "tla/engine/explore",
      "tla/engine/helpers",
      "tla/engine/models",
      "tla/engine/unsupported",
      "tla/engine/verdicts",
      "tla/engine/watch",
      "tla/compiler/constructs",
      "tla/compiler/random-models",
    ],
  },
  {
    kind: "proofs of specs",
    stays: "prove/prover/small-specs",
    moved: [
      "prove/prover/recheck",
      "prove/prover/proofs",
      "prove/prover/against-tlc",
      "prove/prover/forgotten-rules",
      "prove/prover/what-was-proved",
    ],
  },
  {
    kind: "proofs of the code",
    stays: "prove/code-proof/unsupported",
    moved: [
      "prove/code-proof/counterexamples",
      "prove/code-proof/shortcuts",
      "prove/code-proof/whole-proof",
      "prove/code-proof/container",
      "prove/code-proof/translation/assembly",
      "prove/code-proof/translation/core",
    ],
  },
  {
    kind: "traces that are changed in many ways",
    stays: "trace-check/every-action",
    moved: [
      "trace-check/conform",
      "trace-check/divergence",
      "trace-check/feeds",
      "trace-check/no-silent-pass",
      "trace-check/invariants/module",
      "trace-check/damage/damage",
      "trace-check/damage/left-out",
      "trace-check/explain",
      "trace-check/forgotten-together",
      "trace-check/minimise",
      "trace-check/mutations",
      "trace-check/several-deviations",
      "trace-check/small-input",
      "trace/damage",
      "schemas/schemas",
    ],
  },
  {
    kind: "handler traces, and their forms",
    stays: "trace-check/handlers/mapping",
    moved: [
      "trace-check/handlers/allow",
      "trace-check/handlers/samples",
      "trace-check/layout/forms",
      "trace-check/layout/layout",
      "trace-check/layout/undecided",
      "trace-check/lenient/entry-fields",
      "trace-check/mapping/renaming",
      "trace-check/mapping/styles",
      "trace-check/search/forgetting",
      "trace-check/search/handler-runs",
    ],
  },
  {
    kind: "wire traces",
    stays: "trace-check/wire/twins",
    moved: ["trace-check/search/wire-runs", "trace-check/wire/samples", "trace-check/wire/module"],
  },
  {
    kind: "large and many traces",
    stays: "trace-check/merge",
    moved: [
      "trace-check/batch",
      "trace-check/command",
      "trace-check/examples",
      "trace-check/many-headers",
      "trace-check/streaming",
      "trace-check/threads",
    ],
  },
];

/**
 * Divides the files. One that is not listed is quick, so each file runs exactly once.
 * @param {readonly string[]} files paths below test/
 */
export function divide(files) {
  const moved = new Set(COSTLY.flatMap((kind) => kind.moved).map((name) => `${name}.test.ts`));
  return {
    quick: files.filter((file) => !moved.has(file)),
    costly: files.filter((file) => moved.has(file)),
  };
}
