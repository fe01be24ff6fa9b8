/** The report of a wire failure shows how it came about. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../trace-check/index.ts";
import { check } from "../reports/run-check.ts";
import { commitEarly, good, saveFiles, toText, voteTwice } from "../suite/traces.ts";
import { EMPTY, entry, Script } from "./script.ts";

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
      /^n1 restarted\nn1 received .*vote.*term 2.*\nn1 received entry 2/i,
    );
    expect((await check("--format=html", folder)).stdout.match(/marker-end/g)).toHaveLength(2);
  },
);

test("long names get short ones, and a key", async () => {
  const text = toText(voteTwice()).replace(/"n(\d)"/g, '"server-838fc36f-$1"');
  const { stdout } = await check("--format=html", saveFiles({ "a.ndjson": text }));
  expect(stdout).toMatch(/class="server">S1<.*S3 sent a vote.*S3 is server-838fc36f-3/s);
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
    const script = new Script("1234", { voters: ["n1", "n2", "n3"] })
      .elect(1, "2", 1)
      .copy(1, "2", 1, EMPTY, [entry(1)]);
    if (hasSnapshot) script.accept(script.snapshot(1, 2, 1, [1, 1]));
    else script.restart(2);
    const { knownFault, hints } = await explain(
      script.elect(2, "4", 2, [1, 1]).commit(2, 2, [1, 1], 0),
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
