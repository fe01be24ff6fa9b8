import { afterEach, expect, test } from "vitest";
import { freePorts } from "../../../src/server/cluster/network/ports.ts";
import { closeNodes, startNode, until, vote } from "./pair.ts";

afterEach(closeNodes);

test("a server that has moved is still answered after news of the members with its old address", async () => {
  const [old, now] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];
  const stayed = await startNode({ id: "s2", servers: { s1: old } });
  const moved = await startNode({ id: "s1", listen: now, founders: [] });
  const addresses = { s1: [old], s2: [stayed.transport.address] };
  moved.transport.follow({ addresses, announced: now });
  for (const term of [1, 2]) {
    await until(() => stayed.transport.peer("s1")?.isConnected === true);
    stayed.transport.send(vote(term, "s2", "s1"));
    await until(() => moved.received.length === term);
    stayed.transport.follow({ addresses, announced: stayed.transport.address });
  }
  expect(moved.received.map(({ term }) => term)).toEqual([1, 2]);
});

test("a server that connected before its move was agreed announces its new address afterwards", async () => {
  const [old, now] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];
  const stayed = await startNode({ id: "s2", servers: { s1: old } });
  const { address } = stayed.transport;
  const moved = await startNode({ id: "s1", listen: now, servers: { s2: address } });
  await until(() => moved.transport.peer("s2")?.isConnected === true);
  moved.transport.follow({ addresses: { s1: [now], s2: [address] }, announced: now });
  await until(() => stayed.transport.peer("s1")?.isConnected === true);
  stayed.transport.send(vote(1, "s2", "s1"));
  await until(() => moved.received.length > 0);
  expect(moved.received).toMatchObject([{ from: "s2", term: 1 }]);
});
