/** No local setting changes what a command does. */
import { afterEach, expect, onTestFinished, test } from "vitest";
import * as current from "../../../src/index.ts";
import { ChangingCluster } from "../changing-cluster.ts";
import { Register, until } from "../cluster.ts";
import { unpackFolder } from "../released/releases.ts";
import { decorated, holder } from "../wrapped-holder.ts";

const { SessionClient, SessionMachine } = current;
type Machine = current.AnyStateMachine;

let cluster: ChangingCluster;
let servers: Record<string, string>;
afterEach(() => cluster.remove());

async function prepare(size: number, later = 0): Promise<void> {
  cluster = await ChangingCluster.start(0, size + later);
  const ids = Array.from({ length: size }, (_, position) => `s${position + 1}`);
  servers = Object.fromEntries(ids.map((id) => [id, cluster.addressOf(id)]));
}

/** Only s1 ever campaigns, so a test knows who leads. */
async function start(id: string, machine: Machine, more = {}) {
  await cluster.stop(id);
  const server = await current.startServer({
    founding: true,
    id,
    clusterId: "changing",
    servers,
    folder: cluster.folderOf(id),
    machine,
    timing: { heartbeatMs: 40, electionTimeoutMs: id === "s1" ? 1000 : 60_000 },
    segmentBytes: 16_384,
    log: (_, message, fields = {}) => cluster.logged.push({ server: id, message, fields }),
    ...more,
  });
  cluster.running.set(id, server);
  return server;
}

async function lead(machine: Machine) {
  const server = await start("s1", machine);
  await until(async () => (await server.barrier()).status === "executed" || null);
  return server;
}

/** Each of three clients sends two commands, so a limit of 2 ends sessions that are in use. */
async function writeSix(): Promise<void> {
  const clients = [1, 2, 3].map(() => new SessionClient({ servers, attemptMilliseconds: 10_000 }));
  onTestFinished(() => {
    for (const client of clients) client.close();
  });
  for (const client of [...clients, ...clients]) await client.propose("x");
}

const unpack = (name: string) => unpackFolder(name, cluster.folder);
const hasLogged = (text: string) => cluster.logged.some(({ message }) => message.includes(text));
const withLimit = (maxSessions: number, inner = new Register()) =>
  new SessionMachine(inner, { maxSessions });

test.each([
  [10, 2],
  [2, 10],
])("a leader with maxSessions %i gives a server with %i the same state", async (first, second) => {
  await prepare(2);
  const [ofLeader, ofFollower] = [withLimit(first), withLimit(second)];
  const follower = await start("s2", ofFollower);
  const leader = await lead(ofLeader);
  await writeSix();
  await until(() => follower.status().lastApplied === leader.status().lastIndex || null);
  expect([...(await ofFollower.snapshot())]).toEqual([...(await ofLeader.snapshot())]);
});

test("a lower maxSessions changes no replay, and counts from the next session", async () => {
  await prepare(1);
  await lead(withLimit(10));
  await writeSix();
  const inner = new Register();
  const machine = withLimit(2, inner);
  await lead(machine);
  expect(inner.commands).toHaveLength(6);

  await writeSix();
  const [line = ""] = await machine.snapshot();
  expect(JSON.parse(line.slice("§sessions ".length)).sessions).toHaveLength(2);
});

test("sessions of release 0.7.0 need a snapshot before maxSessions changes", async () => {
  await prepare(1);
  unpack("0.7.0, six commands of sessions");
  await lead(withLimit(10));
  await expect(lead(withLimit(2))).rejects.toThrow("maxSessions has changed from 10 to 2");

  await (await lead(withLimit(10))).takeSnapshot();
  const inner = new Register();
  await lead(withLimit(2, inner));
  expect(inner.commands).toHaveLength(6);
});

test("an object that hides maxSessions gets one warning", async () => {
  await prepare(1);
  await lead(decorated(withLimit(10)));
  await writeSix();
  expect(cluster.logged.filter(({ message }) => message.includes("cannot record"))).toHaveLength(1);
});

test.each([
  ["plain", "bytes", "aGk=", "in a BytesMachine"],
  ["bytes", "plain", "1000", "without that wrapper"],
] as const)(
  "a first leader of %s stops beside a majority of %s",
  async (odd, most, sent, remedy) => {
    await prepare(3);
    const others = await Promise.all(["s2", "s3"].map((id) => start(id, holder(most, "").machine)));
    const leader = await lead(holder(odd, "").machine);
    await until(() => others.every((other) => other.status().lastIndex > 0) || null);
    expect((await leader.execute(sent)).status).toBe("refused");
    expect((await leader.stopped)?.message).toContain(remedy);
  },
);

test("a leader that hides its BytesMachine stops no server that declares one", async () => {
  await prepare(2);
  const follower = await start("s2", holder("bytes", "").machine);
  const leader = await lead(holder("decorated bytes", "").machine);
  expect((await leader.execute(Buffer.from("hi"))).status).toBe("executed");
  await until(() => follower.status().lastApplied === leader.status().lastIndex || null);
});

const KEYED = { key: "order-17" };

test("a leader without a SessionMachine takes no session beside a server with one", async () => {
  await prepare(2);
  await start("s2", withLimit(10));
  const plain = new Register();
  await lead(plain);
  const client = new SessionClient({ servers, timeoutMilliseconds: 2000 });
  onTestFinished(() => client.close());
  await expect(client.propose("x", KEYED)).rejects.toThrow(current.ClientError);
  expect(plain.commands).toEqual([]);
});

test("a SessionClient that comes too early leaves nothing in the log", async () => {
  await prepare(1);
  await lead(new Register());
  const client = new SessionClient({ servers });
  onTestFinished(() => client.close());
  await expect(client.propose("x", KEYED)).rejects.toMatchObject({
    code: "misdirected",
    message: expect.stringContaining("not a SessionMachine"),
    mayHaveBeenExecuted: false,
  });

  const inner = new Register();
  await lead(withLimit(10, inner));
  await writeSix();
  expect(inner.commands).toHaveLength(6);
});

test("an undeclared SessionMachine serves and restarts, even if its snapshot is encoded", async () => {
  await prepare(1);
  for (const count of [6, 12]) {
    const inner = new Register();
    const hidden = withLimit(10, inner);
    const snapshot = async () => [
      Buffer.from([...(await hidden.snapshot())].join("")).toString("hex"),
    ];
    await lead({ ...decorated(hidden), snapshot });
    await writeSix();
    expect(inner.commands).toHaveLength(count);
  }
});

test("a reusable object starts again, but not in its used wrapper", async () => {
  await prepare(1);
  const inner = Object.assign(new Register(), { isReusable: true });
  const wrapper = withLimit(10, inner);
  await lead(wrapper);
  await writeSix();
  inner.commands = [];
  await expect(lead(wrapper)).rejects.toThrow("new wrappers");
  await lead(withLimit(10, inner));
  expect(inner.commands).toHaveLength(6);
});

test("a log of bytes of release 0.6.0 opens with strings in base64url", async () => {
  await prepare(1);
  unpack("0.6.0, bytes in base64url");
  const applied: string[] = [];
  const apply = (bytes: Buffer) => Buffer.from([applied.push(String(bytes))]);
  await lead(holder("bytes", "", { apply }).machine);
  expect(applied).toEqual(["two;", "ten;"]);
});

test("a log of text of release 0.7.0 opens without a BytesMachine, and not with one", async () => {
  await prepare(1);
  unpack("0.7.0, text");
  await expect(lead(holder("bytes", "").machine)).rejects.toThrow("without that wrapper");
  expect(await (await lead(new Register())).query("0")).toMatchObject({ answer: "set x=12" });
});

test("a used object is rejected, also in a new wrapper, unless a snapshot replaces its state", async () => {
  await prepare(1);
  const used = new Register();
  await (await lead(used)).execute("once");
  await expect(lead(used)).rejects.toThrow("would get them twice");
  await expect(lead(withLimit(10, used))).rejects.toThrow("would get them twice");

  await (await lead(new Register())).takeSnapshot();
  await lead(used);
  expect(used.commands).toEqual(["once"]);
});

test("an object that two servers share gets a command once", async () => {
  await prepare(2);
  const shared = new Register();
  const follower = await start("s2", shared);
  const leader = await lead(shared);
  await leader.execute("hello");
  expect((await Promise.race([follower.stopped, leader.stopped]))?.message).toContain("twice");
  expect(shared.commands).toEqual(["hello"]);
});

test("servers that all hide their BytesMachine take their first command", async () => {
  await prepare(3);
  for (const id of ["s2", "s3"]) await start(id, holder("decorated bytes", "").machine);
  const leader = await lead(holder("decorated bytes", "").machine);
  expect((await leader.execute(Buffer.from("hi"))).status).toBe("executed");
});

test("a server does not restore its snapshot into the object of a running one", async () => {
  await prepare(2);
  const shared = new Register();
  const follower = await start("s2", new Register());
  await (await lead(shared)).execute("hello");
  await until(() => follower.status().lastApplied >= 2 || null);
  await follower.takeSnapshot();
  await expect(start("s2", shared)).rejects.toThrow("would get them twice");
});

/** Six writes under release 0.7.0, with a limit of 10. */
async function prepareOldLog(): Promise<void> {
  await prepare(1, 1);
  unpack("0.7.0, six commands of sessions");
}

async function join(leader: current.NodeServer, machine: Machine) {
  const address = cluster.addressOf("s2");
  const server = await start("s2", machine, { joins: true, servers: {}, listen: address });
  // A server that stops is never added.
  leader.changeMembers({ type: "add", id: "s2", address, learner: true }).catch(() => {});
  return server;
}

test("a server with another maxSessions joins an upgraded log, and gets the same state", async () => {
  await prepareOldLog();
  const inner = new Register();
  const joined = await join(await lead(withLimit(10)), withLimit(2, inner));
  await until(() => joined.status().lastApplied > 10 || null);
  expect(inner.commands).toHaveLength(6);
});

test("such a server stops if it gets the entries, because the leader has a stub", async () => {
  await prepareOldLog();
  const stub = { ...decorated(new Register()), snapshot: () => [] };
  const leader = await lead(new SessionMachine(stub, { maxSessions: 10 }));
  const joined = await join(leader, withLimit(2));
  expect((await joined.stopped)?.message).toContain("maxSessions has changed from 10 to 2");
});

test.each([
  ["declares", () => withLimit(10)],
  ["hides", () => decorated(withLimit(10))],
])("a leader that %s its SessionMachine waits for a majority with one", async (_, make) => {
  await prepare(3);
  await start("s2", new Register());
  const leader = await lead(make());
  const client = new SessionClient({ servers, timeoutMilliseconds: 2000 });
  onTestFinished(() => client.close());
  await expect(client.propose("x", KEYED)).rejects.toThrow(current.ClientError);
  expect(leader.status().lastIndex).toBeLessThanOrEqual(leader.status().currentTerm);

  await start("s2", decorated(withLimit(10)));
  await writeSix();
});

test("a cleared object starts again", async () => {
  await prepare(1);
  const machine = new Register();
  await (await lead(machine)).execute("once");
  machine.commands = [];
  await lead(machine);
  expect(machine.commands).toEqual(["once"]);
});

test("a reusable object that skips indexes keeps its first answers", async () => {
  await prepare(1);
  const indexes = new Set<number>();
  const apply = (_: string, index: number) => String(indexes.add(index).size);
  const inner = { ...decorated(new Register()), apply, isReusable: true };
  const client = new SessionClient({ servers });
  onTestFinished(() => client.close());
  for (const key of ["a", "b", "c"]) {
    await lead(new SessionMachine(inner));
    expect((await client.propose("x", KEYED)).answer).toBe("1");
    await client.propose("x", { key });
  }
});

test("a stub of a snapshot does not replace an upgraded log", async () => {
  await prepareOldLog();
  const stub = { ...decorated(new Register()), snapshot: () => [] };
  const leader = await lead(new SessionMachine(stub, { maxSessions: 10 }));
  const inner = new Register();
  await join(leader, withLimit(10, inner));
  await until(() => inner.commands.length === 6 || null);
  expect(leader.status().snapshotIndex).toBe(0);
});

/** s1 and s2 are upgraded from a limit of 10. s3 is down, and no entry records the limit. */
async function upgradeTwo({ isThirdBehind = true, ofLeader = 10 }): Promise<void> {
  await prepare(3);
  unpack(isThirdBehind ? "0.7.0, three servers, s3 behind" : "0.7.0, three servers");
  await start("s2", withLimit(10));
  await lead(withLimit(ofLeader));
}

test("a leader with a wrong limit is logged, locks no voter out, and stops before a majority", async () => {
  await upgradeTwo({ ofLeader: 2 });
  const leader = cluster.running.get("s1");
  await until(() => hasLogged("their data may differ") || null);

  expect((await (await start("s3", withLimit(10))).stopped)?.message).toContain("the leader alone");
  await start("s3", withLimit(10));
  expect((await leader?.stopped)?.message).toContain("The 10 comes from most voters");

  // A server that has heard the leader grants no pre-vote within its own, long timeout.
  await start("s2", withLimit(10));
  const inner = new Register();
  await lead(withLimit(10, inner));
  expect(inner.commands).toHaveLength(6);
});

test.each([
  { name: "was behind", isThirdBehind: true },
  { name: "has all entries", isThirdBehind: false },
])("a voter that $name runs only with the cluster's old limit", async (how) => {
  await upgradeTwo(how);

  expect((await (await start("s3", withLimit(2))).stopped)?.message).toContain("from 10 to 2");
  // If it had heard only the leader, it starts again, until it hears the majority.
  const again = await start("s3", withLimit(2)).then(
    ({ stopped }) => stopped,
    (error: Error) => error,
  );
  expect(again?.message).toContain("from 10 to 2");

  const inner = new Register();
  await start("s3", withLimit(10, inner));
  await until(() => inner.commands.length === 6 || null);
});

test("an object that began with a snapshot gets no replay", async () => {
  await prepare(1);
  await (await lead(new Register())).takeSnapshot();
  const used = new Register();
  await (await lead(used)).execute("first");
  await cluster.remove();
  await prepare(1);
  const server = await lead(used);
  await server.execute("second");
  expect((await server.stopped)?.message).toContain("has had commands already");
  expect(used.commands).toEqual(["first"]);
});

test("a used object gets no command of another cluster", async () => {
  await prepare(1);
  const used = new Register();
  await (await lead(used)).execute("first");
  await cluster.remove();
  await prepare(1);
  const server = await lead(used);
  await server.execute("second");
  expect((await server.stopped)?.message).toContain("has had commands already");
  expect(used.commands).toEqual(["first"]);
});
