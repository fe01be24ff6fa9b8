/** Which z3 runs. A server on loopback is the index, and a shell script is the z3 in its wheel. */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { chooseZ3 } from "../../../src/cli/z3.ts";
import { locateZ3, Solver } from "../../../src/prove/prover/solver.ts";
import { makeScratchFolder } from "../../../src/support/scratch.ts";
import { zipOf } from "../../../src/support/zip.ts";
import { findNativeZ3, locateNativeZ3 } from "../../../src/tla/setup/z3.ts";
import { Z3_BUILDS, Z3_VERSION } from "../../../src/tla/setup/z3-wheel.ts";
import { lockstepAgain } from "../../cli/program.ts";
import { hasJava } from "../../support/java.ts";
import { type Answer, serve } from "./file-server.ts";

const MACHINE = `${process.platform}-${process.arch}`;
const WHEEL = `z3_solver-${Z3_VERSION}.0-py3-none-test.whl`;
const PROGRAM = `z3-${Z3_VERSION}-${MACHINE}`;

let folder: string;

beforeEach(() => {
  const scratch = makeScratchFolder("lockstep-z3-");
  folder = scratch.folder;
  mkdirSync(join(folder, "bin"));
  return scratch.remove;
});

function plant(name: string, lines: string): string {
  const file = join(folder, "bin", name);
  writeFileSync(file, `#!/bin/sh\n${lines}\n`, { mode: 0o755 });
  return file;
}

const sayVersion = (version: string) => `echo "Z3 version ${version} - 64 bit"`;

/** A wheel whose z3 runs these lines, and the digests that pin it. */
function wheelWith(lines: string) {
  const program = `#!/bin/sh\n${lines}\n`;
  const bytes = zipOf(new Map([["z3_solver.data/data/bin/z3", program]]));
  const digest = (data: string | Buffer) => createHash("sha256").update(data).digest("hex");
  const build = { tag: "test", megabytes: 1, wheel: digest(bytes), program: digest(program) };
  return { bytes, builds: { [MACHINE]: build } };
}

const { bytes: GOOD, builds } = wheelWith(sayVersion(Z3_VERSION));

async function serverFor(answer: Answer) {
  const server = await serve(answer);
  onTestFinished(server.close);
  return server;
}

/** An index that lists another wheel, and then this one. */
function indexWith(wheel: Buffer, link = `../../files/${WHEEL}`): Answer {
  return (response) => {
    const page = `<a href="/other.whl">other</a> <a href="${link}#sha256=00">${WHEEL}</a>`;
    if (response.req.url === "/simple/z3-solver/") response.end(page);
    else if (response.req.url === `/files/${WHEEL}`) response.end(wheel);
    else response.writeHead(404).end();
  };
}

const unavailable: Answer = (response) => response.writeHead(503).end();

/** A machine with an empty cache, the planted programs, and this index. */
function machine(index: { url: string }, more: Record<string, string> = {}) {
  return {
    HOME: folder,
    LOCKSTEP_CACHE: join(folder, "cache"),
    PATH: join(folder, "bin"),
    LOCKSTEP_PYPI_INDEX: `${index.url}/simple`,
    ...more,
  };
}

const cached = () => ({ program: join(folder, "cache", PROGRAM), from: "cache" });
const noneBecause = (why: RegExp) => ({ why: expect.stringMatching(why) });

describe("a native z3", () => {
  test("is fetched from the index, and then found in the cache", async () => {
    const index = await serverFor(indexWith(GOOD));
    const lines: string[] = [];
    const options = { env: machine(index), builds, onProgress: (line: string) => lines.push(line) };
    expect(await findNativeZ3(options)).toMatchObject({ canBeFetched: true });
    const both = await Promise.all([locateNativeZ3(options), locateNativeZ3(options)]);
    expect(both).toEqual([cached(), cached()]);
    expect(lines.join("\n")).toMatch(/fetching z3 5.*100 %/s);
    const requests = index.requests();
    expect(await locateNativeZ3(options)).toEqual(cached());
    expect(index.requests()).toBe(requests);
  });

  test("that was changed in the cache is never run, and is fetched again", async () => {
    const options = { env: machine(await serverFor(indexWith(GOOD))), builds };
    await locateNativeZ3(options);
    writeFileSync(cached().program, `#!/bin/sh\n: > '${folder}/ran'\n${sayVersion(Z3_VERSION)}`);
    expect(await findNativeZ3(options)).toMatchObject({ canBeFetched: true });
    expect(await locateNativeZ3(options)).toEqual(cached());
    expect(readdirSync(folder)).not.toContain("ran");
  });

  test("never comes from a wheel with another SHA-256", async () => {
    const index = await serverFor(indexWith(wheelWith("echo unsat").bytes));
    const found = await locateNativeZ3({ env: machine(index), builds });
    expect(found).toMatchObject(noneBecause(/gave another file than expected/));
    expect(readdirSync(join(folder, "cache"))).toEqual([`${PROGRAM}.failed`]);
  });

  test("that does not run on this machine is not used, and not fetched again", async () => {
    const wheel = wheelWith("exit 127");
    const index = await serverFor(indexWith(wheel.bytes));
    const options = { env: machine(index), builds: wheel.builds, insists: true };
    for (const _ of [1, 2]) {
      expect(await locateNativeZ3(options)).toMatchObject(noneBecause(/does not run/));
    }
    expect(index.requests()).toBe(2);
  });

  test("of the PATH is used only in a tested version, and that of LOCKSTEP_Z3 in any", async () => {
    const index = await serverFor(indexWith(GOOD));
    const locate = (more = {}) => locateNativeZ3({ env: machine(index, more), builds });
    const program = plant("z3", sayVersion(Z3_VERSION));
    expect(await locate()).toEqual({ program, from: "PATH" });
    plant("z3", sayVersion("4.8.12"));
    expect(await locate({ LOCKSTEP_Z3: program })).toEqual({ program, from: "LOCKSTEP_Z3" });
    expect(await locate({ LOCKSTEP_Z3: "wasm" })).toMatchObject(noneBecause(/is wasm/));
    expect(index.requests()).toBe(0);
    expect(await locate()).toEqual(cached());
  });

  test("is pinned for the usual machines, and another machine fetches nothing", async () => {
    for (const system of ["linux", "darwin", "win32"]) {
      expect(Object.keys(Z3_BUILDS)).toEqual(
        expect.arrayContaining([`${system}-x64`, `${system}-arm64`]),
      );
    }
    const found = await locateNativeZ3({ env: machine(await serverFor(unavailable)), builds: {} });
    expect(found).toMatchObject({ ...noneBecause(/is pinned for/), canBeFetched: false });
  });

  test("comes from the index of PIP_INDEX_URL, whose password no other host gets", async () => {
    const logins: (string | undefined)[] = [];
    const noting = (answer: Answer) =>
      serverFor((response, number) => {
        logins.push(response.req.headers.authorization);
        answer(response, number);
      });
    const files = await noting(indexWith(GOOD));
    const index = await noting(indexWith(GOOD, `${files.url}/files/${WHEEL}`));
    const PIP_INDEX_URL = `${index.url.replace("//", "//ci:SECRET@")}/simple/`;
    const env = machine(index, { LOCKSTEP_PYPI_INDEX: "", PIP_INDEX_URL });
    expect(await locateNativeZ3({ env, builds })).toEqual(cached());
    expect(logins).toEqual([`Basic ${btoa("ci:SECRET")}`, undefined]);
  });

  test("comes by pip if nothing else works, and no message shows a password", async () => {
    const url = (await serverFor(unavailable)).url.replace("//", "//ci:SECRET@");
    const options = { env: machine({ url }), builds, insists: true };
    plant("pip3", 'echo "$@" "$PIP_INDEX_URL" >&2; exit 1');
    const failed = await locateNativeZ3(options);
    expect(failed).toMatchObject(noneBecause(/503.*curl.*z3-solver==5.*\*@127.*_PYPI_INDEX/s));
    const note = readFileSync(`${cached().program}.failed`, "utf8");
    expect(JSON.stringify(failed) + note).not.toContain("SECRET");
    writeFileSync(join(folder, WHEEL), GOOD);
    plant("pip3", `for last; do :; done; /bin/cp '${join(folder, WHEEL)}' "$last"`);
    expect(await locateNativeZ3(options)).toEqual(cached());
    expect(readdirSync(join(folder, "cache"))).toEqual([PROGRAM]);
  });

  test("is asked for once, and after a failure only on another day or of another index", async () => {
    const [index, other] = [await serverFor(unavailable), await serverFor(indexWith(GOOD))];
    const options = { env: machine(index), builds };
    await locateNativeZ3(options);
    expect(await locateNativeZ3(options)).toMatchObject(noneBecause(/delete .*\.failed/));
    expect(index.requests()).toBe(1);
    utimesSync(`${cached().program}.failed`, 0, 0);
    await locateNativeZ3(options);
    expect(index.requests()).toBe(2);
    expect(await locateNativeZ3({ env: machine(other), builds })).toEqual(cached());
  });

  test.each([
    ["an index that is no address", () => ({ LOCKSTEP_PYPI_INDEX: "x" }), /is not an address/],
    ["a cache that cannot be written", () => ({ LOCKSTEP_CACHE: plant("a", "") }), /be written/],
  ])("is done without, after %s", async (_, more, why) => {
    const env = machine(await serverFor(indexWith(GOOD)), more());
    expect(await locateNativeZ3({ env, builds })).toMatchObject(noneBecause(why));
  });
});

test("without a download, z3 in WebAssembly proves what is true and nothing else", async () => {
  const z3 = await chooseZ3(machine(await serverFor(unavailable)), () => {});
  expect(z3).toEqual(locateZ3());
  const solver = new Solver(z3);
  onTestFinished(() => solver.close());
  const isProved = async (claim: string) => {
    const script = `(declare-const x Int)(assert (not ${claim}))`;
    return (await solver.refute(script, { seed: 0, number: 0 })).isRefuted;
  };
  expect([await isProved("(< x (+ x 1))"), await isProved("(< x 1)")]).toEqual([true, false]);
});

test.runIf(hasJava)(
  "doctor says which z3 is used, fetches none, and does not hide a missing one",
  async () => {
    const index = await serverFor(unavailable);
    const doctor = async (env: NodeJS.ProcessEnv) =>
      (await lockstepAgain(["doctor"], { env })).stdout;
    expect(await doctor(machine(index))).toMatch(/✓ z3 +the package z3-solver, in WebAssembly/);
    const program = plant("z3", sayVersion(Z3_VERSION));
    expect(await doctor(machine(index))).toContain(`${Z3_VERSION}, native, ${program} (PATH)`);
    const broken = await doctor({ ...process.env, LOCKSTEP_Z3: plant("other", "echo hello") });
    expect(broken).toMatch(/Correct LOCKSTEP_Z3.*PASSED, but z3 is missing/s);
    expect(index.requests()).toBe(0);
  },
);
