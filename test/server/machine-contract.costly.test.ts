import { afterEach, expect, test } from "vitest";
import { SettingError, startServer } from "../../src/index.ts";
import type { LogFields } from "../../src/server/monitoring/log.ts";
import type { AnyStateMachine } from "../../src/server/state-machine.ts";
import { LocalCluster, until } from "./cluster.ts";

let cluster: LocalCluster;
afterEach(async () => {
  await cluster.remove();
});

/** Adds 1 to every one of its values with each command, so that each snapshot has equal ones. */
class Counters {
  readonly values = new Map(Array.from({ length: 3000 }, (_, position) => [position, 0]));

  apply(): string {
    for (const [position, value] of this.values) this.values.set(position, value + 1);
    return String(this.values.get(0));
  }

  query(): string {
    return [...new Set(this.values.values())].join();
  }

  *snapshot(): Generator<string> {
    for (const pair of this.values) yield `${JSON.stringify(pair)}\n`;
  }

  restore(text: string): void {
    for (const line of text.trim().split("\n"))
      this.values.set(...(JSON.parse(line) as [number, number]));
  }
}

/** Starts server s1 of a cluster of one with the state machine, and gives what it logs. */
async function start(machine: AnyStateMachine, heartbeatMs = 30) {
  const reported: { message: string; fields: LogFields }[] = [];
  const server = await startServer({
    founding: true,
    id: "s1",
    clusterId: "test",
    servers: cluster.servers,
    folder: cluster.folderOf("s1"),
    machine,
    timing: { heartbeatMs, electionTimeoutMs: 60 },
    limits: { snapshotBytes: 2000 },
    openTransport: async () => ({ send: () => {}, close: async () => {} }),
    log: (_, message, fields = {}) => reported.push({ message, fields }),
  });
  cluster.running.set("s1", server);
  await server.waitForLeader();
  return { server, reported };
}

test("a generator over the state itself gives the state as it was at the call", async () => {
  cluster = new LocalCluster(1);
  const { server } = await start(new Counters());
  while (server.status().snapshotIndex === 0) {
    await Promise.all(Array.from({ length: 20 }, () => server.execute("next")));
  }
  await server.stop();
  const again = await start(new Counters());
  expect(await again.server.query("")).toMatchObject({ answer: expect.stringMatching(/^\d+$/) });
});

test("a generator with snapshotIsCopy is rejected, because it copies nothing at the call", async () => {
  cluster = new LocalCluster(1);
  const machine = Object.assign(new Counters(), { snapshotIsCopy: true });
  await expect(start(machine)).rejects.toBeInstanceOf(SettingError);
});

test("an async state machine gets one call at a time, in order, while heartbeats go on", async () => {
  cluster = new LocalCluster(1);
  const calls: string[] = [];
  let state = "";
  const during = async (name: string): Promise<void> => {
    calls.push(`${name} begins`);
    await new Promise((resolve) => setTimeout(resolve, 2));
    calls.push(`${name} ends`);
  };
  const machine: AnyStateMachine = {
    apply: async (command) => {
      await during("apply");
      state += command;
      return state;
    },
    query: () => {
      calls.push("query begins", "query ends");
      return state;
    },
    snapshot: async () => {
      await during("snapshot");
      return [state];
    },
    restore: async (text) => {
      await during("restore");
      state = text;
    },
  };
  const { server } = await start(machine);
  let expected = "";
  while (server.status().snapshotIndex === 0) {
    const texts = ["a", "b", "c"];
    const outcomes = texts.map((text) => server.execute(text));
    await outcomes[0];
    const read = server.query("");
    const answers = (await Promise.all(outcomes)).map(
      (outcome) => "answer" in outcome && outcome.answer,
    );
    expect(answers).toEqual([`${expected}a`, `${expected}ab`, `${expected}abc`]);
    expect(await read).toMatchObject({ status: "executed" });
    expected += "abc";
  }
  await server.stop();
  state = "";
  const again = await start(machine);
  await until(() =>
    again.server.status().lastApplied >= server.status().lastApplied ? true : null,
  );
  expect(state).toBe(expected);
  for (const [position, call] of calls.entries()) {
    if (position % 2 === 1) expect(call).toBe(calls[position - 1]?.replace("begins", "ends"));
  }
  expect(new Set(calls).size).toBe(8);
});

test("a slow method is named in the log, with its time", async () => {
  cluster = new LocalCluster(1);
  const machine = Object.assign(new Counters(), {
    apply: () => {
      const end = performance.now() + 40;
      while (performance.now() < end);
      return "";
    },
  });
  const { server, reported } = await start(machine);
  await server.execute("x");
  const slow = reported.find(({ message }) =>
    message.startsWith("the state machine's apply was slow"),
  );
  expect(slow?.fields).toMatchObject({ method: "apply", index: 2 });
  expect(Number(slow?.fields.milliseconds)).toBeGreaterThanOrEqual(40);
});
