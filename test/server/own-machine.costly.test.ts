/** The context of commands, and clients of custom state machines. */
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  type AnyStateMachine,
  BytesMachine,
  ClusterClient,
  type CommandContext,
  type NodeServer,
  SessionClient,
  SessionMachine,
  startServer,
} from "../../src/index.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { LocalCluster, Register } from "./cluster.ts";

let folder: string;
const open: { close(): unknown }[] = [];
beforeEach(() => {
  folder = makeTemporaryFolder();
});
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.close();
});

async function start(
  machine: AnyStateMachine,
): Promise<{ server: NodeServer; servers: { s1: string } }> {
  const server = await startServer({
    founding: true,
    id: "s1",
    clusterId: "own",
    servers: { s1: "127.0.0.1:0" },
    folder,
    machine,
    timing: { heartbeatMs: 20, electionTimeoutMs: 50 },
    limits: { snapshotBytes: 200 },
  });
  open.push({ close: () => server.stop() });
  await server.waitForLeader();
  return { server, servers: { s1: server.address ?? "" } };
}

function clientOf<Client extends { close(): void }>(client: Client): Client {
  open.push(client);
  return client;
}

test("a command has the same time on every server, and says whether it is replayed", async () => {
  const came = new Map<string, (CommandContext & { readonly command: string })[]>();
  const cluster = new LocalCluster(3);
  open.push({ close: () => cluster.remove() });
  const startAt = async (id: string) => {
    const apply = (command: string, _: number, __: boolean, context?: CommandContext) => {
      came.set(id, [...(came.get(id) ?? []), { command, time: 0, isReplayed: false, ...context }]);
      return Register.prototype.apply.call(machine, command);
    };
    const machine: Register = Object.assign(new Register(), { apply, timestamps: true });
    await cluster.start(id, {}, machine);
  };
  for (const id of cluster.names) await startAt(id);
  const before = Date.now();
  await cluster.execute("x");
  await cluster.settle();
  const [first] = came.get("s1") ?? [];
  expect(first).toMatchObject({ command: "x", isReplayed: false });
  expect(first?.time).toBeGreaterThanOrEqual(before);
  expect([came.get("s2")?.[0], came.get("s3")?.[0]]).toEqual([first, first]);
  await cluster.stop("s1");
  came.delete("s1");
  await startAt("s1");
  await cluster.execute("y");
  await cluster.settle();
  expect(came.get("s1")?.[0]).toEqual({ ...first, isReplayed: true });
  expect(came.get("s1")?.at(-1)).toMatchObject({ command: "y", isReplayed: false });
});

test("a state machine of bytes receives, returns and restores bytes", async () => {
  let state = new Uint8Array();
  const machine = new BytesMachine({
    apply: (command) => (state = Uint8Array.of(...state, ...command)),
    query: (position) => state.slice(position[0]),
    snapshot: () => [state.slice(0, 1), state.slice(1)],
    restore: (given) => (state = new Uint8Array(given)),
  });
  const { server, servers } = await start(machine);
  const client = clientOf(new ClusterClient({ servers }));
  expect([...(await client.propose(Uint8Array.of(0, 255))).answer]).toEqual([0, 255]);
  while (server.status().snapshotIndex === 0) await server.execute(Uint8Array.of(7, 8, 9));
  expect((await client.read(Uint8Array.of(1)))[0]).toBe(255);
  const kept = [...state];
  await server.stop();
  state = new Uint8Array();
  const again = await start(machine);
  expect(await again.server.query(Uint8Array.of(0))).toMatchObject({ answer: Buffer.from(kept) });
});

test("each command of a session runs once, and a keyed one once for all clients", async () => {
  const machine = new Register();
  const { servers, server } = await start(new SessionMachine(machine));
  const [client, other] = [1, 2].map(() => clientOf(new SessionClient({ servers })));
  const answers = await Promise.all(["a", "b", "c"].map((each) => client?.propose(each)));
  expect(answers.map((each) => each?.answer).sort()).toEqual(["1", "2", "3"]);
  expect(await client?.propose("d", { key: "order-17" })).toMatchObject({ answer: "4" });
  expect(await other?.propose("d", { key: "order-17" })).toMatchObject({ answer: "4" });
  await expect(other?.propose("e", { key: "order-17" })).rejects.toThrow("another command before");
  expect(await client?.read("3")).toBe("d");
  expect(await server.execute("as before")).toMatchObject({ answer: "5" });
});

test("sessions survive a snapshot, also if the state machine is async", async () => {
  const commands: string[] = [];
  const async: AnyStateMachine = {
    apply: async (command) => `${commands.push(command)}`,
    query: () => "",
    snapshot: async () => [JSON.stringify(commands)],
    restore: async (text) => {
      commands.splice(0, commands.length, ...JSON.parse(text));
    },
  };
  const context = { time: 0, isReplayed: false };
  const machine = new SessionMachine(async);
  const send = (to: SessionMachine, command: object) =>
    to.apply(`§session ${JSON.stringify(command)}`, 3, true, context);
  await send(machine, { type: "register", secret: "s" });
  const numbered = { type: "numbered", session: 3, secret: "s", sequence: 1, command: "a" };
  const keyed = { type: "keyed", key: "k", command: "b" };
  const first = [await send(machine, numbered), await send(machine, keyed)];
  expect(first).toEqual(['{"status":"done","answer":"1"}', '{"status":"done","answer":"2"}']);
  const snapshot = [...(await machine.snapshot())].join("");
  const restored = new SessionMachine(async);
  await restored.restore(snapshot);
  expect([await send(restored, numbered), await send(restored, keyed)]).toEqual(first);
  expect(commands).toEqual(["a", "b"]);
  // A long one comes in parts that end anywhere.
  let rest = "";
  const restoreParts = async (parts: AsyncIterable<string>) => {
    for await (const part of parts) rest += part;
  };
  const long = new SessionMachine({ ...async, restoreParts });
  async function* parts() {
    for (let from = 0; from < snapshot.length; from += 5) yield snapshot.slice(from, from + 5);
  }
  await long.restoreParts?.(parts());
  expect(rest).toBe('["a","b"]');
  expect([await send(long, numbered), await send(long, keyed)]).toEqual(first);
  expect(await send(restored, { ...numbered, secret: "guessed" })).toBe('{"status":"noSession"}');
});

test("a client gets an error at once if a retry cannot help", async () => {
  const machine = Object.assign(new Register(), {
    apply: () => "x".repeat(17 * 1024 * 1024),
    query: (query: string) => {
      if (query === "long") return "x".repeat(17 * 1024 * 1024);
      throw new Error("no such job");
    },
  });
  const { servers } = await start(machine);
  const client = clientOf(new ClusterClient({ servers }));
  const rejected = (reason: string, mayHaveBeenExecuted = false) =>
    expect.objectContaining({
      code: "refused",
      reason: expect.stringContaining(reason),
      mayHaveBeenExecuted,
    });
  await expect(client.read("job")).rejects.toEqual(rejected("no such job"));
  await expect(client.read("long")).rejects.toEqual(rejected("too long to be sent"));
  const sent = client.propose("x", { mayRepeat: true });
  await expect(sent).rejects.toEqual(rejected("was executed, and its answer is too long", true));
});

test("a signal ends a request at once, and says whether it may have run", async () => {
  let release = (_: string): void => {};
  const held = new Promise<string>((resolve) => (release = resolve));
  let isApplying = (): void => {};
  const begun = new Promise<void>((resolve) => (isApplying = resolve));
  const register = new Register();
  const apply = () => {
    isApplying();
    return held;
  };
  const { servers } = await start({
    ...register,
    apply,
    query: () => "",
    snapshot: () => [],
    restore: () => {},
  });
  const client = clientOf(new ClusterClient({ servers }));
  const aborted = (mayHaveBeenExecuted: boolean) =>
    expect.objectContaining({ code: "aborted", mayHaveBeenExecuted });
  await expect(client.propose("x", { signal: AbortSignal.abort() })).rejects.toEqual(
    aborted(false),
  );
  const controller = new AbortController();
  const sent = client.propose("x", { signal: controller.signal });
  await begun;
  controller.abort();
  await expect(sent).rejects.toEqual(aborted(true));
  // The first command of a session waits until that is open, and the second for its turn.
  const nobody = clientOf(new SessionClient({ servers: { s1: "127.0.0.1:1" }, maxUnderWay: 1 }));
  const session = new AbortController();
  const waiting = ["a", "b"].map((each) => nobody.propose(each, { signal: session.signal }));
  const ends = waiting.map((each) => expect(each).rejects.toEqual(aborted(false)));
  session.abort();
  await Promise.all(ends);
  release("");
});
