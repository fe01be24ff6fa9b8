/** The service of `--labrpc`, with mocks of the Go host. */
import { describe, expect, test } from "vitest";
import { Contract } from "../../../src/fuzz/labrpc/contract.ts";
import { MARK } from "../../../src/fuzz/labrpc/events.ts";
import { InstalledSnapshot } from "../../../src/fuzz/labrpc/kept-tail.ts";
import { LabService } from "../../../src/fuzz/labrpc/lab-service.ts";
import { shortenSchedule } from "../../../src/fuzz/labrpc/shorten.ts";
import type { Envelope, NodeEvents } from "../../../src/fuzz/maelstrom/nodes.ts";
import { Timers } from "../../../src/fuzz/maelstrom/timers.ts";
import { Random } from "../../../src/support/random.ts";

const NAMES = ["n0", "n1", "n2"];

/** Three servers whose hosts do only what a test lets them say. */
function cluster() {
  const time = { now: 0, due: [] as (() => void)[] };
  const after = (_: number, call: () => void) => {
    time.due.push(call);
    return () => {};
  };
  const hosts = new Map<string, NodeEvents>();
  const orders: object[] = [];
  const sent: Envelope[] = [];
  const failures: string[] = [];
  const start = (server: string, events: NodeEvents) => {
    hosts.set(server, events);
    const write = (line: string) => void orders.push({ server, ...JSON.parse(line) });
    return { write, isFull: () => false, pause() {}, resume() {}, kill: async () => {} };
  };
  const service = new LabService(
    {
      start,
      faults: new Set(["restart"]),
      timers: new Timers({ now: () => time.now, after }),
      random: new Random(1),
      fail: ({ message }) => failures.push(message),
    },
    { asksToInstall: false, allowsRepeats: false },
    0,
  );
  const say = (server: string, event: object) =>
    hosts.get(server)?.onLine(`printed${MARK}${JSON.stringify(event)}`);
  const make = (server: string) => {
    const onLine = (line: string) => void sent.push(JSON.parse(line));
    const node = service.start(server, { onLine, onEndlessLine() {}, onExit() {} });
    node.write(JSON.stringify({ src: "c0", body: { type: "init", msg_id: 1, node_ids: NAMES } }));
    return node;
  };
  const nodes = NAMES.map(make);
  for (const server of NAMES) say(server, { event: "ready", commands: [] });
  const call = () => {
    say("n0", { event: "called", id: 7, peer: 1, method: "Raft.Vote", gob: "a", fields: { T: 1 } });
    return sent.at(-1) as Envelope;
  };
  const passTime = () => {
    for (const due of time.due.splice(0)) due();
  };
  return { service, time, orders, sent, failures, nodes, say, make, call, passTime };
}

describe("a call", () => {
  test("becomes a request and a reply, and its bytes stay out of both", () => {
    const { orders, sent, nodes, say, call } = cluster();
    const request = call();
    expect(request).toEqual({ src: "n0", dest: "n1", body: { T: 1, type: "Vote", msg_id: 1 } });
    nodes[1]?.write(JSON.stringify(request));
    expect(orders.at(-1)).toMatchObject({
      server: "n1",
      order: "handle",
      method: "Vote",
      gob: "a",
    });
    say("n1", { event: "replied", id: 1, gob: "b", fields: {} });
    expect(sent.at(-1)?.body).toEqual({ type: "VoteReply", in_reply_to: 1, msg_id: 2 });
    nodes[0]?.write(JSON.stringify(sent.at(-1)));
    expect(orders.at(-1)).toEqual({ server: "n0", order: "return", id: 7, gob: "b" });
  });

  test.for(["lost", "crashed"])("fails if its request is %s", async (how) => {
    const { service, orders, nodes, call, passTime } = cluster();
    const request = call();
    if (how === "lost") service.onLost(request);
    else {
      nodes[1]?.write(JSON.stringify(request));
      await nodes[1]?.kill();
    }
    passTime();
    expect(orders.at(-1)).toEqual({ server: "n0", order: "return", id: 7 });
  });
});

test("what a crashed Raft has reported does not count for the next one", async () => {
  const { failures, nodes, say, make } = cluster();
  await nodes[0]?.kill();
  make("n0");
  say("n0", { event: "applied", index: 5, command: 1001 });
  expect(failures).toEqual([]);
  say("n0", { event: "ready", commands: [] });
  say("n0", { event: "applied", index: 5, command: 1001 });
  expect(failures).toEqual(["n0 sent index 5 on applyCh, but index 1 was next"]);
});

test("a restart does not wait for a slow process", async () => {
  const { sent, nodes, make, passTime } = cluster();
  await nodes[0]?.kill();
  sent.length = 0;
  make("n0");
  passTime();
  expect(sent).toMatchObject([{ src: "n0", body: { type: "init_ok" } }]);
});

test("restarts begin when a Raft has saved state", () => {
  const { service, say } = cluster();
  expect([...service.faults]).toEqual([]);
  say("n0", { event: "tick", hasSaved: true });
  expect([...service.faults]).toEqual(["restart"]);
});

test("missing progress is excused if one process has got too little time", () => {
  const { service, time, say } = cluster();
  const watch = service.watchProgress();
  const tick = (server: string, count: number) => {
    for (let done = 0; done < count; done++) say(server, { event: "tick" });
  };
  say("n0", { event: "applied", index: 1, command: 1001 });
  time.now = 20_000;
  tick("n0", 200);
  tick("n1", 200);
  tick("n2", 100);
  expect(watch.lacks()).toBe("n1 and n2 did not apply index 1");
  expect(watch.excuse()).toContain("too little time");
  tick("n2", 100);
  expect(watch.excuse()).toBeNull();
});

describe("the contract", () => {
  test("demands one command at each index, and one index for each command", () => {
    const contract = new Contract(false);
    expect(contract.started("n0", 1001, 1)).toBeNull();
    expect(contract.applied("n0", 1, 1001)).toBeNull();
    expect(contract.applied("n1", 1, 1002)).toContain("n0 applied command 1001 there");
    expect(contract.applied("n0", 2, 1001)).toContain("Start of n0 returned index 1");
  });

  test("lets a Raft apply commands of its own", () => {
    const contract = new Contract(false);
    expect([contract.applied("n0", 1, 0), contract.applied("n0", 2, 0)]).toEqual([null, null]);
  });

  test.for([true, false])("allows a repeated index only for old labs: %s", (allowsRepeats) => {
    const contract = new Contract(allowsRepeats);
    contract.applied("n0", 1, 1001);
    expect(contract.applied("n0", 1, 1001) === null).toBe(allowsRepeats);
    expect(contract.applied("n0", 1, 1002)).not.toBeNull();
  });

  test("goes on behind a snapshot that fits its index", () => {
    const contract = new Contract(false);
    for (const index of [1, 2]) contract.applied("n0", index, 1000 + index);
    expect(contract.restored("n1", 2, 2)).toBeNull();
    expect(contract.applied("n1", 3, 1003)).toBeNull();
    expect(contract.restored("n2", 2, 1)).toContain("is the one of index 1");
  });

  test("allows one leader in a term", () => {
    const contract = new Contract(false);
    expect([contract.leads("n0", 1), contract.leads("n1", 2)]).toEqual([null, null]);
    expect(contract.leads("n1", 1)).toContain("as n0 did");
  });
});

test.each([
  ["an older entry behind the snapshot", { term: 7, index: 12, logTerm: 3 }, true],
  ["a campaign that may have begun before", { term: 6, index: 12, logTerm: 3 }, false],
  ["entries of the snapshot's term", { term: 7, index: 12, logTerm: 4 }, false],
  ["a last term that was not read", { term: 7, index: 12, logTerm: 0 }, false],
])("whether a tail was kept: %s", (_, claim, isKept) => {
  const campaign = { kind: "RequestVoteRequest", isPositive: false, entries: 0, ...claim } as const;
  expect(new InstalledSnapshot(10, 4, 5).findKeptTail(campaign) !== null).toBe(isKept);
});

test.each([
  [["overtake"], ["overtake"]],
  [
    ["overtake", "rivals"],
    ["overtake", "rivals"],
  ],
  [["pause"], ["pause", "partition", "old-log", "overtake", "rivals"]],
] as const)("a failure that needs %j gets the schedule %j", async (needed, scenarios) => {
  const trial = await shortenSchedule(
    ["pause", "partition", "old-log", "overtake", "rivals"],
    async (tried, runs) => ({
      scenarios: tried,
      runs,
      failed: needed.every((name) => tried.includes(name)) ? runs : 0,
    }),
    () => true,
  );
  expect(trial).toEqual({ scenarios, runs: 10, failed: 10 });
});
