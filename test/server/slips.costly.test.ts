/** An operator's slip ends with an error, and never with wrong data. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import * as current from "../../src/index.ts";
import { readBackup } from "../../src/server/backup/backup-file.ts";
import { encodeSessionCommand } from "../../src/server/session-commands.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { Register, until } from "./cluster.ts";
import { unpackFolder } from "./released/releases.ts";

const { BytesMachine, ClusterClient, SessionClient, SessionMachine } = current;
type Machine = current.NodeServerOptions["machine"];

let cluster: ChangingCluster;
let servers: Record<string, string>;
beforeEach(async () => {
  cluster = await ChangingCluster.start(0, 2);
  servers = { s1: cluster.addressOf("s1") };
});
afterEach(() => cluster.remove());

async function restart(machine: Machine) {
  await cluster.stop("s1");
  const own = { id: "s1", clusterId: "changing", servers, folder: cluster.folderOf("s1") };
  const timing = { heartbeatMs: 40, electionTimeoutMs: 300 };
  const server = await current.startServer({
    ...own,
    founding: true,
    machine,
    timing,
    segmentBytes: 4096,
  });
  cluster.running.set("s1", server);
  await server.waitForLeader().catch(() => {});
  return server;
}

function closing<Client extends { close(): void }>(client: Client): Client {
  onTestFinished(() => client.close());
  return client;
}

const withSessions = () => new SessionMachine(new Register());
const withBytes = () =>
  new BytesMachine({
    apply: (bytes) => bytes,
    query: (bytes) => bytes,
    snapshot: () => [],
    restore() {},
  });
const hide = (machine: Machine): Machine => Object.assign(machine, { snapshotWrappers: [] });
const store42 = () => closing(new SessionClient({ servers })).propose("42");
const expect42 = async (server: current.NodeServer) =>
  expect(await server.query("0")).toMatchObject({ answer: "42" });

test("a log with sessions opens only with a SessionMachine, which may be hidden", async () => {
  await restart(withSessions());
  await store42();
  await expect(restart(new Register())).rejects.toThrow(
    "Wrap the state machine in a SessionMachine",
  );
  await expect42(await restart(hide(withSessions())));
});

test("a log of release 0.6.0 with sessions stops a server without them", async () => {
  unpackFolder("0.6.0, one command of a session", cluster.folder);
  await expect(restart(new Register())).rejects.toThrow("no SessionMachine");
  await expect42(await restart(hide(withSessions())));
});

test("a new server without the wrapper stops before the first command of a session", async () => {
  const leader = await restart(withSessions());
  await store42();
  const machine = new Register();
  const { stopped } = await cluster.start("s2", { machine });
  await leader.changeMembers({
    type: "add",
    id: "s2",
    address: cluster.addressOf("s2"),
    learner: true,
  });
  expect((await stopped)?.message).toContain("in a SessionMachine");
  expect(machine.commands).toEqual([]);
});

test("no client can make a plain server demand a wrapper", async () => {
  await (await restart(new Register())).execute("42");
  const client = closing(new ClusterClient({ servers }));
  const fields = { session: 1, secret: "s", sequence: 1, command: "c" };
  const numbered = encodeSessionCommand({ type: "numbered", ...fields });
  await expect(client.proposeInSession(numbered)).rejects.toThrow("not a SessionMachine");
  await client.propose("§time 00001 x");
  await expect42(await restart(new Register()));
});

test.each([
  ["removed", withBytes, () => new Register(), "in a BytesMachine", "1234"],
  ["added", () => new Register(), withBytes, "without that wrapper", "42"],
  [
    "added, even if the text looks like base64",
    () => new Register(),
    withBytes,
    "without that wrapper",
    "incr",
  ],
  ["removed after a string", withBytes, () => new Register(), "in a BytesMachine", "42"],
])("a BytesMachine cannot be %s", async (_, first, second, remedy, command) => {
  await (await restart(first())).execute(command);
  await expect(restart(second())).rejects.toThrow(remedy);
  expect((await (await restart(first())).barrier()).status).toBe("executed");
});

test.each([
  ["a hidden wrapper", () => hide(withBytes()), ["1234"]],
  ["a string by mistake", () => hide(withBytes()), ["1234", "hello"]],
])("a BytesMachine opens a log of bytes after %s", async (_, first, commands) => {
  const server = await restart(first());
  for (const command of commands) await server.execute(command);
  expect((await (await restart(withBytes())).execute("5678")).status).toBe("executed");
});

test("text that a needless BytesMachine of 0.7.0 has written stops no correct server", async () => {
  unpackFolder("0.7.0, text through a BytesMachine", cluster.folder);
  await expect42(await restart(new Register()));
});

test("a copy is marked, and no flipped bit in its first line changes what is restored", async () => {
  const server = await restart(new Register());
  await server.execute("42");
  expect(await server.backup()).not.toHaveProperty("copyOf");
  const file = join(cluster.folder, "backup");
  await current.saveBackup(file, await server.backup({ latest: false }));
  const bytes = readFileSync(file);
  const { snapshot, copyOf } = await readBackup(file);
  expect(copyOf).toBe("s1");
  for (let at = 0; at < bytes.indexOf("\n"); at++) {
    writeFileSync(file, bytes.with(at, (bytes[at] ?? 0) ^ 1));
    const read = await readBackup(file).catch((error) => error);
    if (!(read instanceof current.SettingError)) expect(read).toMatchObject({ snapshot, copyOf });
  }
});

test("wrong names are rejected, and an aborted signal is obeyed", async () => {
  const server = await restart(new Register());
  const change = {
    type: "add",
    id: "s2",
    address: cluster.addressOf("s2"),
    learner: true,
  } as const;
  const calls = [server, cluster.client].flatMap((asked) => [
    (options: object) => asked.changeMembers(change, options),
    (options: object) => asked.transferLeadership("s1", options),
  ]);
  for (const call of [...calls, (options: object) => server.backup(options)]) {
    await expect(call({ signal: AbortSignal.abort() })).rejects.toThrow("aborted");
  }
  expect(server.members().members).toHaveLength(1);
  await expect(cluster.client.backup("sl")).rejects.toThrow('no server with the name "sl"');
});

test.each([
  ["hidden", () => hide(withSessions())],
  ["doubled", () => new SessionMachine(withSessions())],
])("a %s SessionMachine is recorded", async (_, make) => {
  await restart(make());
  await store42();
  await expect(restart(new Register())).rejects.toThrow("in a SessionMachine");
  await expect42(await restart(make()));
});

test.each(["42", "incr"])(
  "a new server with a needless BytesMachine stops no other, after %s",
  async (first) => {
    const server = await restart(withSessions());
    await server.execute(first);
    const wrong = await cluster.start("s2", { machine: new SessionMachine(withBytes()) });
    await server.changeMembers({
      type: "add",
      id: "s2",
      address: cluster.addressOf("s2"),
      learner: true,
    });
    expect((await wrong.stopped)?.message).toContain("without that wrapper");
    const { index } = await store42();
    await until(() => server.status().lastApplied >= index || null);
    await restart(withSessions());
  },
);
