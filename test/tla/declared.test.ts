/** RaftTyping.tla follows what Raft.tla declares. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { readDeclarations } from "../../src/tla/declared/declarations.ts";
import { renewModules } from "../../src/tla/declared/derive.ts";
import { deriveTyping } from "../../src/tla/declared/typing.ts";
import { WrittenMistakeError } from "../../src/tla/declared/validate.ts";
import { readTree } from "../../src/tla/parser/in-node.ts";
import { specFile, specFolders } from "../../src/tla/setup/spec-folders.ts";

const tla = String.raw;
const read = (file: string) => readFileSync(specFile(file), "utf8").replaceAll("\r", "");
const TYPING = read("RaftTyping.tla");

const EDITED = read("Raft.tla")
  .replace("ELSE m.prevLogIndex", tla`ELSE m.hint \in BOOLEAN /\ m.prevLogIndex`)
  .replace("persistentVars ==", 'VARIABLE seen\nPing == "Ping"\nAPing == [type |-> Ping]\n$&')
  .replace("ServerTypeOKButEntries(s) ==", `$&\n${tla`  /\ seen[s] \subseteq Server`}`)
  .replace(
    "[] m.type = RequestVoteResponse",
    `${tla`[] m.type = Ping -> m.count \in Nat`}\n       $&`,
  );

test("a field, a type of message and a variable get their lines, and lose them again", async () => {
  const unedited = readDeclarations(await readTree("Raft", specFolders()));
  expect(deriveTyping(TYPING, unedited)).toBe(TYPING);

  await withScratchFolder("lockstep-typing-", async (folder) => {
    const folders = [folder, ...specFolders()];
    writeFileSync(join(folder, "Raft.tla"), EDITED);
    const declared = readDeclarations(await readTree("Raft", folders));

    const derived = deriveTyping(TYPING, declared);

    expect(derived).toMatch(/success : \{FALSE\}[^\]]*, hint : BOOLEAN/);
    expect(derived.match(/hint/g)).toHaveLength(1);
    expect(derived).toMatch(/^Message ==.*\n.*type : \{Ping\}.* count : Nat\]/m);
    expect(derived).toContain(tla`/\ seen \in [Server -> SUBSET Server]`);
    expect(deriveTyping(derived, declared)).toBe(derived);
    expect(deriveTyping(derived, unedited)).toBe(TYPING);
    writeFileSync(join(folder, "RaftTyping.tla"), derived);
    await expect(readTree("RaftTyping", folders)).resolves.toBeDefined();
  });
});

/** Does some work in a folder with the edited Raft.tla and this RaftTyping.tla. */
const withTyping = (typing: string, work: (home: string) => Promise<void>) =>
  withScratchFolder("lockstep-typing-", async (home) => {
    const isNeeded = (path: string) => !/^MC|^(examples|released|tlaps)$/.test(basename(path));
    cpSync(dirname(specFile("Raft.tla")), home, { recursive: true, filter: isNeeded });
    writeFileSync(join(home, "Raft.tla"), EDITED);
    writeFileSync(join(home, "RaftTyping.tla"), typing);
    await work(home);
  });
const readTyping = (home: string) => readFileSync(join(home, "RaftTyping.tla"), "utf8");
const withMessage = (text: string) => TYPING.replace("Message == VoteRequest", () => text);

test("a written type gets no second line, in any layout", async () => {
  await withTyping(TYPING, async (home) => {
    const declared = readDeclarations(await readTree("Raft", [home]));
    for (const set of [
      "[type: {Ping}, from: Server, to: Server, term: Nat, count: Nat]",
      '[count:Nat,term:Nat,to:Server,from:Server,type:{"Ping"}]',
      "[ from : Server, (* ] *) to : Server,\n  type : { Ping }, \\* term\n  term : Nat, count : Nat ]",
    ]) {
      const derive = (text: string) =>
        deriveTyping(withMessage(`P == ${text}\nMessage ==\n  P \\cup VoteRequest`), declared);
      expect(derive(set)).not.toMatch(/(Ping|count|term).*derived/);

      const completed = derive(set.replace(/count ?: ?Nat/, "extra : Nat"));
      expect(completed).toMatch(/^ +, count : Nat \(\* derived from Raft.tla \*\)\]/m);
      writeFileSync(join(home, "RaftTyping.tla"), completed);
      await expect(readTree("RaftTyping", [home])).resolves.toBeDefined();
    }
  });
});

test("a line goes to the end of its definition, and into the column of its list", async () => {
  const typing = withMessage("Message ==\n  VoteRequest").replaceAll("\n  /\\", "\n      /\\");
  await withTyping(typing, async (home) => {
    await renewModules(home);
    expect(readTyping(home)).toMatch(/AppendFailure\n {2}\\cup \[type : \{Ping\}/);
    expect(readTyping(home)).toContain("\n      /\\ seen");
  });
});

test("a generated module that still has an undone edit stops no line", async () => {
  await withTyping(TYPING, async (home) => {
    const file = join(home, "generated", "TraceActions.tla");
    const stale = readFileSync(file, "utf8").replace(/^={4,}/m, "Stale == DoUndone(1)\n$&");
    writeFileSync(file, stale);
    expect((await renewModules(home)).map((it) => basename(it))).toContain("TraceRaft.tla");
  });
});

test("if a line does not fit, no file changes, and the error names the line", async () => {
  const typing = TYPING.replace(/^Message == (.*)/m, tla`Message == ($1) \ {}`);
  await withTyping(typing, async (home) => {
    await expect(renewModules(home)).rejects.toThrow(
      /No file was changed.*\\cup \[type : \{Ping\}, [^\n]*count : Nat\]\n +in Message/s,
    );
    expect(readTyping(home)).toBe(typing);
    expect(readFileSync(join(home, "RaftSnapshots.tla"), "utf8")).not.toContain("derived from");
  });
});

test.for([
  ["an unknown name", "Message == VoteReqest"],
  ["an operator without its operand", tla`Message == VoteRequest \cup`],
  ["an unknown name where no line fits", tla`Message == (VoteReqest) \ {}`],
] as const)("%s is reported as the module's own mistake", async ([, definition]) => {
  const typing = withMessage(definition);
  await withTyping(typing, async (home) => {
    const error = await renewModules(home).catch((it: unknown) => it);
    expect(error).toBeInstanceOf(WrittenMistakeError);
    expect(String(error)).toContain("RaftTyping.tla is not correct TLA+. Correct it first.");
    expect(readTyping(home)).toBe(typing);
  });
});

test("the model Plain of npm start checks all that MCRaft does", () => {
  const [spec, plain] = ["MCRaft.cfg", "MCPlain.cfg"].map((file) => {
    const { invariants, properties } = parseConfiguration(read(file));
    return [...invariants, ...properties];
  });

  expect(spec?.filter((name) => !plain?.includes(name))).toEqual([]);
});
