/** The long cases of proofs.test.ts. Only `npm run test:tlaps` runs them. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { forgetRule } from "../../../src/prove/tlaps/forget.ts";
import { readTlapsProof, TLAPS_PROOFS } from "../../../src/prove/tlaps/proof.ts";
import { checkModule } from "../../../src/prove/tlaps/tlapm.ts";
import { runProgram } from "../../cli/program.ts";
import { LOST } from "./proofs.setup.ts";
import { lacksTlapm, prove, writeModules } from "./tools.ts";

/** The same for a sample of the rules of SafeRaft and SafeClients. */
const LOST_IN_SAFE_RAFT = [
  ["VoteIsFree", "SafeServerActions", "RecordVoteEffect", "<1> VoteEffect"],
  ["MayApply", "SafeServerActions", "BookEffect", "<1>7."],
  ["KeepsPromise", "SafeFollowerActions", "DropEffect", "<1> PromiseLaw"],
  ["SnapshotMatchesLog", "SafeFollowerActions", "SnapshotEffect", "<2> HasCommitted"],
  ["LogIsUpToDate", "SafePromiseInduction", "KeepsAcknowledged", "<3> LastTerm"],
  ["AllServersHold", "SafeDecisionFacts", "SafeCounts", "<2> ~"],
  ["TermOfElection", "SafeDecisionFacts", "NoOwnEntry", "<1> QED"],
  ["NewVotersAgree", "SafeChangeFacts", "QuorumDecides", "IsQuorum"],
  ["PreviousElects", "SafeChangeFacts", "WinnersDecide", "<1> QED"],
  ["QuorumsMeet", "SafeLeaderActions", "ChangeIsTested", "<1> QED"],
  ["OwnTermIsCommitted", "SafeLeaderActions", "ChangeEffect", "<1> OwnTerm"],
  ["MayGoBack", "SafeLeaderActions", "ChangeEffect", "<1> FollowsRules"],
  ["LatestChangeIsCommitted", "SafeLeaderActions", "ChangeEffect", "<1> IsNextChange"],
  ["LeaderIsConfirmed", "SafeClientInduction", "Serving", "<2> PICK c"],
  ["RefusedStaysOut", "SafeClientInduction", "Carrying", "PROVE"],
] as const;

beforeAll(() => {
  if (lacksTlapm) throw new Error("tlapm is not on the PATH. See spec/tlaps/README.md.");
});

describe("tlapm", { timeout: 3_600_000 }, () => {
  test.each([...TLAPS_PROOFS])("proves %s alone, by the command of the README", async (_, file) => {
    const [command = ""] = /^tlapm .*/m.exec(readFileSync("spec/tlaps/README.md", "utf8")) ?? [];
    const env = {
      ...process.env,
      OCAMLRUNPARAM: "s=8M,o=400",
      TLAPM_CACHE_DIR: writeModules({}),
    };
    const { exitCode, stderr } = await runProgram("sh", ["-c", command], {
      cwd: dirname(file),
      env,
    });
    expect(exitCode, stderr).toBe(0);
    for (const { name } of readTlapsProof(file).filter(({ needsCheck }) => needsCheck))
      expect(stderr).toMatch(new RegExp(`/${name}\\.tla.*\\n.*All [1-9]\\d* obligations? proved`));
  });

  test.each(["", "OMITTED", "OBVIOUS"])(
    "believes no false lemma of another module: %s",
    async (proof) => {
      const folder = writeModules({
        Base: `LEMMA L == FALSE ${proof}`,
        T: "EXTENDS Base\nTHEOREM FALSE BY L",
      });
      expect(await prove([join(folder, "T.tla")])).toEqual({
        exitCode: 1,
        text: expect.stringMatching(/NOT PROVED .*Base\.tla:2/),
      });
    },
  );

  const cases = [...LOST, ...LOST_IN_SAFE_RAFT];
  test.each(cases)("without %s, loses a step of %s", async (rule, name, lemma, step) => {
    const modules = readTlapsProof(
      TLAPS_PROOFS.get(/^Safe/.test(name) ? "SafeRaft" : "Raft") ?? "",
    );
    const text = modules.find((each) => each.name === name)?.text ?? "";
    const by = text.indexOf(" BY ", text.indexOf(step, text.indexOf(` ${lemma} ==`)));
    const line = text.slice(0, by).split("\n").length;
    const library = execFileSync("tlapm", ["--where"], { encoding: "utf8" }).trim();
    const PATH = join(library, "..", "backends", "bin") + delimiter + process.env.PATH;
    // z3 gets a limit of work, so that a busy machine cannot lose the step.
    const flags = [
      "--solver",
      'z3 -smt2 -v:0 AUTO_CONFIG=false smt.MBQI=true rlimit=2000000 "$file"',
    ];
    const run = {
      env: { ...process.env, PATH },
      lines: [line, line],
      isOnlySmt: true,
      flags,
    } as const;
    expect((await checkModule(name, modules, run)).failed).toEqual([]);
    expect((await checkModule(name, forgetRule(modules, rule) ?? [], run)).failed).toMatchObject([
      { line },
    ]);
  });
});
