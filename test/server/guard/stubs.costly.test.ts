/** A snapshot that shows no state neither loses nor repeats commands. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type NodeServerOptions, SessionMachine } from "../../../src/index.ts";
import { LocalCluster, Register, until } from "../cluster.ts";

let cluster: LocalCluster;
beforeEach(() => {
  cluster = new LocalCluster(1, { traceFile: null });
});
afterEach(() => cluster.remove());

const NAMES_THE_OPTION = /may be a stub.*mayBeEmpty: true/;
const SMALL_LOG = { limits: { snapshotBytes: 100_000 } };

const makeStub = (...pieces: string[]) =>
  Object.assign(new Register(), { snapshot: () => pieces, restore() {} });

async function restart(machine: object, options: Partial<NodeServerOptions> = {}) {
  await cluster.stop("s1");
  const server = await cluster.start("s1", options, machine as Register);
  await server.waitForLeader();
  await server.barrier();
  return server;
}

async function writeOneMegabyte(): Promise<void> {
  for (let done = 0; done < 20; done++) await cluster.execute("x".repeat(50_000));
}

test("no snapshot comes before a snapshotBytes that is set", async () => {
  const machine = Object.assign(new Register(), { isReusable: true, mayBeEmpty: true });
  const snapshot = vi.spyOn(machine, "snapshot");
  await restart(machine, { limits: { snapshotBytes: 2 ** 30 } });
  await cluster.execute("first");
  await writeOneMegabyte();
  expect(snapshot).not.toHaveBeenCalled();
});

test.each([[[]], [["{}"]], [["later"]]])("the stub %j replaces no log", async (pieces) => {
  const first = await restart(new SessionMachine(makeStub(...pieces)));
  await writeOneMegabyte();
  await expect(first.takeSnapshot()).rejects.toThrow(NAMES_THE_OPTION);

  const second = makeStub(...pieces);
  await restart(new SessionMachine(second));
  expect(second.commands).toHaveLength(20);
});

test("a stub's log grows with an error, and keeps all that it has taken", async () => {
  const log = vi.fn();
  await restart(makeStub(), { ...SMALL_LOG, log });
  await writeOneMegabyte();
  const reason = expect.stringMatching(NAMES_THE_OPTION);
  await until(() => log.mock.calls.some(([level]) => level === "error") || null);
  expect(log).toHaveBeenCalledWith("error", "the log grows", { reason });

  const corrected = new Register();
  const again = await restart(corrected, SMALL_LOG);
  expect(corrected.commands).toHaveLength(20);
  expect(await again.execute("more")).toMatchObject({ status: "executed" });
});

test("a large log of idle commands slows the leader, until a command shows the state", async () => {
  // With a trace, that begins at 7 MiB.
  const traced = { ...SMALL_LOG, traceFile: cluster.traceOf("s1") };
  const machine = new Register();
  machine.apply = (command) => (command === "job" ? String(machine.commands.push(command)) : "");
  const server = await restart(machine, traced);
  const idle = () => server.execute("x".repeat(200_000));
  const rejection = await until(async () => {
    const outcome = await idle();
    return outcome.status === "refused" ? outcome.reason : null;
  });
  expect(rejection).toMatch(/one command a second.*mayBeEmpty.*snapshotBytes/);
  expect(await server.query("0")).toMatchObject({ status: "executed" });

  await until(async () => (await server.execute("job")).status === "executed" || null);
  await server.takeSnapshot();
  for (let count = 0; count < 5; count++)
    expect(await idle()).toMatchObject({ status: "executed" });
});

test("a state machine that may be empty compacts its log, and opens again", async () => {
  const makeEmpty = () => Object.assign(makeStub(), { mayBeEmpty: true });
  const server = await restart(new SessionMachine(makeEmpty()), SMALL_LOG);
  await writeOneMegabyte();
  const index = await server.takeSnapshot();
  expect(index).toBeGreaterThan(20);

  const withoutOption = await restart(new SessionMachine(makeStub()));
  expect(withoutOption.status().snapshotIndex).toBe(index);
});

test.each([
  ["alone", (stub: Register) => stub],
  ["in a SessionMachine", (stub: Register) => new SessionMachine(stub)],
])("a constant stub that was stored before replaces no further log, %s", async (_, wrap) => {
  const first = await restart(wrap(Object.assign(makeStub("later"), { mayBeEmpty: true })));
  await cluster.execute("lost");
  await first.takeSnapshot();

  const server = await restart(wrap(makeStub("later")));
  await cluster.execute("kept");
  await expect(server.takeSnapshot()).rejects.toThrow(NAMES_THE_OPTION);
});

test("a reusable constant stub replaces no log", async () => {
  const server = await restart(Object.assign(makeStub("later"), { isReusable: true }));
  await cluster.execute("kept");
  await expect(server.takeSnapshot()).rejects.toThrow(NAMES_THE_OPTION);
});

test("a state that has changed may be empty again without the option", async () => {
  const machine = new Register();
  const server = await restart(machine);
  await cluster.execute("job");
  await server.barrier();
  machine.commands = [];
  expect(await server.takeSnapshot()).toBeGreaterThan(0);
});

test.each([
  ["a constant snapshot", () => makeStub("later")],
  ["an empty snapshot", () => makeStub()],
  ["no snapshot", () => Object.assign(new Register(), { snapshot: () => expect.fail("later") })],
])("a used object with %s stops the start", async (_, make) => {
  const machine = make();
  await restart(machine);
  await cluster.execute("once");
  await expect(restart(machine)).rejects.toThrow(/has had commands already.*isReusable/);
  expect(machine.commands).toEqual(["once"]);
});

test("a cleared object starts again, also if its first commands changed nothing", async () => {
  const machine = new Register();
  machine.snapshot = function* () {
    yield JSON.stringify(this.commands.filter((command) => command !== "nothing"));
  };
  await restart(machine);
  for (const command of ["nothing", "nothing", "nothing", "once"]) await cluster.execute(command);
  await cluster.stop("s1");
  machine.commands = [];
  await restart(machine);
  expect(machine.commands).toHaveLength(4);
});

test("a used object is rejected if only the end of a large snapshot differs", async () => {
  const machine = Object.assign(new Register(), { commands: ["x".repeat(2 ** 21)] });
  await restart(machine);
  await cluster.execute("once");
  await expect(restart(machine)).rejects.toThrow("has had commands already");
});

test.each([false, true])("a stub gives no backup; a copy: %s", async (snapshotIsCopy) => {
  const server = await restart(Object.assign(makeStub("{}"), { snapshotIsCopy }));
  await cluster.execute("order 1");
  const read = async () => [...(await server.backup()).texts];
  await expect(read()).rejects.toThrow(NAMES_THE_OPTION);
  expect(await server.execute("order 2")).toMatchObject({ status: "executed" });
});
