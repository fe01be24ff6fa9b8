/** In virtual time a seed repeats, real files are waited for, and other real work is rejected. */
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, test } from "vitest";
import { isLong } from "../../sample.ts";
import { run } from "../wire/folder.ts";
import { BUGS } from "./bugs.ts";
import { createFolder, EXAMPLES, edit, type Language } from "./project.ts";

type Edit = readonly [file: string, old: string, edited: string];

const [PY_RAFT, PY_TEST] = ["small_raft.py", "test_chaos.py"];
const [JS_RAFT, JS_TEST] = ["small-raft.mjs", "chaos.test.mjs"];

/** It needs no pytest, which starts slowly. */
const COMMANDS: Record<Language, string> = {
  python: "python3 -c __import__('test_chaos').test_chaos()",
  javascript: EXAMPLES.javascript.command,
};

function play(language: Language, seeds: string, edits: readonly Edit[], env = {}) {
  const folder = createFolder();
  for (const [file, old, edited] of edits) edit(folder, file, [old, edited]);
  return { folder, ...run(COMMANDS[language], folder, { LOCKSTEP_SEEDS: seeds, ...env }) };
}

/** The files of a test, by their names. */
function readKept(folder: string): Record<string, string> {
  const files = globSync(join(folder, "traces/*/*"));
  return Object.fromEntries(files.map((file) => [basename(file), readFileSync(file, "utf8")]));
}

const DRAWS = "0.7 + 0.6 * Math.random()";
const JS_WRITE = "await new Promise(setImmediate);";
const importInRaft = (line: string): Edit => [
  JS_RAFT,
  "const MAX_ENTRIES",
  `${line}\nconst MAX_ENTRIES`,
];

/** Each uses other clocks and other chance than the guide's Raft. */
const OTHER_SOURCES: Record<Language, readonly Edit[]> = {
  python: [
    [PY_RAFT, "MAX_ENTRIES = 3", "MAX_ENTRIES = 3\nimport uuid\nfrom time import time_ns"],
    [PY_RAFT, "random.uniform", "random.Random().uniform"],
    [PY_RAFT, '"to": peer,', '"to": peer, "note": f"{time_ns()} {time.time()} {uuid.uuid4()}",'],
  ],
  javascript: [
    importInRaft('import { randomBytes, randomInt } from "node:crypto";'),
    [JS_RAFT, DRAWS, "randomInt(70, 130) / 100"],
    [
      JS_TEST,
      "to, id: ++calls",
      "to, id: [++calls, +new Date(), Date(), Temporal.Now.instant(), Temporal.Now.plainTimeISO(), performance.now(), process.hrtime.bigint(), crypto.randomUUID()].join()",
    ],
  ],
};

describe.for(["python", "javascript"] as const)("in %s", (language) => {
  const keep = { LOCKSTEP_TRACES: "traces" };

  test("a seed gives the same trace, also alone in another process", () => {
    const last = isLong ? 100 : 3;
    const all = play(language, `1-${last}`, OTHER_SOURCES[language], keep);
    expect(all.status, all.output).toBe(0);
    const again = readKept(play(language, `2-${last}`, OTHER_SOURCES[language], keep).folder);
    expect(Object.keys(again)).toHaveLength(2 * (last - 1));
    const kept = readKept(all.folder);
    expect(Object.keys(again).filter((name) => again[name] !== kept[name])).toEqual([]);
  });

  test("a red seed is red alone, and only red traces are kept", () => {
    const [old, edited] = BUGS["the previous entry must match"][language];
    const edits = [[EXAMPLES[language].raft, old, edited]] as const;
    const { folder, output } = play(language, "1-6", edits);
    const [, seed = ""] = /LOCKSTEP_SEEDS=(\d+) before/.exec(output) ?? [];
    expect(output).toContain("a seed gives the same run again");
    const trace = `seed-${seed}.ndjson`;
    const kept = readKept(folder);
    const [, all, passed = 0] = /FAILED: (\d+) traces?,(?:.* (\d+) passed)?/.exec(output) ?? [];
    // The last run stays, even if it is green.
    const traces = Object.keys(kept).filter((name) => name.endsWith(".ndjson"));
    expect(traces.length).toBeLessThanOrEqual(Number(all) - Number(passed) + 1);
    expect(output).toMatch(new RegExp(`where .*/${trace}:`));

    const alone = play(language, seed, edits);
    expect(alone.status).toBe(1);
    expect(readKept(alone.folder)[trace] === kept[trace]).toBe(true);
  });
});

test.for([
  [
    "python",
    [
      [
        PY_RAFT,
        "self.on_message(message)\n\n\nclass",
        "await asyncio.to_thread(self.on_message, message)\n\n\nclass",
      ],
    ],
  ],
  [
    "javascript",
    [
      importInRaft('import { writeFile } from "node:fs/promises";'),
      [JS_RAFT, JS_WRITE, "await writeFile(this.me + key, JSON.stringify(value));"],
    ],
  ],
] as const)("a Raft in %s that writes real files beside its loop is green", ([language, edits]) => {
  const { status, output } = play(language, isLong ? "1-100" : "1-2", edits);
  expect([status, output]).toEqual([0, expect.stringMatching(/in (\d+) of \1 runs, a majority/)]);
});

const REJECTED: readonly (readonly [string, Language, readonly Edit[], RegExp])[] = [
  [
    "a thread",
    "python",
    [
      [
        PY_TEST,
        "    servers = {}",
        "    __import__('threading').Timer(1, int).start()\n    servers = {}",
      ],
    ],
    /\(TimeIsVirtual\).*It uses the thread Thread-\d+\./s,
  ],
  [
    "a socket",
    "python",
    [
      [
        PY_TEST,
        "    servers = {}",
        "    await asyncio.start_server(print, '127.0.0.1', 0)\n    servers = {}",
      ],
    ],
    /\(TimeIsVirtual\).*It uses a socket/s,
  ],
  [
    "a thread from before the test",
    "python",
    [
      [
        PY_TEST,
        "async def play",
        "import concurrent.futures\npool = concurrent.futures.ThreadPoolExecutor(1, 'old')\npool.submit(int).result()\nasync def play",
      ],
      [
        PY_TEST,
        "    servers = {}",
        "    gate = __import__('threading').Event()\n    late = asyncio.wrap_future(pool.submit(gate.wait))\n    gate.set()\n    await late\n    servers = {}",
      ],
    ],
    /\(TimeIsVirtual\).*It uses the thread old_0\./s,
  ],
  [
    "time.sleep",
    "python",
    [[PY_TEST, "await asyncio.sleep(ELECTION_TIMEOUT / 10)", "__import__('time').sleep(0)"]],
    /test_chaos\.py:\d+.*\(TimeIsVirtual\).*has used the machine's clock/s,
  ],
  [
    "a timeout by datetime.now",
    "python",
    [
      [PY_RAFT, "MAX_ENTRIES = 3", "MAX_ENTRIES = 3\nfrom datetime import datetime"],
      [PY_RAFT, "asyncio.timeout_at(self.deadline)", "asyncio.timeout(datetime.now().timestamp())"],
    ],
    /small_raft\.py:\d+.*\(TimeIsVirtual\).*has used the machine's clock/s,
  ],
  [
    "a play that is not async",
    "python",
    [[PY_TEST, "chaos_test(play,", "chaos_test(lambda run: list(run.steps()),"]],
    /play must be `async`.*\(TimeIsVirtual\)/s,
  ],
  [
    "a step that never ends",
    "python",
    [[PY_TEST, "await servers[me].stop()", "await asyncio.Event().wait()"]],
    /\(StepEnds\).*was blocked in the step "stop n\d", while its virtual time went on/s,
  ],
  [
    "a socket",
    "javascript",
    [
      [
        JS_TEST,
        "  let calls",
        '  (await import("node:net")).createServer().listen(0, "127.0.0.1").unref();\n  let calls',
      ],
    ],
    /\(TimeIsVirtual\).*It uses a socket/s,
  ],
  [
    "work in Node's pool",
    "javascript",
    [
      importInRaft('import { gzip } from "node:zlib";'),
      [JS_RAFT, JS_WRITE, 'await new Promise((done) => gzip("", done));'],
    ],
    /\(TimeIsVirtual\).*It uses an async function of node:crypto or node:zlib/s,
  ],
  [
    "a worker from before the test",
    "javascript",
    [
      importInRaft(
        'import { Worker } from "node:worker_threads";\nconst older = new Worker("", { eval: true });',
      ),
      [JS_RAFT, "    this.#resetTimer();\n  }", "    older.postMessage(me);\n  }"],
    ],
    /small-raft\.mjs:\d+.*\(TimeIsVirtual\).*has written to a socket or a worker from before the test/s,
  ],
  [
    "a copy of the real setTimeout",
    "javascript",
    [
      importInRaft("const { setTimeout } = globalThis;"),
      [JS_RAFT, "TIMEOUT = 20", "TIMEOUT = 20_000"],
    ],
    /small-raft\.mjs:\d+.*\(TimeIsVirtual\).*has set a real timer/s,
  ],
  [
    "a step that never ends",
    "javascript",
    [[JS_TEST, "await servers.get(server).stop()", "await new Promise(() => {})"]],
    /\(StepEnds\).*was blocked in the step "stop n\d", while its virtual time went on/s,
  ],
];

test.for(REJECTED)("%s in %s is red, and no server is accused", ([, language, edits, reason]) => {
  const { status, output } = play(language, "1", edits);
  expect([status, output]).toEqual([1, expect.stringMatching(reason)]);
  expect(output).not.toMatch(/FAILED {2}(?!the test )/);
});

test("a Raft that reads the machine's clock only for its log is green", () => {
  const { status, output } = play("python", "1", [
    [PY_RAFT, '"to": peer,', '"to": peer, "note": str(__import__("datetime").datetime.now()),'],
  ]);
  expect(status, output).toBe(0);
});

test("a Raft that is silent in one run is red, although the other runs are green", () => {
  const { status, output } = play("javascript", "1-2", [
    [
      JS_RAFT,
      "    this.#resetTimer();\n  }",
      "    if (servers.length === 3) this.#resetTimer();\n  }",
    ],
  ]);
  const stall = /\(MajorityElects\).*seed-2\.ndjson.*Nobody campaigned.*LOCKSTEP_SEEDS=2 /s;
  expect([status, output]).toEqual([1, expect.stringMatching(stall)]);
});

describe("with a doubtful vote in seed 10, and an early commit in seed 12", () => {
  const edits: readonly Edit[] = [
    // A logged write of the server's own vote would leave no doubt.
    [JS_TEST, "trace.stored(life, change)", "change"],
    [JS_TEST, "header, virtual", "virtual"],
    [JS_RAFT, "&& isFree", "&& (isFree || this.peers.length === 2)"],
    [JS_RAFT, "= all[this.majority - 1]", "= all[this.peers.length === 4 ? 0 : this.majority - 1]"],
  ];

  test("the seed to repeat is that of the trace which the report explains first", () => {
    const { output } = play("javascript", "10-12", edits);
    expect(output).toMatch(/where .*seed-12\.ndjson.*seed-10\.ndjson.*LOCKSTEP_SEEDS=12 /s);
  });

  test("an allowed trace stays, because the red report names it", () => {
    const allow: Edit = [
      JS_TEST,
      "virtual: true",
      'virtual: true, check: ["--allow", "voteForRival"]',
    ];
    const { folder, output } = play("javascript", "10-12", [...edits, allow]);
    expect(output).toContain("seed-10.ndjson");
    const traces = Object.keys(readKept(folder)).filter((name) => name.endsWith(".ndjson"));
    expect(traces.sort()).toEqual(["seed-10.ndjson", "seed-12.ndjson"]);
  });
});

test("a stall is found on a clock that the test simulates itself", () => {
  const { status, output } = play("javascript", "1", [
    [JS_TEST, "virtual: true", 'virtual: "own"'],
    [JS_TEST, "await wait();", "await null;"],
    [JS_TEST, "const wait = () => setTimeout(ELECTION_TIMEOUT / 10);", "const wait = () => {};"],
  ]);
  // Without any message, the report cannot tell the waits from the wiring, and names both.
  const stall = /\(LogsMessages\).*step\s+wait.*\salso\s.*MajorityElects/s;
  expect([status, output]).toEqual([1, expect.stringMatching(stall)]);
});
