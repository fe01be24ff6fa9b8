/** The report of a wire failure shows how it came about. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/index.ts";
import { check } from "../reports/run-check.ts";
import { commitEarly, good, saveFiles, toText, voteTwice } from "../suite/traces.ts";
import { change, EMPTY, entry, Script } from "./script.ts";

const explain = async (script: Script) =>
  (await checkTraces(script)).divergences[0] ?? expect.fail("it has not failed");

test.for(["123", "321"])(
  "the picture has the restart, the term and the entry: files %s",
  async (order) => {
    const script = new Script("123", { execution: "e" })
      .restart(1)
      .elect(1, "2", 1)
      .copy(1, "2", 1, EMPTY, [entry(1)]);
    script
      .elect(2, "1", 2, [1, 1])
      .copy(2, "1", 2, [1, 1], [entry(2)])
      .append(1, 3, 1, [1, 1], [entry(2)]);
    const files = [...order].map((id, at) => [
      `${at}.ndjson`,
      toText({ lines: script.lines.filter((it) => it.format || it.server === `n${id}`) }),
    ]);
    const folder = saveFiles(Object.fromEntries(files));

    const [failure] = (await checkTraces(folder)).divergences;
    expect(failure?.before.map(({ text }) => text).join("\n")).toMatch(
      /^n1 restarted\nn1 sent .*leader of that term\nn1 received .*vote.*term 2.*\nn1 received entry 2/i,
    );
    expect((await check("--format=html", folder)).stdout.match(/marker-end/g)).toHaveLength(2);
  },
);

test("long names get short ones, and a key", async () => {
  const text = toText(voteTwice()).replace(/"n(\d)"/g, '"server-838fc36f-$1"');
  const { stdout } = await check("--format=html", saveFiles({ "a.ndjson": text }));
  expect(stdout).toMatch(/class="server">S3<.*S3 sent a vote.*S3 is server-838fc36f-3/s);
});

test("LogMatching shows where two long commands differ", async () => {
  const script = new Script().elect(1, "2", 1);
  for (const end of ["abc", "cab"])
    script.append(1, 2, 1, EMPTY, [entry(1, "x".repeat(500) + end)]);
  expect((await explain(script)).did).toMatch(/…x+abc" and …x+cab"/);
});

test.for([true, false])(
  "a late snapshot is blamed only if there is one: %s",
  async (hasSnapshot) => {
    const script = new Script("1234")
      .elect(1, "23", 1)
      .copy(1, "23", 1, EMPTY, [entry(1)])
      .copy(1, "2", 1, [1, 1], [change(1, "123")], 1);
    if (hasSnapshot) script.accept(script.snapshot(1, 2, 1, [1, 1]));
    else script.restart(2);
    const { knownFault, hints } = await explain(
      script.elect(2, "4", 2, [2, 1]).commit(2, 2, [2, 1], 0),
    );
    expect(knownFault).toBe(hasSnapshot ? "lateSnapshotResetsMembers" : undefined);
    expect(hints.join().includes("forced recovery")).toBe(!hasSnapshot);
  },
);

test("a forced restore and a second cluster are named only where they fit", async () => {
  const restored = good();
  restored.snapshot(1, 2, 1, [5, 1]);
  expect((await explain(restored)).hints[0]).toContain("forced restore");
  const two = new Script("1234")
    .elect(1, "2", 1)
    .copy(1, "2", 1, EMPTY, [])
    .elect(3, "4", 1)
    .copy(3, "4", 1, EMPTY, []);
  expect((await explain(two)).hints[0]).toContain("[n1, n2] and [n3, n4]");
  expect((await explain(commitEarly())).hints.join()).not.toMatch(/forced|clusters/);
});

const listCauses = async (script: Script) =>
  (await explain(script)).before.map(({ text }) => text).join("\n");

/** n2 acknowledges two entries, and gets an older request with only the first. */
function overtake(): Script {
  const script = new Script().elect(1, "2", 1);
  const late = script.append(1, 2, 1, EMPTY, [entry(1)]);
  return script.copy(1, "2", 1, EMPTY, [entry(1), entry(1)]).accept(late);
}

test("the report names the late request that has erased an entry", async () => {
  const script = overtake().restart(2);
  script.ask(2, 3, 2, [1, 1]);
  expect(await listCauses(script)).toMatch(/n2 received entry 1 .*: it ends before entry 2,/);
  expect((await explain(script)).instead).toMatch(/^It should delete entries only from a conflict/);
});

test("a log that no late request explains keeps the advice to persist", async () => {
  const repaired = overtake().copy(1, "2", 1, [1, 1], [entry(1)]);
  const beaten = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1), entry(1)]);
  for (const script of [repaired, beaten.copy(1, "2", 1, EMPTY, [])]) {
    script.restart(2).ask(2, 3, 2, [1, 1]);
    expect(await listCauses(script)).not.toContain("erased");
    expect((await explain(script)).instead).toMatch(/^It should persist/);
  }
});

test("the report has both elections of a server that forgets its term", async () => {
  const script = good().restart(1).elect(1, "3", 1);
  script.append(1, 3, 1, EMPTY, [entry(1, "other")]);
  expect(await listCauses(script)).toMatch(
    /vote .* from n2\n.*n1 restarted\n.*another election of term 1\nn1 received a vote .* from n3/s,
  );
  expect((await explain(script)).instead).toMatch(/^It has won this term twice/);
});

test("the report has the elections of both leaders of a term", async () => {
  const script = new Script("12345").elect(1, "23", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  script.elect(4, "5", 1).append(4, 5, 1, EMPTY, [entry(1)]);
  expect(await listCauses(script)).toMatch(/n4 sent a RequestVote .*another election of term 1/);
});

test("the HTML report begins with the failure, and draws only the servers that take part", async () => {
  const folder = saveFiles({
    "a.ndjson": commitEarly(),
    "b.ndjson": voteTwice(new Script("12345")),
    "expected.txt": "a.ndjson IsCommitted # on purpose",
  });
  const { stdout } = await check("--format=html", "--expect", `${folder}/expected.txt`, folder);
  const [, first = ""] = stdout.split("<section");
  expect(first).toContain("VoteIsFree");
  expect(first.match(/(?<=class="server">)\w+/g)).toEqual(["n1", "n3"]);
  expect(stdout.match(/(?<=<dt>)[A-Z ]+(?=<)/g)).toEqual([
    "FAILED",
    "NO VERDICT",
    "UNCERTIFIED",
    "PASSED",
  ]);
});

test("an acknowledgement that follows the vote is drawn below it", async () => {
  const script = new Script("12345").elect(1, "24", 1);
  const request = script.receive(script.append(1, 3, 1, EMPTY, [entry(1)]));
  script.elect(2, "3", 2).agree(request);
  const { stdout } = await check("--format=html", saveFiles({ "a.ndjson": script }));
  expect(stdout).toMatch(/label wrong-label.*n3 sent a vote.*\n.*n3 sent an acknowledgement/);
  expect(stdout).toContain("Its acknowledgement is logged after this message");
});

test("a heartbeat after a restart is not blamed for a lost log", async () => {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  script.restart(2).copy(1, "2", 1, EMPTY, []).ask(2, 3, 2);
  expect(await listCauses(script)).not.toContain("erased");
  expect((await explain(script)).instead).toMatch(/^It should persist/);
});
