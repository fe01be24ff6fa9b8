/** What the pages of each release show still works with today's program. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../src/fuzz/cluster/network/ports.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { lockstepAgain, MAIN, runProgram } from "../../cli/program.ts";
import {
  type Block,
  hasHistory,
  listCommands,
  RELEASES,
  splitWords,
  unpackRelease,
} from "./release.ts";

/** Of these commands, only the options are looked up. Each other one is run. */
const NOT_RUN = {
  "has a placeholder": /\[|\.\.\.| [A-Z]+\b(?!-)/,
  "searches or proves for long":
    /^(model|start|bench|cluster|compile)|^prove(?! AnySize)|\.cfg|^replay .*(MyModel|behaviours)/,
  "needs the reader's own work":
    /^exercise|^lab (test|grade)|--(maelstrom|labrpc|replay|history|from|read|mapping) |\.\/adapter| (node1|run|all|etcd\*?)\.|divergence\.svg/,
  "needs a cluster": /^(serve|client|restore|recover)/,
  "depends on the machine, or opens a browser": /^doctor|--open|^explore(?!.* --out)/,
};

/** The examples of a fault, and those of a question. */
const FAILS =
  /^check(?! --allow).*(votes-twice|old-reply|two-leaders|wire-old-disk)|^(fuzz|prove) .*--forget/;
const ASKS = /^check \S*(own-names|begins-late|without-log)\.ndjson$/;

function findExitCode(command: string): number {
  if (FAILS.test(command)) return 1;
  return ASKS.test(command) ? 2 : 0;
}

/** These read no file of the release, or are slow. So the first release that shows them runs them. */
const RUN_ONCE = /^(fuzz(?! --exec)|explore|lab|completions|prove)|--engine (tlc|both)/;
const done = new Set<string>();

/** Fits a command to the files at hand. */
function adapt(command: string): string {
  // The folder `traces` has a step trace, which gets no certificate.
  if (command.endsWith(".certificate"))
    return command.replace("traces/", "docs/examples/one-write.ndjson");

  // The folder has the release's own starting points, and the command overwrites no other text.
  if (command.startsWith("adapter ")) return command.replace("--out ", "--out new-");

  // A few runs show that a search works. An adapter's skeleton is a Raft of one server.
  if (!/^fuzz(?!.* --(forget|list))/.test(command)) return command;
  const short = `${command.replace(/ --(for|runs) \S+/g, "")} --runs 3`;
  return /--exec(?!.*--servers)/.test(short) ? `${short} --servers 1` : short;
}

describe.runIf(hasHistory).each(RELEASES)("release %s", (version, commit) => {
  let scratch: ReturnType<typeof makeScratchFolder>;
  let cwd: string;
  let blocks: readonly Block[];

  beforeAll(() => {
    scratch = makeScratchFolder("lockstep-released-");
    cwd = scratch.folder;
    blocks = unpackRelease(commit, cwd);
  });
  afterAll(() => scratch.remove());

  /** Starts a program that serves until the test ends. */
  function serve(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
    const child = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env } });
    const closed = once(child, "close");
    child.stderr.resume();
    onTestFinished(async () => {
      child.kill("SIGKILL");
      await closed;
    });
    return Promise.race([once(child.stdout, "data"), closed]).then(String);
  }

  /** Writes the program of the pages that has this text, and gives its file. */
  function writeProgram(part: string, change: (text: string) => string): string {
    const block = blocks.find(({ language, text }) => language === "js" && text.includes(part));
    expect(block, part).toBeDefined();
    const file = `${part.replace(/\W/g, "")}.mjs`;
    writeFileSync(join(cwd, file), change(block?.text ?? ""));
    return file;
  }

  test("each option of its commands is still there", async () => {
    const commands = blocks.flatMap(listCommands);
    expect(commands.length).toBeGreaterThan(10);
    for (const [name = "", ...words] of commands.map(splitWords)) {
      const { exitCode, stdout } = await lockstepAgain([name, "--help"]);
      expect.soft(exitCode, name).toBe(0);
      const options = words.flatMap((word) => /^--[a-z-]+/.exec(word) ?? []);
      for (const option of options) expect.soft(stdout.match(/--[a-z-]+/g), name).toContain(option);
    }
  });

  test("its commands give their verdicts", async () => {
    const ran = new Set<string>();
    for (const block of blocks) {
      for (const command of listCommands(block)) {
        const seen = RUN_ONCE.test(command) ? done : ran;
        if (seen.has(command) || Object.values(NOT_RUN).some((each) => each.test(command)))
          continue;
        seen.add(command);

        const folder = block.page.startsWith("docs/book/") ? join(cwd, "docs/book/specs") : cwd;
        const { exitCode, stdout, stderr } = await lockstepAgain(splitWords(adapt(command)), {
          cwd: folder,
        });
        const message = `${block.page}: ${command}\n${(stdout + stderr).slice(-400)}`;
        expect.soft(exitCode, message).toBe(findExitCode(command));
      }
    }
    expect(ran.size).toBeGreaterThan(2);
  });

  test("its example traces keep their verdicts", async () => {
    const traces = ["spec/examples", "docs/examples"]
      .filter((folder) => existsSync(join(cwd, folder)))
      .flatMap((folder) => readdirSync(join(cwd, folder)).map((name) => join(folder, name)))
      .filter((file) => file.endsWith(".ndjson"));
    expect(traces.length).toBeGreaterThan(0);
    for (const trace of traces) {
      const { exitCode } = await lockstepAgain(["check", trace], { cwd });
      expect.soft(exitCode, trace).toBe(findExitCode(`check ${trace}`));
    }
  });

  test("its three servers start, and serve a client", async () => {
    const ports = await freePorts(3);
    const env = {
      LOCKSTEP_SERVERS: ports.map((port, at) => `s${at + 1}=127.0.0.1:${port}`).join(),
    };
    const commands = new Set(
      blocks
        .flatMap(listCommands)
        .filter((each) => /^serve --cluster .* --folder s[123]$/.test(each)),
    );
    expect(commands.size).toBe(3);
    for (const command of commands) void serve([MAIN, ...splitWords(command)], env);

    const ask = (...words: string[]) =>
      lockstepAgain(["client", ...words], { env: { ...process.env, ...env } });
    await expect
      .poll(() => ask("put", "colour", "green"), { timeout: 200_000 })
      .toMatchObject({ exitCode: 0 });
    expect((await ask("get", "colour")).stdout).toContain("green");
  });

  test("its embedded counter and the counter's client run", async () => {
    const [port] = await freePorts(1);
    const move = (text: string) =>
      text.replace(":7101", `:${port}`).replace('folder: "s1"', 'folder: "counter"');
    expect(await serve([writeProgram("{ startServer }", move)])).toContain("answer: '5'");
    const { stdout } = await runProgram(
      process.execPath,
      [writeProgram("{ ClusterClient }", move)],
      { cwd },
    );
    expect(stdout).toMatch(/answer: '42'.*\n42\n/s);
  });

  if (version === "0.1.0") return;

  test("its job queue adds a repeated job once", async () => {
    const [raft, web] = await freePorts(2);
    const env = { SERVERS: `a=127.0.0.1:${raft}`, WEB: `${web}` };
    expect(await serve(["docs/examples/job-queue.mjs"], env)).toContain(`:${web}`);
    const request = {
      method: "POST",
      headers: { "idempotency-key": "order-17" },
      body: '{"work":"bill"}',
    };
    const add = async () => (await fetch(`http://127.0.0.1:${web}/add`, request)).json();
    expect([await add(), await add()]).toEqual([{ id: 1 }, { id: 1 }]);
  });

  if (version === "0.2.0") return;

  test("its call of the check in a test gives what the page expects", async () => {
    if (Number(version.split(".")[1]) >= 10) {
      const file = writeProgram("{ assertCertified }", (text) => text);
      expect(await runProgram(process.execPath, [file], { cwd })).toMatchObject({ exitCode: 0 });
      return;
    }

    const prelude =
      "const expect = (got) => ({ toMatchObject: (wanted) => console.log(JSON.stringify([got, wanted])) });";
    const file = writeProgram("{ checkTraces }", (text) => `${prelude}\n${text}`);
    const [got, wanted] = JSON.parse((await runProgram(process.execPath, [file], { cwd })).stdout);
    expect(got).toMatchObject(wanted);
  });
});
