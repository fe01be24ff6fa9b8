/** The cluster of docs/server.md, word for word, but for ports that are free and `npx`. */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import { lockstepAgain, MAIN, ROOT, runProgram } from "../cli/program.ts";
import { until } from "../server/cluster.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { readDocument } from "./documents.ts";

const [, SECTION = ""] = readDocument("docs/server.md").split("## Three servers on one machine\n");
const PORTS = ["7001", "7002", "7003", "7004"];

const servers = new Map<string, ChildProcess>();
const folder = makeTemporaryFolder();
let ports: readonly string[];

beforeAll(async () => {
  ports = (await freePorts(PORTS.length)).map(String);
});

afterAll(() => {
  for (const server of servers.values()) server.kill("SIGKILL");
});

/** The fenced blocks of a language, up to the next heading; or of the section behind that. */
function blocks(language: string, section = 0): readonly string[] {
  const own = SECTION.split(/^#+ /m)[section] ?? "";
  const found = own.matchAll(new RegExp(`^\`\`\`${language}\n([\\s\\S]*?)^\`\`\`$`, "gm"));
  return [...found].map((match) => match[1] ?? "");
}

function withOwnPorts(text: string): string {
  return PORTS.reduce((changed, port, at) => changed.replaceAll(port, ports[at] ?? ""), text);
}

function environment(): NodeJS.ProcessEnv {
  const [block = ""] = blocks("sh");
  const [, name = "", value = ""] = /^export (\w+)=(.*)$/m.exec(block) ?? [];
  return { ...process.env, NO_COLOR: "1", [name]: withOwnPorts(value) };
}

/** What a session shows: each command with its output. */
function session(at: number): readonly (readonly [args: readonly string[], output: string])[] {
  const text = blocks("shell-session")[at] ?? "";
  return text
    .split(/^\$ npx lockstep /m)
    .slice(1)
    .map((part) => {
      const [command = "", ...output] = part.split("\n");
      return [command.split(" "), output.join("\n")];
    });
}

/** Who leads and in which term may differ, and so may the entries; how the lines look may not. */
function withoutLeader(text: string): readonly string[] {
  const lines = text.replaceAll(/(term|up to) \d+/g, "$1 N").split("\n");
  return lines.map((line) => line.replace(/^s\d {2}/, "")).sort();
}

async function runSession(at: number): Promise<void> {
  for (const [args, output] of session(at)) {
    const { stdout, stderr, exitCode } = await lockstepAgain(args, {
      cwd: folder,
      env: environment(),
    });
    expect({ stderr, exitCode }, args.join(" ")).toEqual({ stderr: "", exitCode: 0 });
    expect(withoutLeader(stdout), args.join(" ")).toEqual(withoutLeader(output));
  }
}

test("the cluster of the manual: a value survives the leader that took it", async () => {
  const commands = (blocks("sh")[1] ?? "").trim().split("\n");
  expect(commands).toHaveLength(3);
  for (const command of commands) serve(command);
  // Two servers can take the value, but the manual shows the status of three.
  await until(async () => ((await followers()) === 2 ? true : null), 120);
  await runSession(0);
  const [join = "", add = ""] = withOwnPorts(blocks("sh", 2)[0] ?? "").split("\n");
  serve(join);
  const added = await lockstepAgain(add.split(" ").slice(2), { cwd: folder, env: environment() });
  expect(added).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^s4 .* voter /m) });
  const status = await lockstepAgain(["client", "status", "--json"], { env: environment() });
  const statuses: readonly { id: string; role: string }[] = JSON.parse(status.stdout).servers;
  const leader = statuses.find(({ role }) => role === "Leader")?.id ?? "";
  expect(servers.get(leader)?.kill("SIGKILL")).toBe(true);
  await runSession(1);
  expect(await runExample()).toEqual({ exitCode: 0, stdout: "round\n", stderr: "" });
});

/** How many servers say that they follow a leader. */
async function followers(): Promise<number> {
  const { stdout } = await lockstepAgain(["client", "status"], { env: environment() });
  return stdout.match(/ Follower +term [1-9]/g)?.length ?? 0;
}

/** Starts a server by its command. */
function serve(command: string): void {
  const args = command.split(" ").slice(2);
  const id = args[args.indexOf("--id") + 1] ?? "";
  const options = { cwd: folder, env: environment(), stdio: "ignore" } as const;
  servers.set(id, spawn(process.execPath, [MAIN, ...args], options));
}

/** The client of the manual, below the package, so that it finds it by name. */
async function runExample() {
  const text = readDocument("docs/embedding.md");
  const program = withOwnPorts(
    /^```js\n(import \{ StoreClient[\s\S]*?)^```$/m.exec(text)?.[1] ?? "",
  );
  mkdirSync(join(ROOT, ".lockstep"), { recursive: true });
  const own = mkdtempSync(join(ROOT, ".lockstep", "client-"));
  writeFileSync(join(own, "example.mjs"), program);
  try {
    return await runProgram(process.execPath, ["example.mjs"], { cwd: own });
  } finally {
    rmSync(own, { recursive: true });
  }
}
