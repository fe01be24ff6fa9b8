/** A snapshot that shows no state neither loses nor repeats commands in silence. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type NodeServerOptions, SessionMachine } from "../../src/index.ts";
import { LocalCluster, Register } from "./cluster.ts";

let cluster: LocalCluster;
let warnings: string[];
beforeEach(() => {
  cluster = new LocalCluster(1, { traceFile: null });
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(`${text}`));
});
afterEach(async () => {
  await cluster.remove();
  vi.restoreAllMocks();
});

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
  const machine = Object.assign(new Register(), { isReusable: true });
  const snapshot = vi.spyOn(machine, "snapshot");
  await restart(machine, { limits: { snapshotBytes: 2 ** 30 } });
  await cluster.execute("first");
  await writeOneMegabyte();
  expect(snapshot).not.toHaveBeenCalled();
});

test.each([[[]], [["{}"]], [["later"]]])("the stub %j replaces no log early", async (pieces) => {
  await restart(new SessionMachine(makeStub(...pieces)));
  await writeOneMegabyte();
  const second = makeStub(...pieces);
  const server = await restart(new SessionMachine(second));
  expect(second.commands).toHaveLength(20);
  expect(warnings).toEqual([]);

  expect(await server.takeSnapshot()).toBeGreaterThan(20);
  expect(warnings).toEqual([expect.stringContaining("shows nothing of the commands")]);
});

test("a state that is empty again gets no warning", async () => {
  const machine = new Register();
  const server = await restart(machine);
  for (const commands of [["job"], []]) {
    await cluster.execute("job");
    machine.commands = commands;
    await server.takeSnapshot();
  }
  expect(warnings).toEqual([]);
});

test("a used object with a constant snapshot gets a warning", async () => {
  const machine = makeStub("later");
  await restart(machine);
  await cluster.execute("once");
  await restart(machine);
  expect(warnings).toEqual([expect.stringContaining("was used before")]);
});

test("a used object is rejected if only the end of a large snapshot differs", async () => {
  const machine = Object.assign(new Register(), { commands: ["x".repeat(2 ** 21)] });
  await restart(machine);
  await cluster.execute("once");
  await expect(restart(machine)).rejects.toThrow("has had commands already");
});

test.each([false, true])(
  "a backup of a stub gets a warning; a copy: %s",
  async (snapshotIsCopy) => {
    const server = await restart(Object.assign(makeStub("{}"), { snapshotIsCopy }));
    await cluster.execute("order 1");
    expect([...(await server.backup()).texts]).toEqual(["{}"]);
    expect(warnings).toEqual([expect.stringContaining("a backup shows nothing")]);
  },
);
