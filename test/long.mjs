// `npm run test:long`: the tests that look at a part in `npm test`, with all there is to look at. It
// takes hours, and runs every night.
// @ts-check

const ALL = {
  // What test/nightly.ts keeps for this command.
  LOCKSTEP_LONG: "1",
  // TLC on every model, SANY on every module, a long run that is stopped and gone on with, and the
  // page's search for every rule.
  LOCKSTEP_TLC: "all",
  LOCKSTEP_PARSED: "all",
  LOCKSTEP_MODELS: "60000",
  LOCKSTEP_CHECKPOINTS: "1",
  LOCKSTEP_SEARCH: "all",
  // Random expressions, damaged traces, behaviours of the spec, executions of etcd's raft.
  LOCKSTEP_EXPRESSIONS: "10000",
  LOCKSTEP_MUTATIONS: "3000",
  LOCKSTEP_STATES: "6",
  LOCKSTEP_BEHAVIOURS: "10000",
  LOCKSTEP_ETCD_EXECUTIONS: "100",
  // Damaged frames and damaged logs.
  LOCKSTEP_FUZZ_FRAMES: "100000",
  LOCKSTEP_WAL_FUZZ: "100000",
};

Object.assign(process.env, ALL);
process.argv.push("test/");
await import("./run.mjs");
