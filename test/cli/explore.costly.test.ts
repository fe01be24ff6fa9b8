/** `lockstep explore`: the page as a file, and served to this machine. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { EmbeddedSteps } from "../../src/teach/explorer/model/embedded.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, MAIN, ROOT } from "./program.ts";

const EXAMPLES = join(ROOT, "spec", "examples");
const ELECTION = join(EXAMPLES, "election.ndjson");
const ONE_SERVER = join(EXAMPLES, "a-file-a-server", "s1.ndjson");
const OFFER = '<meta name="lockstep-program" content="lockstep.mjs">';

function traceIn(page: string): EmbeddedSteps {
  const [, data = ""] =
    /<script id="trace".*?>(.*?)<\/script>/.exec(readFileSync(page, "utf8")) ?? [];
  return JSON.parse(data);
}

describe("lockstep explore", () => {
  const folder = makeTemporaryFolder();

  test("--out writes one file, with the trace that is named in it", async () => {
    const file = join(folder, "page.html");
    const { exitCode, stdout } = await lockstepAgain([
      "explore",
      ELECTION,
      "--out",
      file,
      "--json",
    ]);
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout).file).toBe(file);
    const page = readFileSync(file, "utf8");
    expect(page).toContain("election.ndjson");
    expect(page).not.toContain(OFFER);
    expect(page).not.toMatch(/(src|href)="?https?:/);
  });

  test("reads a trace in its own names with --mapping or --read, and says so without them", async () => {
    const trace = join(ROOT, "docs", "examples", "own-names.ndjson");
    const [mapping, picture] = [join(folder, "raft.mapping"), join(folder, "own.svg")];
    const entry = "AppendEntries:leaderCommit=decided";
    writeFileSync(mapping, `${entry}\n`);
    for (const option of [`--mapping=${mapping}`, `--read=${entry}`]) {
      rmSync(picture, { force: true });
      expect((await lockstepAgain(["explore", trace, option, "--out", picture])).exitCode).toBe(0);
      expect(readFileSync(picture, "utf8")).toContain("violates IsCommitted");
    }

    const without = await lockstepAgain(["explore", trace, "--out", join(folder, "own.html")]);
    expect([without.exitCode, without.stderr]).toEqual([2, expect.stringContaining("--mapping")]);
    const over = await lockstepAgain(["explore", trace, "--mapping", mapping, "--out", mapping]);
    expect([over.exitCode, readFileSync(mapping, "utf8")]).toEqual([2, `${entry}\n`]);
  });

  test("answers only a request that names this machine as its Host", async () => {
    const child = spawn(process.execPath, [MAIN, "explore", ELECTION, "--no-open", "--json"]);
    onTestFinished(() => void child.kill());
    const { url } = JSON.parse(`${(await once(child.stdout, "data"))[0]}`);
    const ask = async (host: string) => {
      const [answer] = await once(get(url, { headers: { host } }), "response");
      return answer.resume().statusCode;
    };
    const hosts = [new URL(url).host, "localhost:8080", "other.example", "localhost.other.example"];
    expect(await Promise.all(hosts.map(ask))).toEqual([200, 200, 403, 403]);
  });

  test("--out writes the first page of a folder that any web server can serve", async () => {
    const site = join(folder, "site");
    const made = await lockstepAgain(["explore", ELECTION, "--out", `${site}/`]);
    expect(made.exitCode).toBe(0);
    expect(made.stdout).toContain(`${join(site, "index.html")}: `);
    expect(readFileSync(join(site, "index.html"), "utf8")).toContain("election.ndjson");
    // A folder that is there needs no slash, and what it has is written anew.
    const again = await lockstepAgain(["explore", "--out", site, "--json"]);
    expect(JSON.parse(again.stdout).file).toBe(join(site, "index.html"));
    expect(readFileSync(join(site, "index.html"), "utf8")).not.toContain(ELECTION);
  });

  test("a site has lockstep.mjs, which writes a site with itself again", async () => {
    const [first, second] = [join(folder, "first"), join(folder, "second")];
    await lockstepAgain(["explore", "--out", `${first}/`]);
    execFileSync(process.execPath, [join(first, "lockstep.mjs"), "explore", "--out", `${second}/`]);
    const built = readFileSync(join(ROOT, "dist", "lockstep.mjs"));
    expect(readFileSync(join(second, "lockstep.mjs")).equals(built)).toBe(true);
    expect(readFileSync(join(second, "index.html"), "utf8")).toContain(OFFER);
  });

  test("takes the files of the servers of one execution together", async () => {
    const file = join(folder, "three.html");
    const traces = ["s1", "s2", "s3"].map((id) => ONE_SERVER.replace("s1.ndjson", `${id}.ndjson`));
    expect((await lockstepAgain(["explore", ...traces, "--out", file])).exitCode).toBe(0);
    const eventsIn = (trace: string) => readFileSync(trace, "utf8").trimEnd().split("\n").slice(1);
    expect(traceIn(file).events).toHaveLength(traces.flatMap(eventsIn).length);
  });

  test("shows a malformed trace up to where it is one, says so, and exits with 2", async () => {
    const trace = join(folder, "malformed.ndjson");
    writeFileSync(trace, `${readFileSync(ELECTION, "utf8")}{"server":"s9"}\n`);
    const fault = `${trace}:34: server: "s9" is not in the cluster.`;
    const file = join(folder, "malformed.html");
    const written = await lockstepAgain(["explore", trace, "--out", file, "--json"]);
    expect(written.exitCode).toBe(2);
    expect(written.stderr).toContain(`lockstep explore: ${fault}`);
    expect(written.stderr).toContain("The page shows what comes before.");
    expect(JSON.parse(written.stdout).malformed).toEqual([
      { file: trace, line: 34, field: "server", message: expect.stringContaining(fault) },
    ]);
    expect(traceIn(file)).toMatchObject({ events: { length: 32 }, malformed: [{ line: 34 }] });
    const checked = await lockstepAgain(["check", "--engine", "compiled", trace]);
    expect(checked.stdout).toContain(`where      ${trace}:34\n`);
    expect(checked.stdout).toContain('server: "s9" is not in the cluster.');
    expect(checked.exitCode).toBe(written.exitCode);
    const child = spawn(process.execPath, [MAIN, "explore", trace, "--no-open", "--json"]);
    child.stdout.once("data", () => child.kill("SIGINT"));
    expect(await new Promise((resolve) => child.once("close", resolve))).toBe(2);
  });

  test("writes no page where nothing of a trace can be shown", async () => {
    const trace = join(folder, "marked.ndjson");
    const file = join(folder, "marked.html");
    for (const [bytes, words] of [
      [Buffer.of(0xff, 0x0a), ":1: the line is not UTF-8"],
      [Buffer.from(`${readFileSync(ELECTION, "utf8").split("\n")[0]}\n{}\n`), ":2: server: "],
      [readFileSync(ELECTION).subarray(0, 0), ":1: the file is empty"],
    ] as const) {
      writeFileSync(trace, bytes);
      const { exitCode, stderr } = await lockstepAgain(["explore", trace, "--out", file]);
      expect(stderr).toContain(`lockstep explore: ${trace}${words}`);
      expect(exitCode).toBe(2);
      expect(existsSync(file)).toBe(false);
    }
  });

  test("--out makes the folders that are missing, and does not overwrite the trace", async () => {
    const file = join(folder, "new", "and new", "page.html");
    expect((await lockstepAgain(["explore", "--out", file])).exitCode).toBe(0);
    expect(readFileSync(file, "utf8")).toContain("<title>Lockstep");
    const trace = join(folder, "own.ndjson");
    copyFileSync(join(ROOT, "spec", "examples", "election.ndjson"), trace);
    const { exitCode, stderr } = await lockstepAgain(["explore", trace, "--out", trace]);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(`--out ${trace} is the trace that the page shows`);
    expect(readFileSync(trace, "utf8")).toContain('"format":"lockstep-raft-trace"');
  });

  test.each(["SIGINT", "SIGTERM"] as const)(
    "serves the page on the loopback address until %s, which is not a failure",
    async (signal) => {
      const child = spawn(process.execPath, [MAIN, "explore", "--no-open", "--json"]);
      const url = await new Promise<string>((resolve) => {
        child.stdout.once("data", (chunk) => resolve(JSON.parse(String(chunk)).url));
      });
      expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/);
      expect(await (await fetch(url)).text()).toContain("<title>Lockstep");
      expect(await (await fetch(`${url}lockstep.mjs`)).text()).toContain("in one file");
      expect((await fetch(`${url}other`)).status).toBe(404);
      let stderr = "";
      child.stderr.on("data", (chunk) => {
        stderr += chunk;
      });
      const ended = new Promise((resolve) => child.once("close", resolve));
      child.kill(signal);
      expect({ exitCode: await ended, stderr }).toEqual({ exitCode: 0, stderr: "" });
    },
  );

  test.each([
    [["no-such.ndjson"], 2, "no-such.ndjson: there is no such file or folder. Check the path."],
    [["package.json/x"], 2, "package.json/x: it cannot be read (ENOTDIR: not a directory)"],
    [["-x.ndjson"], 2, "goes to the end, after --, as in: -- -x.ndjson. See"],
    [["--bogus"], 2, "Unknown option '--bogus'. See lockstep explore --help."],
    [[""], 2, "a path is empty: name a file or a folder, or leave it out."],
    [["package.json"], 2, "package.json:1: "],
    [["a", "b"], 2, "a: there is no such file"],
    [[ONE_SERVER], 2, "s2:1:1 was sent by s2, and there is no file of s2"],
    [["--port", "zero"], 2, "--port zero: expected a whole number from 1 to 65535"],
    [["--out", "/dev/null/page.html"], 2, "--out /dev/null/page.html cannot be written (ENOTDIR"],
    [["--out="], 2, "--out is empty"],
    [["--out", "page.html", "--port", "5"], 2, "--port goes not with --out"],
  ])("%j exits with %i and reports what is wrong", async (args, code, words) => {
    const { exitCode, stderr } = await lockstepAgain(["explore", ...args]);
    expect(stderr).toContain(words);
    expect(stderr).not.toContain("    at ");
    expect(exitCode).toBe(code);
  });
});
