import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CommandError } from "../../src/cli/command.ts";
import { verifyCommand } from "../../src/cli/verify.ts";
import { readCertificates } from "../../trace-check/search/certificate-file.ts";
import { KernelRun } from "../../trace-check/search/tlc/kernel-run.ts";
import {
  type Execution,
  findExecutions,
  verify as runKernel,
} from "../../trace-check/verify-files.ts";
import { nightly } from "../nightly.ts";
import { committed, filesOf, HEADER } from "../trace-check/handlers/lines.ts";
import { check } from "../trace-check/reports/run-check.ts";
import { TLC_MILLISECONDS, tlcForTests } from "../trace-check/tlc.ts";

const folder = mkdtempSync(join(tmpdir(), "lockstep-verify-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(name: string, lines: readonly unknown[]): string {
  writeFileSync(join(folder, name), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  return join(folder, name);
}

async function verify(...args: readonly string[]) {
  let text = "";
  const io = {
    stdout: (more: string) => {
      text += more;
    },
    stderr: () => {},
    env: process.env,
    color: false,
  };
  try {
    return { exitCode: await verifyCommand.run(args, io), text };
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { exitCode: error.exitCode, text: error.message };
  }
}

/** Checks traces, and returns the file with their certificates. */
async function certificateOf(name: string, ...args: readonly string[]): Promise<string> {
  const file = join(folder, `${name}.certificate`);
  expect((await check(...args, "--certificate", file, "--require-certificate")).exitCode).toBe(0);
  return file;
}

const trace = write("run.ndjson", [HEADER, ...committed]);
let certificate = "";
beforeAll(async () => {
  certificate = await certificateOf("run", trace);
});

test("the certificate that check writes is accepted, also after the trace has moved", async () => {
  const moved = join(folder, "moved.ndjson");
  copyFileSync(trace, moved);
  expect(await verify(moved, certificate)).toEqual({
    exitCode: 0,
    text: expect.stringMatching(
      /^CERTIFIED {2}\S+moved.ndjson: \d+ steps of SafeRaft; \d+ of \d+ values unread\n$/,
    ),
  });
});

test("it does not fit a trace in which a follower has another command", async () => {
  const lines = readFileSync(trace, "utf8").split("\n");
  const changed = join(folder, "changed.ndjson");
  writeFileSync(
    changed,
    lines.with(4, lines[4]?.replaceAll("set x 2", "set x 9") ?? "").join("\n"),
  );
  const { exitCode, text } = await verify("--json", changed, certificate);
  expect(exitCode).toBe(1);
  expect(JSON.parse(text)).toMatchObject({
    certified: false,
    traces: [{ certified: false, line: 5 }],
  });
});

test("one file has the certificates of several executions, and each execution needs one", async () => {
  mkdirSync(join(folder, "all"));
  for (const [position, { lines }] of filesOf([HEADER, ...committed]).entries())
    write(`all/${position}.ndjson`, lines);
  write("all/short.ndjson", [HEADER, ...committed.slice(0, 3)]);
  const all = await certificateOf("all", join(folder, "all"));
  expect((await verify(join(folder, "all"), all)).text.match(/^CERTIFIED/gm)).toHaveLength(2);
  write("all/shorter.ndjson", [HEADER, ...committed.slice(0, 2)]);
  expect(await verify(join(folder, "all"), all)).toEqual({
    exitCode: 1,
    text: expect.stringContaining("shorter.ndjson:1  the file has no certificate"),
  });
});

test("it prints the table of names, and the kernel applies only that table", async () => {
  const spelled = join(folder, "spelled.ndjson");
  writeFileSync(spelled, readFileSync(trace, "utf8").replaceAll("votedFor", "voted_for"));
  const own = await certificateOf("spelled", spelled);
  expect((await verify(spelled, own)).text).toContain("read as votedFor: the state voted_for");
  expect((await verify(spelled, certificate)).text).toContain("does not say what voted_for");
});

test.each([
  ["is empty", () => "", 2, "it has no certificate"],
  ["is cut inside a line", (text: string) => text.slice(0, -4), 2, "the line is not JSON"],
  [
    "is a trace",
    () => readFileSync(trace, "utf8"),
    2,
    "neither the header of a certificate nor a move",
  ],
  [
    "has another version",
    (text: string) => text.replace('"version":2', '"version":3'),
    2,
    "only versions 1 and 2",
  ],
  [
    "is huge",
    (text: string) => text + `["${"x".repeat(1000)}"]\n`.repeat(11_000),
    2,
    "far longer than its trace",
  ],
  [
    "has very many steps",
    (text: string) => text + '["StepDown",3]\n'.repeat(210_000),
    1,
    "far longer than its trace",
  ],
  [
    "has no start",
    (text: string) => text.replace('"start"', '"other"'),
    1,
    "the certificate is damaged",
  ],
  [
    "begins with a huge log",
    (text: string) => text.replace('"committed":[]', '"committed":[[1,2000000000]]'),
    1,
    "a log begins with more than",
  ],
])("a certificate that %s gets a clear error", async (_, change, exitCode, problem) => {
  const damaged = join(folder, "damaged.certificate");
  writeFileSync(damaged, change(readFileSync(certificate, "utf8")));
  expect(await verify(trace, damaged)).toEqual({
    exitCode,
    text: expect.stringContaining(problem),
  });
});

test.each([
  ["a missing certificate", () => [trace, join(folder, "none")], "none"],
  ["a missing trace", () => [join(folder, "none.ndjson"), certificate], "none.ndjson"],
  ["one path", () => [trace], "name a trace and its certificate"],
  ["a step trace", () => ["spec/examples", certificate], "is its own certificate"],
])("%s is bad input", async (_, args, problem) => {
  expect(await verify(...args())).toEqual({ exitCode: 2, text: expect.stringContaining(problem) });
});

const tlc = tlcForTests();

// `npm test` has TLC take the steps of handler traces in test/trace-check/handlers/samples.test.ts.
nightly.each([
  ["test/peers/recorded/hashicorp-clients.ndjson.gz"],
  ["test/peers/recorded/openraft.ndjson.gz"],
  ["test/peers/recorded/hashicorp-wire.ndjson.gz"],
  ["test/trace-check/etcd-raft/unchanged/random-003.ndjson.gz", "--from", "etcd-raft"],
])(
  "TLC confirms the certificate of %s",
  { timeout: TLC_MILLISECONDS },
  async (file, ...options) => {
    const { exitCode, text } = await verify(
      "--engine",
      "tlc",
      file,
      await certificateOf("peer", file, ...options),
    );
    expect({ exitCode, text }).toEqual({
      exitCode: 0,
      text: expect.stringContaining("confirmed by TLC"),
    });
  },
);

nightly(
  "TLC notices each kind of value that the compiled spec gets wrong",
  { timeout: TLC_MILLISECONDS },
  async () => {
    const [execution] = await findExecutions([{ file: trace }]);
    const [own] = await readCertificates({ file: certificate }, 1_000_000);
    const runWithWrong = async (wrong: string) => {
      const run = new KernelRun();
      const read = run.read.bind(run);
      run.read = (name, server, index, value) =>
        read(name, server, index, name === wrong ? Number(value) + 1 : value);
      expect(
        (await runKernel(execution as Execution, own as NonNullable<typeof own>, run)).isCertified,
      ).toBe(true);
      return run.run(wrong);
    };
    const kinds = ["nothing", "currentTerm", "votedFor", "commitIndex", "lastIndex", "committed"];
    expect(await tlc().confirm?.(await Promise.all(kinds.map(runWithWrong)))).toEqual(
      kinds.map((kind) => kind === "nothing"),
    );
  },
);

test("check says that it has not given a wire trace to TLC", async () => {
  const wire = "test/peers/recorded/hashicorp-wire.ndjson.gz";
  const note = "TLC has not checked the wire traces";
  expect((await check(wire, "--engine", "tlc")).stdout).toContain(note);
  expect((await check(wire)).stdout).not.toContain(note);
});
