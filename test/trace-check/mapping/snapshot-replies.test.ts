/** The reply to a snapshot may have a matchIndex under the name that the mapping gives other replies. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

const READ = "InstallSnapshotResponse:matchIndex=status.last";
const IGNORE = "InstallSnapshotResponse:ignore=status.last";

/** n1 commits entry 2. Of the replies that it has received, only that to its snapshot can cover it. */
function commitsAfterSnapshot(last: number) {
  const script = new Script("123", { read: ["matchIndex=status.last"] }).elect(1, "2", 1);
  script.accept(script.append(1, 2, 1, EMPTY, [entry(1)]), { status: { last: 1 } });
  script.receive(script.append(1, 2, 1, [1, 1], [entry(1)], 1));
  script.accept(script.snapshot(1, 2, 1, [1, 1]), {
    type: "InstallSnapshotResponse",
    status: { last },
  });
  return script.commit(1, 1, [2, 1]);
}

test("a failure that it would explain is a question, and each answer gives a verdict", async () => {
  const trace = commitsAfterSnapshot(2);
  const { divergences, malformed } = await checkTraces(trace);
  expect(divergences).toEqual([]);
  for (const answer of [READ, IGNORE]) expect(malformed[0]?.message).toContain(answer);

  expect(await checkTraces(trace, { read: [READ] })).toMatchObject({ certified: true });
  const ignoring = await checkTraces(trace, { read: [IGNORE] });
  expect(ignoring.divergences).toMatchObject([{ property: "IsCommitted" }]);
});

test("a failure that it does not explain stands", async () => {
  const { divergences } = await checkTraces(commitsAfterSnapshot(1));
  expect(divergences).toMatchObject([{ property: "IsCommitted" }]);
});
