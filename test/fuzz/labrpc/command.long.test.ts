/** The long cases of command.test.ts. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { CheckedRun } from "../../../src/fuzz/maelstrom/campaign.ts";
import { lockstepAgain, ROOT, runProgram } from "../../cli/program.ts";
import { expectRate } from "../../rate.ts";
import { thin } from "../../sample.ts";
import { folder, labWith } from "./command.setup.ts";
import { type Edit, REMOVED_RULES } from "./removed-rules.ts";

const MINUTES = 60_000;

function fuzz(src: string, ...args: readonly string[]) {
  const single = join(ROOT, "dist", "lockstep.mjs");
  const cwd = mkdtempSync(join(folder, "cwd-"));
  return runProgram(process.execPath, [single, "fuzz", "--labrpc", src, ...args], { cwd });
}

/** Runs do not repeat. Even at 80 %, chance misses this rate less than once in 10,000 times. */
function expectFinding(src: string, finding: RegExp, ...args: readonly string[]) {
  return expectRate({ least: 2, of: 8 }, async (count) => {
    let hits = 0;
    for (let search = 0; search < count; search++) {
      const { stdout, stderr, exitCode } = await fuzz(src, ...args);
      const isHit = finding.test(stdout);
      // A miss is a verdict too, and no crash.
      expect(isHit ? [1] : [0, 1], stdout + stderr).toContain(exitCode);
      if (isHit) hits++;
      else console.log(`A search has missed ${finding}:\n${stdout}`);
    }
    return hits;
  });
}

/** The first run of a command has the race detector, and is in real time. Without C there is no detector. */
async function fuzzSimulated(src: string, ...args: readonly string[]) {
  const options = {
    cwd: mkdtempSync(join(folder, "cwd-")),
    env: { ...process.env, CGO_ENABLED: "0" },
  };
  const { stdout, stderr } = await lockstepAgain(
    ["fuzz", "--labrpc", src, "--json", ...args],
    options,
  );
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout);
}

/**
 * Two runs must find a removed rule, within `of` runs that each play its scenario `plays` times.
 * Nearly every run does. Even at 80 %, chance fails a case less than once in 10,000 times. A fuzzer
 * that finds them in a quarter of its runs passes ten cases once in 60 times.
 */
const USUAL_SEARCH = { of: 8, plays: 3, options: [] as string[] };
const OTHER_SEARCHES: Readonly<Record<string, typeof USUAL_SEARCH>> = {
  // Its two votes are a majority of three servers.
  "a candidate needs a majority": { ...USUAL_SEARCH, options: ["--servers=5"] },
  // Only about one play in ten shows it.
  "a leader stores its entries": { of: 20, plays: 15, options: ["--servers=3"] },
};

function isUnsafe({ messages, nodeFault }: CheckedRun): boolean {
  return messages.rule !== null || /KeepsInterface|SnapshotMatchesLog/.test(nodeFault?.kind ?? "");
}

function filesOf(src: string) {
  return readdirSync(src, { recursive: true, withFileTypes: true }).map((entry) => {
    const path = join(entry.parentPath, entry.name);
    return [path, entry.isFile() ? readFileSync(path, "utf8") : null];
  });
}

describe.skipIf(spawnSync("go", ["version"]).status !== 0)(
  "with Go",
  { timeout: 10 * MINUTES },
  () => {
    test("a correct Raft passes with snapshots and restarts, and no file changes", async () => {
      const src = labWith();
      const before = filesOf(src);
      const { stdout, stderr } = await fuzz(src, "--runs=3", "--json");
      const { verdict, certificates, faults } = JSON.parse(stdout);
      expect(verdict, stderr).toBe("holds");
      expect(certificates.certified).toBe(3);
      expect(faults.restart).toBeGreaterThan(0);
      expect(stdout).toContain("InstallSnapshotRequest");
      expect(filesOf(src)).toEqual(before);
    });

    test.each([
      ["relative paths", "../"],
      ["GOPATH", ""],
      ["the path of a lost go.mod", "6.824/src/"],
    ])("the lab of 2020 may import by %s", async (_, prefix) => {
      const src = labWith([/"standin\//g, `"${prefix}`]);
      rmSync(join(src, "go.mod"));
      renameSync(join(src, "raft1"), join(src, "raft"));
      const { stdout, stderr } = await fuzz(src, "--runs=1", "--for=1s");
      expect(stdout, stderr).toMatch(/^progress +passed/m);
    });

    test("--keep-going lists a rule that another one hides", async () => {
      const names = ["one vote in a term", "a follower stores its entries"];
      const edits = REMOVED_RULES.flatMap(([name, , edits]) => (names.includes(name) ? edits : []));
      const args = ["--keep-going", "--runs=4", "--servers=3", "--scenarios=restart-all,rivals"];
      const { causes } = await fuzzSimulated(labWith(...edits), ...args);
      const named = JSON.stringify(causes);
      expect(named).toContain("VoteIsFree");
      expect(named).toContain("KeepsPromise");
      expect(causes[0].replay).toMatch(/fuzz --labrpc .* --scenarios \S+ --servers 3/);
    });

    test("a Raft may call itself, and add an entry of its own", async () => {
      const src = labWith(
        [/if peer == rf.me \{\s+continue\s+\}/, ""],
        ["votes := 1", "votes := 0"],
        [
          "rf.broadcast()\n}\n\nfunc (rf *Raft) broadcast",
          "rf.Log = append(rf.Log, Entry{Term: rf.Term})\nrf.save()\n$&",
        ],
      );
      const { stdout, stderr } = await fuzz(src, "--runs=2");
      expect(stdout, stderr).toMatch(/^PASSED/m);
    });

    test("until 2021, Make may apply the placeholder of its log", async () => {
      const src = labWith(["go rf.tick()", "applyCh <- raftapi.ApplyMsg{CommandValid: true}\n$&"]);
      const { stdout, stderr } = await fuzz(src, "--runs=1", "--for=1s");
      expect(stdout, stderr).toMatch(/^progress +passed/m);
      expect(stdout).not.toContain("FAILED");
    });

    test("since 2026, a Raft may annotate the tester's timeline", async () => {
      const src = labWith(["go rf.tick()", 'tester.Annotate("server", "started", "")\n$&']);
      cpSync(join(import.meta.dirname, "lab-2026"), src, { recursive: true });
      const { verdict } = await fuzzSimulated(src, "--runs=1", "--servers=3", "--scenarios=none");
      expect(verdict).toBe("holds");
    });

    test("entries that cannot be read accuse nobody", async () => {
      const src = labWith(
        [/(Entries +)\[\]Entry/, "$1map[int][]Entry"],
        ["range args.Entries", "range args.Entries[0]"],
        ["rf.commit, entries}", "rf.commit, map[int][]Entry{0: entries}}"],
      );
      const { exitCode, stdout, stderr } = await fuzz(src, "--runs=1", "--for=1s");
      expect([exitCode, stdout + stderr]).toEqual([
        2,
        expect.stringContaining("cannot be entries"),
      ]);
    });

    test("a Raft that ends at its start is not tried in the user's folder", async () => {
      const opensLog =
        'func init() { if _, err := os.Create("raft1/raft.go"); err != nil { panic(err) } }';
      const src = labWith(['"sync"', '"os"\n"sync"'], ["type Entry struct", `${opensLog}\n$&`]);
      const before = filesOf(src);
      const args = ["fuzz", "--labrpc=.", "--runs=1", "--out", join(folder, "runs")];
      const { exitCode, stderr } = await lockstepAgain(args, { cwd: src });
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining("raft1/raft.go")]);
      expect(filesOf(src)).toEqual(before);
    });

    test("a Raft that saves nothing is not restarted", async () => {
      const src = labWith(["rf.persister.Save(state.Bytes(), rf.snapshot)", ""]);
      const { stdout, exitCode } = await fuzz(src, "--runs=1");
      expect([exitCode, stdout]).toEqual([0, expect.stringContaining("No server was restarted")]);
    });

    test("Start may take a type of the author's, but must exist", async () => {
      const ownType: Edit = [") raftapi.Raft {", ") *Raft {"];
      const start = "func (rf *Raft) Start(command interface{})";
      const typed = labWith(ownType, [
        start,
        "type Any interface{}\nfunc (rf *Raft) Start(command Any)",
      ]);
      expect((await fuzz(typed, "--runs=1", "--for=1s")).stdout).toMatch(/^progress +passed/m);
      const { exitCode, stderr } = await fuzz(
        labWith(ownType, [") Start(", ") Begin("]),
        "--runs=1",
      );
      expect([exitCode, stderr]).toEqual([2, expect.stringContaining("has no method Start")]);
    });

    test("a Raft that does not compile gets Go's message", async () => {
      const { exitCode, stderr } = await fuzz(labWith(["votes := 1", "votes = 1"]));
      expect([exitCode, stderr]).toEqual([
        2,
        expect.stringMatching(/raft.go:\d+.*undefined: votes/),
      ]);
    });

    test("finds a wrong term after a snapshot", () => {
      const src = labWith(["{{Term: args.LastIncludedTerm}}", "{{}}"]);
      return expectFinding(src, /KeepsPromise|ClaimsOwnLog/, "--scenarios=snapshot,snapshot");
    });

    test.each(thin(REMOVED_RULES, 10))(
      "finds a removed rule: %s, by %s",
      (rule, scenario, edits) => {
        const { of, plays, options } = OTHER_SEARCHES[rule] ?? USUAL_SEARCH;
        const scenarios = `--scenarios=${Array(plays).fill(scenario).join()}`;
        const src = labWith(...edits);
        // A snapshot also saves the log, and so can hide that an entry was not stored.
        const snapshots = `--snapshot-every=${scenario.includes("snapshot") ? 3 : 0}`;
        return expectRate({ least: 2, of }, async (count) => {
          const args = [scenarios, snapshots, ...options, `--runs=${count}`];
          return (await fuzzSimulated(src, ...args)).runs.filter(isUnsafe).length;
        });
      },
    );

    const COMMITS_OLD_TERM: Edit = [" && rf.termAt(index) == rf.Term", ""];

    test("a failure gets a schedule", async () => {
      const src = labWith(COMMITS_OLD_TERM);
      const { replays } = await fuzzSimulated(src, "--servers", "3", "--workers=1");
      const [{ failure, command, scenarios }] = replays;
      expect(failure).toBe("EntryIsOfThisTerm");
      expect(command).toContain(scenarios.join());
    });

    // About 9 of 10 do. Even at 80 %, chance fails this less than once in 10,000 times.
    test("the command of a schedule fails again in at least 3 of its 10 runs", async () => {
      const src = labWith(COMMITS_OLD_TERM);
      // A free search may meet this bug by luck, in a scenario that seldom shows it again.
      const scenarios = `--scenarios=${Array(3).fill("stop-before-commit").join()}`;
      const args = [scenarios, "--servers=3", "--runs=2", "--keep-going"];
      const [{ command }] = (await fuzzSimulated(src, ...args)).replays;

      const words: string[] = command.split(" --json ")[1].replaceAll("'", "").split(" ");
      const again = await fuzzSimulated(src, ...words.filter((word) => word !== "--keep-going"));
      expect(again.runs).toHaveLength(10);
      expect(again.judges.messages.violated).toBeGreaterThanOrEqual(3);
    });

    const hasSynctest = spawnSync("go", ["list", "testing/synctest"]).status === 0;
    test.each<[string, Edit, boolean]>([
      [
        "sleeps with its lock",
        ["rf.save() // the entries", "time.Sleep(2 * time.Millisecond)\n$&"],
        hasSynctest,
      ],
      [
        "waits on a global channel",
        [/(func Make.*\n)/, "var never = make(chan int)\n$1go func() { <-never }()\n"],
        false,
      ],
      [
        "later waits on one",
        [/(func .* campaign.*\n)/, "var never = make(chan int)\n$1go func() { <-never }()\n"],
        false,
      ],
      [
        "spins",
        ["votes := 1", "$&\nfor at := time.Now(); time.Since(at) < time.Millisecond; {}"],
        false,
      ],
    ])("a Raft that %s passes, in the time that it allows", async (_, change, isSimulated) => {
      const report = await fuzzSimulated(
        labWith(change),
        "--runs=1",
        "--scenarios=bad-links,partition",
      );
      expect(report).toMatchObject({ verdict: "holds", runs: [{ isSimulated }] });
    });

    test.each<[string, Edit, RegExp]>([
      [
        "a panic",
        ["rf.Log[index-rf.Base:], index, snapshot", "rf.Log[index+1000:], index, snapshot"],
        /n\d panicked at raft.go:\d+ \(Snapshot\): runtime error: slice bounds.*\(NeverExits\)/,
      ],
      [
        "a data race",
        [/(GetState\(\) \(int, bool\) \{)\s+rf.mu.Lock\(\)\s+defer rf.mu.Unlock\(\)/, "$1"],
        /n\d has a data race: .*a read at raft.go:\d+ \(GetState\).*\(NeverRaces\)/,
      ],
      [
        "a deadlock",
        [
          "applyCh <- *message",
          "rf.mu.Lock()\ntime.Sleep(time.Millisecond)\napplyCh <- *message\nif message.CommandIndex == 2 { select {} }\nrf.mu.Unlock()",
        ],
        /GetState of n\d does not return[\s\S]*select \(no cases\) at raft.go:\d+ \(apply\)/,
      ],
      [
        "a skipped index",
        ["CommandIndex: rf.applied}", "CommandIndex: rf.applied + 1}"],
        /n\d sent index 2 on applyCh, but index 1 was next.*\(KeepsInterface\)/,
      ],
    ])("reports %s with its place", (_, bug, finding) =>
      expectFinding(labWith(bug), finding, "--runs=2", "--scenarios=partition,bad-links"),
    );
  },
);
