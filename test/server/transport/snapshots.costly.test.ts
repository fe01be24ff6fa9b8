import { afterEach, describe, expect, test } from "vitest";
import type { AppendEntriesRequest, InstallSnapshotRequest } from "../../../src/core/index.ts";
import { FRAME } from "../../../src/server/codec/frame.ts";
import { FrameReader } from "../../../src/server/codec/index.ts";
import { SnapshotPacing } from "../../../src/server/transport/fragments.ts";
import { closeNodes, startNode, startPair, until, vote } from "./pair.ts";
import { closeRaw, startWelcoming } from "./raw.ts";

afterEach(async () => {
  closeRaw();
  await closeNodes();
});

function snapshot(lastIncludedIndex: number, length: number): InstallSnapshotRequest {
  return {
    type: "InstallSnapshotRequest",
    id: "",
    from: "s1",
    to: "s2",
    term: 1,
    lastIncludedIndex,
    lastIncludedTerm: 1,
    data: "ä".repeat(length),
  };
}

describe("a long snapshot", () => {
  test("is sent once, however often it is repeated meanwhile, and other messages overtake it", async () => {
    const { from, to } = await startPair();
    // No acknowledgement can arrive within one turn, so the snapshot is in flight for each repeat.
    for (let term = 1; term <= 20; term++) {
      from.transport.send(snapshot(7, 3_000_000));
      from.transport.send(vote(term));
    }
    await until(() => to.received.length === 21);
    expect(to.received.slice(20)).toEqual([snapshot(7, 3_000_000)]);
    expect(from.transport.counters()).toMatchObject({ messagesSent: 21, messagesDropped: 19 });
  });

  test("is followed by a different one at once, and by the same one only after a while", async () => {
    const { from, to } = await startPair();
    from.transport.send(snapshot(7, 2_000_000));
    await until(() => to.received.length === 1);
    await until(() => from.transport.peer("s2")?.getsSnapshot === false);
    from.transport.send(snapshot(8, 2_000_000));
    await until(() => to.received.length === 2);
    await until(() => {
      from.transport.send(snapshot(8, 2_000_000));
      return to.received.length === 3;
    });
  });

  test("waits if its fragments are not acknowledged, while other messages pass", async () => {
    const kinds: number[] = [];
    const reader = new FrameReader(1 << 20);
    const receiver = await startWelcoming((socket) =>
      socket.on("data", (piece: Buffer) => {
        reader.push(piece);
        for (let body = reader.next(); body !== null; body = reader.next())
          kinds.push(body[0] ?? 0);
      }),
    );
    const from = await startNode({ id: "s1", servers: { s2: receiver.address } });
    await until(() => from.transport.counters().connectedTo.length === 1);
    from.transport.send(snapshot(7, 3_000_000));
    await until(() => kinds.filter((kind) => kind === FRAME.fragment).length === 16);
    from.transport.send(vote(1));
    await until(() => kinds.includes(FRAME.message));
    expect(kinds.filter((kind) => kind === FRAME.fragment)).toHaveLength(16);
    receiver.close();
  });

  test("is resent at once on a new connection, because the old one may have lost it", async () => {
    const pacing = new SnapshotPacing();
    expect(pacing.hasJustArrived(7, 0)).toBe(false);
    pacing.begin(7, 1000);
    pacing.arrived(3000);
    expect(pacing.hasJustArrived(7, 4999)).toBe(true);
    expect(pacing.hasJustArrived(7, 5000)).toBe(false);
    expect(pacing.hasJustArrived(8, 4000)).toBe(false);
    expect(new SnapshotPacing().hasJustArrived(7, 4000)).toBe(false);
  });
});

test("long entries are sent once, however often they are repeated: copies would delay others", async () => {
  const { from, to } = await startPair();
  const entries = [{ term: 1, command: "e".repeat(20_000_000) }];
  const request: AppendEntriesRequest = {
    type: "AppendEntriesRequest",
    id: "",
    from: "s1",
    to: "s2",
    term: 1,
    prevLogIndex: 7,
    prevLogTerm: 1,
    entries,
    leaderCommit: 0,
  };
  for (let times = 0; times < 20; times++) from.transport.send(request);
  from.transport.send({ ...request, prevLogIndex: 8 });
  await until(() => to.received.length === 2);
  expect(to.received).toMatchObject([{ prevLogIndex: 7 }, { prevLogIndex: 8 }]);
  expect(from.transport.counters()).toMatchObject({ messagesSent: 2, messagesDropped: 19 });
});
