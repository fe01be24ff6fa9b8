/** What distributed.costly.test.ts and its long cases share. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import {
  type DistributedRun,
  freePort,
  LOOPBACK,
  runDistributed,
} from "../../../src/tla/model-check/distributed.ts";
import type { Model } from "../../../src/tla/model-check/manifest.ts";
import { findChecker } from "../../spec/checker.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

// Three counters, which end where all are full. The constant says where: with 7, at 512 states.
const COUNTERS = `
------------------------------ MODULE MCCounters ------------------------------
EXTENDS Naturals
CONSTANT Full
VARIABLE counts
Init == counts = <<0, 0, 0>>
Increment(i) == counts[i] < Full /\\ counts' = [counts EXCEPT ![i] = @ + 1]
Next == \\E i \\in 1 .. 3 : Increment(i)
Spec == Init /\\ [][Next]_counts
Small == counts[1] + counts[2] + counts[3] <= 3 * Full
Smaller == counts[1] + counts[2] + counts[3] < 12
Grows == [][counts' # counts]_counts
===============================================================================
`;

export const CONFIGS = {
  passes: "INVARIANT Small",
  violated: "INVARIANT Smaller",
  steps: "INVARIANT Small\nPROPERTY Grows",
} as const;

export const checker = await findChecker();
export let folder: string;

beforeAll(() => {
  folder = join(makeTemporaryFolder(), "models");
  mkdirSync(folder);
  writeFileSync(join(folder, "MCCounters.tla"), COUNTERS);
  for (const [name, text] of Object.entries(CONFIGS)) writeConfig(name, text, 7);
});

export function writeConfig(name: string, properties: string, full: number): void {
  const text = `SPECIFICATION Spec\nCONSTANT Full = ${full}\n${properties}\nCHECK_DEADLOCK FALSE\n`;
  writeFileSync(join(folder, `${name}.cfg`), text);
}

afterAll(() => {
  rmSync(join(folder, ".."), { recursive: true, force: true });
});

/** The configurations above, and "shared", which has the invariant of "passes" and bounds of its own. */
type Config = keyof typeof CONFIGS | "shared";

export function model(config: Config): Model {
  return {
    name: "Counters",
    module: "MCCounters",
    config: `${config}.cfg`,
    shows: "Three counters count.",
    kind: "safety",
    bounds: "7",
    expected: "pass",
    size: "smoke",
    seconds: 1,
  };
}

export async function distribute(config: Config, settings: Partial<DistributedRun> = {}) {
  if (typeof checker === "string") throw new Error(checker);
  let workers = 0;
  const report = await runDistributed({
    ...checker,
    folder,
    model: model(config),
    server: { host: LOOPBACK, port: await freePort() },
    workers: 2,
    onWorker: () => {
      workers++;
    },
    ...settings,
  });
  return { report, workers };
}

/**
 * A Java that loses a search `times` times, and then is the real one. TLC's server did so in 2 of
 * 130 runs of two seconds.
 */
export function losingJava(times: number): string {
  if (typeof checker === "string") throw new Error(checker);
  const javaFolder = mkdtempSync(join(folder, "java-"));
  const java = join(javaFolder, "java");
  const lines = [
    "#!/bin/sh",
    `runs=$(ls ${javaFolder} | wc -l)`,
    `if [ "$runs" -gt ${times} ]; then exec "${checker.java}" "$@"; fi`,
    `touch ${javaFolder}/run-$runs`,
    "echo '@!@!@STARTMSG 1000:1 @!@!@'",
    "echo 'The exception was a java.lang.NullPointerException'",
    `echo ': Cannot read the array length because "this.states" is null'`,
    "echo '@!@!@ENDMSG 1000 @!@!@'",
    "exit 1",
  ];
  writeFileSync(java, `${lines.join("\n")}\n`, { mode: 0o755 });
  return java;
}

/** On Linux: where the processes listen that have this text in their command line. */
export function listListening(text: string): readonly string[] {
  // A process or a descriptor may end while it is read.
  const tryTo = <Result>(read: () => Result[]) => {
    try {
      return read();
    } catch {
      return [];
    }
  };
  const open = readdirSync("/proc")
    .filter((pid) => tryTo(() => [readFileSync(`/proc/${pid}/cmdline`)])[0]?.includes(text))
    .flatMap((pid) =>
      tryTo(() => readdirSync(`/proc/${pid}/fd`).map((fd) => `/proc/${pid}/fd/${fd}`)),
    )
    .flatMap((descriptor) => tryTo(() => [readlinkSync(descriptor)]));
  return ["tcp", "tcp6"]
    .flatMap((table) => tryTo(() => readFileSync(`/proc/net/${table}`, "utf8").split("\n")))
    .map((line) => line.trim().split(/\s+/))
    .filter((cells) => cells[3] === "0A" && open.includes(`socket:[${cells[9]}]`))
    .map((cells) => `${cells[1]}`);
}
