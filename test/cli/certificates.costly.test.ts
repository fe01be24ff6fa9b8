/**
 * The certificates that docs/server.md describes, made by the programs that it names.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { until } from "../server/transport/pair.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain, MAIN, ROOT } from "./program.ts";

const DOCUMENT = readFileSync(join(ROOT, "docs/server.md"), "utf8");
const [, major = "0"] = /^OpenSSL (\d+)/.exec(run("openssl", ["version"])) ?? [];

let folder: string;
let server: ChildProcess | null = null;

function run(program: string, args: readonly string[], cwd?: string): string {
  return spawnSync(program, args, { cwd, encoding: "utf8" }).stdout ?? "";
}

/** The document's commands, with the lines of each put together. */
function commands(beginning: string): readonly string[] {
  const blocks = [...DOCUMENT.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(([, text = ""]) => text);
  return blocks
    .flatMap((text) => text.replaceAll("\\\n", " ").split("\n"))
    .filter((line) => line.startsWith(beginning));
}

describe.skipIf(Number(major) < 3)("with the certificates of docs/server.md", () => {
  beforeAll(() => {
    folder = makeTemporaryFolder();
    for (const command of commands("openssl")) {
      const { status, stderr } = spawnSync("sh", ["-c", command], {
        cwd: folder,
        encoding: "utf8",
      });
      expect(status, stderr).toBe(0);
    }
  });

  afterAll(() => {
    server?.kill("SIGKILL");
  });

  test("a server serves its clients over TCP and HTTPS, and nobody else", async () => {
    const [serve = "", client = ""] = commands("npx lockstep ")
      .filter((line) => line.includes("--tls"))
      .map((line) => line.slice("npx ".length));
    const address = await startServing(serve);
    const env = { ...process.env, LOCKSTEP_SERVERS: `s1=${address.tcp}` };
    const [, , , ...tls] = client.split(" ").slice(1);
    const put = await lockstepAgain(["client", "put", "colour", "green", ...tls], {
      cwd: folder,
      env,
    });
    expect(put).toMatchObject({ exitCode: 0, stderr: "" });
    const get = await lockstepAgain(client.split(" ").slice(1), { cwd: folder, env });
    expect(get).toMatchObject({ exitCode: 0, stdout: "green\n" });
    const without = await lockstepAgain(["client", "get", "colour", "--timeout", "1"], {
      cwd: folder,
      env,
    });
    expect(without.exitCode).toBe(3);

    const [curl = ""] = commands("curl");
    const args = curl.replace("127.0.0.1:8001", address.http).split(" ").slice(1);
    if (run("curl", ["--version"]) === "") return;
    expect(JSON.parse(run("curl", ["-s", ...args], folder))).toEqual({
      key: "colour",
      value: "green",
    });
    const anonymous = args.slice(0, 2).concat(args.at(-1) ?? "");
    expect(run("curl", ["-s", ...anonymous], folder)).toBe("");
  });

  /** Starts the document's server as a cluster of one, on free ports. */
  async function startServing(command: string): Promise<{ tcp: string; http: string }> {
    const tls = command.slice(command.indexOf("--tls")).split(" ");
    const flags = [
      "--id",
      "s1",
      "--cluster",
      "demo",
      "--folder",
      "s1",
      "--server",
      "s1=127.0.0.1:0",
    ];
    const args = [
      MAIN,
      "serve",
      "--founding",
      ...flags,
      "--http",
      "s1=127.0.0.1:0",
      "--json",
      ...tls,
    ];
    let output = "";
    server = spawn(process.execPath, args, { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
    server.stdout?.on("data", (piece) => {
      output += piece;
    });
    await until(
      () => output.includes("}\n"),
      () => `the server prints its status: ${output}`,
    );
    const { address, httpAddress } = JSON.parse(output);
    return { tcp: address, http: httpAddress };
  }
});
