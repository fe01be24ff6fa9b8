/** Each of these cores is wrong. It is not proved only because its code is unsupported. */
import { join } from "node:path";
import { expect, test } from "vitest";
import type { CommandIo } from "../../../src/cli/command.ts";
import { codeDocument, codeReport } from "../../../src/cli/prove-code.ts";
import {
  becomeLeader,
  createServer,
  handleRequestVoteResponse,
  receive,
  takeOutput,
  timeout,
} from "../../../src/core/index.ts";
import { checkHostCalls } from "../../../src/prove/code-proof/host-calls.ts";
import { HOST_CONTRACT } from "../../../src/prove/code-proof/host-contract.ts";
import { checkPages } from "../../../src/prove/code-proof/page-memory.ts";
import { load } from "../../../src/prove/code-proof/program.ts";
import { readSources } from "../../../src/prove/code-proof/source.ts";
import { packageFolder } from "../../../src/support/environment.ts";
import { readDeclarations } from "../../../src/tla/declared/declarations.ts";
import { readTree } from "../../../src/tla/parser/in-node.ts";
import { specFolders } from "../../../src/tla/setup/spec-folders.ts";

const declared = readDeclarations(await readTree("RaftComplete", specFolders()));

const core = readSources(join(packageFolder(), "src", "core"));

/** Without a text to find, it adds to the end of the file. */
type Edit = readonly [file: string, find: string | null, by: string];

function edited(edits: readonly Edit[]): Map<string, string> {
  const sources = new Map(core);
  for (const [file, find, by] of edits) {
    const text = sources.get(file) ?? "";
    if (find !== null) expect(text.split(find)).toHaveLength(2);
    sources.set(file, find === null ? `${text}\n${by}\n` : text.replace(find, () => by));
  }
  return sources;
}

const HEAD = " */\nexport function electionTimeout(server: Server): void {";
const requiring = (text: string): Edit => ["step.ts", HEAD, ` * @requires ${text}\n${HEAD}`];
const added = (text: string): Edit => ["election.ts", null, text];

const AT_ONCE: [name: string, reason: RegExp, edits: Edit[]][] = [
  [
    "a restart from only some stored states",
    /these parameters of restart/,
    [
      ["start.ts", "stored: PersistentState)", "stored: Voted)"],
      ["start.ts", null, "interface Voted extends PersistentState { readonly votedFor: ServerId }"],
    ],
  ],
  [
    "a helper that changes an output",
    /an Output given to .*election.ts:\d+/,
    [
      added(
        "/** @ensures true */\nfunction tidy(output: Output): void { output.voteChanged = false; }",
      ),
    ],
  ],
  [
    "a helper that returns its argument",
    /may be shared.*election.ts:\d+/,
    [
      added(
        "/** @ensures true */\nfunction same(list: readonly Entry[]): readonly Entry[] { return list; }",
      ),
    ],
  ],
  [
    "an optional parameter",
    /an optional parameter.*step.ts:\d+/,
    [["step.ts", HEAD, HEAD.replace("Server)", "Server, delay?: number)")]],
  ],
  [
    "a second server",
    /give it only one.*step.ts:\d+/,
    [["step.ts", HEAD, HEAD.replace("Server)", "Server, other: Server)")]],
  ],
  [
    "a default that runs code",
    /as its default only a number.*step.ts:\d+/,
    [
      [
        "step.ts",
        "leadIfElected(server: Server)",
        "leadIfElected(server: Server, n: number = crown(server))",
      ],
    ],
  ],
  [
    "a narrower field of an argument",
    /this type of Members.learners.*change-members.ts:\d+/,
    [["change-members.ts", "readonly learners?: readonly", "readonly learners: readonly"]],
  ],
  [
    "a wider command",
    /this Command, which must be string/,
    [["entries.ts", "type Command = string;", "type Command = string | number;"]],
  ],
  [
    "a message that lacks a field",
    /RequestVoteRequest without lastLogTerm/,
    [["types.ts", "  readonly lastLogTerm: Term;", ""]],
  ],
  [
    "a second function of an action",
    /a second function of Timeout.*election.ts:\d+/,
    [added("/** @action Timeout */\nfunction again(server: Server): void { timeout(server); }")],
  ],
  [
    "a @requires that nothing meets",
    /exports electionTimeout .*step.ts:\d+.*HOST_CALLS/,
    [requiring("!PeersAreMembers(server)")],
  ],
  [
    "a @requires that leaves a case out",
    /exports electionTimeout .*HOST_CALLS/,
    [requiring("server.currentTerm > 0")],
  ],
  [
    "takeOutput without its promise",
    /exports takeOutput .*HOST_CALLS/,
    [["server.ts", " * @ensures IsOutputOf(old, result) && OutputIsEmpty(server)\n", ""]],
  ],
];

test.each(AT_ONCE)("%s is unsupported", (_, reason, edits) => {
  expect(() => checkHostCalls(load(edited(edits)), declared)).toThrow(reason);
});

test("the core itself is supported", () => {
  expect(() => checkHostCalls(load(core), declared)).not.toThrow();
});

test("a pages.ts that differs from the trusted one is rejected", () => {
  expect(() => checkPages()).not.toThrow();
  expect(() => checkPages("export function pack() {}")).toThrow(/pages.ts has changed/);
});

test("a vote that a handler gets for another server makes two leaders, so rule 3 forbids it", () => {
  const start = (id: string) => createServer({ id, servers: ["a", "b", "c"] });
  const [a, b, c] = [start("a"), start("b"), start("c")];
  timeout(a);
  timeout(b);
  for (const request of takeOutput(a).messages) receive(c, request);
  const [vote] = takeOutput(c).messages;
  if (vote?.type !== "RequestVoteResponse") throw new Error("c has not voted");
  receive(a, vote);
  handleRequestVoteResponse(b, vote);
  becomeLeader(b);
  expect([a.role, b.role, a.currentTerm]).toEqual(["Leader", "Leader", b.currentTerm]);
  expect(HOST_CONTRACT[2]).toContain("whose `to` is that server");
});

test("the report names the folder that was proved, each @requires, and what is trusted", () => {
  const proof = {
    functions: [],
    holds: true,
    isComplete: true,
    trusted: [],
    missed: [],
    seconds: 1,
    core: "my-core",
  };
  const io = { env: {} } as CommandIo;
  const report = codeReport(proof, "", io).replace(/\s+/g, " ");
  for (const text of [report, JSON.stringify(codeDocument(proof))]) {
    expect(text).toContain("servers of my-core,");
    expect(text).not.toContain("src/core");
    expect(text).toContain("timeout requires KnowsMembers(server)");
    expect(text).toContain("gives back the entries that were last packed into it");
  }
});
