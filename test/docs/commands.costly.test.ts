/** Every command that a page shows is run: here in a folder of its own, or by the test that is named. */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { delimiter, join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { lockstepAgain, MAIN } from "../cli/program.ts";
import { isLong, sampled } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { PAGES, ROOT, readDocument } from "./documents.ts";

/** The tests that run commands as the pages have them, or with ports and folders of their own. */
const ELSEWHERE: readonly (readonly [command: RegExp, test: string])[] = [
  [/^npm (start|test|install)\b/, "test/cli/package.costly.test.ts"],
  [/^npx lockstep check .*node_modules/, "test/cli/package.costly.test.ts"],
  [/^npx lockstep check --from etcd-raft/, "test/trace-check/etcd-raft/etcd-raft.costly.test.ts"],
  [/^node lockstep\.mjs /, "test/cli/ci/single-file.costly.test.ts"],
  [/^cp \/path\/to\/lockstep|^mkdir -p \.github/, "test/cli/ci/action.costly.test.ts"],
  [/^npx lockstep check traces\/$/, "test/cli/package.costly.test.ts"],
  [/^npx lockstep model (Smoke|ForgetVoteIsFree|--list)/, "test/cli/lockstep.costly.test.ts"],
  [
    /^npx lockstep .*(My(Model|Scenario|Bounds)|Small)\b/,
    "test/tla/model-check/custom-models.costly.test.ts",
  ],
  [
    /^cd docs\/book|^npx lockstep (exercise |.*\bCopies\.)/,
    "test/docs/book/commands.mocked.costly.test.ts",
  ],
  [/^java .* MCFirst\w*$/, "test/spec/standard-tools.costly.test.ts"],
  [/^npx lockstep model First\b/, "test/spec/first/command.costly.test.ts"],
  [/^tlapm | --engine tlaps/, "test/prove/tlaps/proofs.test.ts"],
  [/^java -cp tla2tools/, "test/docs/book/plain-tlc.long.test.ts"],
  [/^openssl |^curl --cacert|--tls-authority/, "test/cli/certificates.costly.test.ts"],
  [/^curl -L .*Idempotency-Key/, "test/server/endpoints/http-api.test.ts"],
  [
    /^export LOCKSTEP_SERVERS|^npx lockstep (serve|client add)/,
    "test/docs/cluster-by-hand.costly.test.ts",
  ],
  [/^npx lockstep prove (Raft|Availability|PreVote)$/, "test/prove/prover/proofs.costly.test.ts"],
  [/^npx lockstep prove AnySizeProof/, "test/docs/book/broken-designs.test.ts"],
  [/^npx lockstep prove Raft --forget/, "test/prove/prover/forgotten-rules.costly.test.ts"],
  [/^npx lockstep prove Code\b/, "test/prove/code-proof/whole-proof.costly.test.ts"],
  [/^npx lockstep recover/, "test/server/advice.costly.test.ts"],
  [/^npx lockstep restore /, "test/cli/serve-restore.costly.test.ts"],
  [/^LOCKSTEP_MEASURE=.* test\/mutants/, "test/mutants/mutants.costly.test.ts"],
  [/^npm run test:mutations/, "test/mutants/random/mutations.test.ts"],
  [/^npm run test:code-proof/, "test/mutants/proof/rewrites.test.ts"],
  [/^npx lockstep check --history/, "test/cli/check-history.test.ts"],
  [/^npx lockstep fuzz --labrpc/, "test/fuzz/labrpc/command.test.ts"],
  [/^npx lockstep fuzz --maelstrom/, "test/cli/fuzz-maelstrom.costly.test.ts"],
  [/^python3 -m pytest .*test_chaos/, "test/loggers/chaos/scripts.costly.test.ts"],
  [/^go mod |^cargo add /, "test/loggers/packages/wrappers.test.ts"],
  [/^go build -C test\/peers|^cargo install/, "test/peers/findings.long.test.ts"],
  [/^go build|^lockstep check traces$/, "test/peers/etcd-raft.costly.test.ts"],
];

/** The blocks of commands; those with their output are held by readme.test.ts. */
function blocksOf(page: string): readonly string[] {
  const blocks = readDocument(page).matchAll(/^ *```sh\n([\s\S]*?)^ *```$/gm);
  return [...blocks]
    .map(([, text = ""]) => text.replaceAll(/ *\\\n */g, " "))
    .filter((text) => !text.startsWith("#!"));
}

function commandsOf(block: string): readonly string[] {
  return block
    .split("\n")
    .map((line) => line.replace(/ +# .*$/, "").trim())
    .filter((line) => line !== "");
}

/** `.ci/run` makes fewer behaviors and runs than the page does. */
function shortened(words: readonly string[]): readonly string[] {
  if (isLong) return words;
  if (words.join(" ") === "fuzz") return ["fuzz", "--runs", "10"];
  return words.map((word, place) => (words[place - 1] === "--simulate" ? "5" : word));
}

const isElsewhere = (command: string) => ELSEWHERE.some(([pattern]) => pattern.test(command));

/** What is left to be run here, each once, in the order of the pages. */
const COMMANDS = [...new Set(PAGES.flatMap(blocksOf).flatMap(commandsOf))].filter(
  (command) => !isElsewhere(command),
);

/** Each starts TLC, as other commands of the pages do. */
const SLOW = /^npx lockstep (check --allow |model Safe)/;

describe.skipIf(process.platform === "win32")("every command of the pages", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;

  beforeAll(() => {
    folder = makeTemporaryFolder();
    const npx = join(folder, "npx");
    writeFileSync(npx, `#!/bin/sh\nshift\nexec "${process.execPath}" "${MAIN}" "$@"\n`);
    chmodSync(npx, 0o755);
    symlinkSync(join(ROOT, "spec"), join(folder, "spec"));
    symlinkSync(join(ROOT, "docs"), join(folder, "docs"));
    mkdirSync(join(folder, "traces"));
    const example = join(ROOT, "spec", "examples", "election.ndjson");
    copyFileSync(example, join(folder, "traces", "a.ndjson"));
    const PATH = `${folder}${delimiter}${process.env.PATH ?? ""}`;
    env = { ...process.env, PATH };
  });

  sampled(COMMANDS, (command) => !SLOW.test(command))("%s", async (command) => {
    const words = command.split(" ");
    // What no shell has a part in needs no process of its own.
    if (words[0] === "npx" && words.every((word) => /^[\w./,=:-]+$/.test(word))) {
      const { exitCode, stdout, stderr } = await lockstepAgain([...shortened(words.slice(2))], {
        cwd: folder,
        env,
      });
      expect(exitCode, stdout + stderr).toBe(0);
      return;
    }
    const { status, stdout, stderr } = spawnSync("sh", ["-c", command], {
      cwd: folder,
      env,
      encoding: "utf8",
    });
    expect(status, stdout + stderr).toBe(0);
  });

  test("is run by a test that is there, where it is not run here", () => {
    for (const [, file] of ELSEWHERE) expect(existsSync(join(ROOT, file)), file).toBe(true);
    const commands = PAGES.flatMap(blocksOf).flatMap(commandsOf);
    const unused = ELSEWHERE.filter(([pattern]) => !commands.some((each) => pattern.test(each)));
    expect(unused).toEqual([]);
  });
});

/** `lockstep COMMAND --option`, within a sentence or a table. */
const NAMED = /`(?:npx )?lockstep ([a-z][a-z-]*)([^`\n]*)`/g;

test("a command that a sentence names is there, with its options", async () => {
  const named = new Map<string, Set<string>>();
  for (const page of PAGES) {
    for (const [, command = "", rest = ""] of readDocument(page).matchAll(NAMED)) {
      const options = named.get(command) ?? new Set();
      for (const [option] of rest.matchAll(/--[a-z][a-z-]*/g)) options.add(option);
      named.set(command, options);
    }
  }
  expect(named.size).toBeGreaterThan(10);
  for (const [command, options] of named) {
    const { exitCode, stdout } = await lockstepAgain([command, "--help", "--verbose"]);
    expect(exitCode, command).toBe(0);
    for (const option of options) expect(stdout, `lockstep ${command}`).toContain(option);
  }
});
