/** RaftTyping.tla follows what Raft.tla declares. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { parseConfiguration } from "../../src/tla/compiler/configuration.ts";
import { readDeclarations } from "../../src/tla/declared/declarations.ts";
import { deriveTyping } from "../../src/tla/declared/typing.ts";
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

test("with TypeInvariant, the model Plain of npm start checks all that MCSpec does", () => {
  const [spec, plain] = ["MCSpec.cfg", "MCPlain.cfg"].map((file) => {
    const { invariants, properties } = parseConfiguration(read(file));
    return [...invariants, ...properties];
  });

  expect(spec?.filter((name) => !plain?.includes(name))).toEqual(["TypeInvariant"]);
});
