/** A library whose names are known is read with its commands and members, or the check says what it lacks. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { EMPTY, entry, type Point, Script } from "../wire/script.ts";
import { check } from "./outcome.ts";
import { LIBRARIES, type Style, spell } from "./styles.ts";

async function findCause(lines: readonly unknown[]): Promise<string | undefined> {
  const [{ verdict, causes: [first] = [] } = {}] = (await checkTraces({ lines: lines as Line[] }))
    .rows;
  return verdict === "PASSED" ? "green" : (first?.cause ?? first?.name);
}

/** A request whose commands travel in one field. */
function pack(run: Script, to: number, [index, term]: Point, entries: Line[], rest: Line): Line {
  const ends = { group_id: "g", server_id: "n1:1", peer_id: `n${to}:1` };
  const place = { prev_log_index: index, prev_log_term: term, committed_index: 0 };
  return run.send(1, to, {
    type: "AppendEntriesRequest",
    term: 1,
    ...ends,
    ...place,
    entries,
    ...rest,
  });
}

const ENCODINGS = {
  list: (text: string) => [...new TextEncoder().encode(text)],
  Base64: (text: string) => new TextEncoder().encode(text).toBase64(),
  text: (text: string) => text,
};

const toCamelCase = (lines: readonly Line[]): Line[] =>
  JSON.parse(JSON.stringify(lines).replace(/_([a-z])/g, (_, it: string) => it.toUpperCase()));

/** n2 gets and applies two commands. n3 gets the first of them, and this one. */
function sendCommands(encode: (text: string) => unknown, second: string, applied = "y=22"): Line[] {
  const run = new Script().elect(1, "2", 1);
  const send = (to: number, commands: string[]) => {
    const entries = commands.map(({ length }) => ({
      term: 1,
      type: "ENTRY_TYPE_DATA",
      data_len: length,
    }));
    run.accept(pack(run, to, EMPTY, entries, { data: encode(commands.join("")) }));
  };
  run.accept(pack(run, 2, EMPTY, [], { data: encode("") }));
  send(2, ["x=1", "y=22"]);
  send(3, ["x=1", second]);
  run.accept(pack(run, 2, [2, 1], [], { committed_index: 2 }));
  for (const [at, command] of ["x=1", applied].entries())
    run.lines.push({ server: "n2", applied: { index: at + 1, command: encode(command) } });
  return run.lines;
}

test.for(Object.entries(ENCODINGS))("commands are cut from one %s", async ([, encode]) => {
  for (const respell of [(lines: Line[]) => lines, toCamelCase]) {
    const { verdict, verify } = await check(respell(sendCommands(encode, "y=22")));
    expect([verdict, await verify()]).toMatchObject(["certified", { isCertified: true }]);
    expect(await findCause(respell(sendCommands(encode, "y=33")))).toBe("LogMatching");
    expect(await findCause(respell(sendCommands(encode, "y=22", "y=33")))).toBe("MayApply");
  }
});

test("bytes that do not fit the lengths get a question", async () => {
  const { rows } = await checkTraces({ lines: sendCommands((text) => [...text, 0], "y=22") });
  expect(rows).toMatchObject([{ verdict: "NO VERDICT" }]);
  expect(rows[0]?.causes[0]?.text).toContain("Log each entry with its command");
});

/** n1 goes from the voters 1, 2, 3 to 1, 4, 5. These servers acknowledge an entry of the joint phase. */
function replaceVoters(followers: string, address = (digit: string) => `n${digit}:1`): Line[] {
  const run = new Script("12345", { voters: ["n1", "n2", "n3"] }).elect(1, "2", 1);
  const configure = (peers: string, old = "") => ({
    term: 1,
    type: "ENTRY_TYPE_CONFIGURATION",
    peers: [...peers].map(address),
    old_peers: [...old].map(address),
  });
  const copy = (to: string, after: Point, entries: Line[], commit: number) =>
    run.accept(
      pack(run, Number(to), after, entries, { peer_id: address(to), committed_index: commit }),
    );
  for (const to of "24") copy(to, EMPTY, [configure("123")], 0);
  for (const to of followers)
    copy(to, [1, 1], [configure("145", "123"), { term: 1, type: "ENTRY_TYPE_NO_OP" }], 1);
  copy("2", [3, 1], [], 3);
  return run.lines;
}

test.for([
  ["a majority of both sets", replaceVoters("24"), "green"],
  ["only the old set", replaceVoters("2"), "unsentChange"],
  ["only the old set, in camel case", toCamelCase(replaceVoters("2")), "unsentChange"],
  ["only the old set, by exact names", replaceVoters("2", (it) => `n${it}`), "unsentChange"],
  ["addresses that name no server", replaceVoters("2", (it) => `h:${it}`), "unmarkedChange"],
] as const)("an entry of a joint phase is committed by %s", async ([, lines, cause]) => {
  expect(await findCause(lines)).toBe(cause);
});

test.for([
  ["etcd-io/raft", { Type: 1 }, 1],
  ["raft-rs, without its zeros", { entry_type: "EntryConfChangeV2" }, 1],
  ["dragonboat", { Type: 1 }, 1],
  ["hashicorp/raft", { Type: 5 }, 1],
  ["NuRaft", { value_type: "conf" }, 2],
] as const)("a change of %s is bytes, so a pass names it", async ([name, type, count]) => {
  const { entry: write, messages } = LIBRARIES[name] as Required<Style>;
  const run = new Script().elect(1, "2", 1);
  const last: Point = [2, 1];
  run.accept(run.append(1, 2, 1, EMPTY, [entry(1, "AQ=="), entry(1, "Ag==")]), { matchIndex: 2 });
  const withChanges = (upTo: number) =>
    spell(run.lines, {
      messages,
      entry: (it) => ({ ...(write(it) as Line), ...(it.index <= upTo && type) }),
    });
  run.commit(1, 1, last);
  expect(await findCause(withChanges(count - 1))).toBe("green");
  expect(await findCause(withChanges(count))).toBe("unmarkedChange");
});
