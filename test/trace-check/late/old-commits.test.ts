/** A Raft that sends its commit index only in heartbeats, after a late start. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { entry, Script } from "../wire/script.ts";

const isCertified = async ({ lines }: Script) =>
  (await checkTraces({ lines }, { lateStart: true })).certified;

/** Entry 4 is from before the trace. n3 takes over, and sends its first entry with commit index 0. */
function takeOver(servers = "123", voters = "2") {
  const script = new Script(servers);
  script.append(1, 2, 1, [4, 1], [entry(1)]);
  script.elect(3, voters, 2, [4, 1]).append(3, 2, 2, [4, 1], [entry(2)]);
  return script;
}

/** n1 leads already, and sends entry 5 with commit index 0. */
function goOn() {
  const script = new Script();
  script.append(1, 2, 1, [4, 1], [entry(1)]);
  return script;
}

/** A minority acknowledges entry 5, and a heartbeat then has the commit index 4. */
const afterMinority = () =>
  takeOver("12345", "24")
    .copy(3, "2", 2, [4, 1], [entry(2)])
    .commit(3, 2, [4, 1]);

test("the first heartbeat of a new leader may have an old commit", async () => {
  expect(await isCertified(takeOver().commit(3, 2, [4, 1]))).toBe(true);
  expect(await isCertified(takeOver().commit(3, 2, [5, 2]))).toBe(false);
});

test("so may that of a leader from before the trace", async () => {
  expect(await isCertified(goOn().commit(1, 1, [4, 1]))).toBe(true);
  expect(await isCertified(goOn().commit(1, 1, [5, 1]))).toBe(false);
});

test("no past excuses the commit of an old entry by its count of replicas", async () => {
  const script = takeOver().copy(3, "2", 2, [3, 1], [entry(1)]);
  expect(await isCertified(script.commit(3, 2, [4, 1]))).toBe(false);
});

test("after an acknowledgement, the lines must show that entries go with commit index 0", async () => {
  const shown = afterMinority();
  shown.append(3, 4, 2, [4, 1], [entry(2)]);
  expect(await isCertified(shown)).toBe(true);
  expect(await isCertified(afterMinority())).toBe(false);
});
