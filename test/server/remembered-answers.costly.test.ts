/** The answers of a SessionMachine have a limit, and a command still runs once. */
import { expect, onTestFinished } from "vitest";
import { SessionClient, SessionMachine, startServer } from "../../src/index.ts";
import { encodeSessionCommand, type SessionCommand } from "../../src/server/session-commands.ts";
import { MAX_ANSWERED_CHARACTERS } from "../../src/store/answered-keys.ts";
import { test } from "../temporary.ts";
import { collectGarbage } from "./collect-garbage.ts";

const LONG = "a".repeat(MAX_ANSWERED_CHARACTERS / 2);

function replica() {
  let runs = 0;
  const machine = new SessionMachine({
    apply(command) {
      runs++;
      return command === "long" ? LONG : "short";
    },
    query: () => String(runs),
    snapshot: () => [String(runs)],
    restore: (state) => (runs = Number(state)),
  });
  const context = { time: 0, isReplayed: false };
  return {
    machine,
    send: async (command: SessionCommand) =>
      JSON.parse(await machine.apply(encodeSessionCommand(command), 1, true, context)).status,
    snapshot: async () => [...(await machine.snapshot())].join(""),
  };
}

const keyed = (n: number, command: string): SessionCommand => ({
  type: "keyed",
  key: `k${n}`,
  command,
});
const numbered = (sequence: number, command: string): SessionCommand => ({
  type: "numbered",
  session: 1,
  secret: "s",
  sequence,
  lowestUnanswered: 1,
  command,
});

test.each([
  ["keys", keyed],
  ["sessions", numbered],
])("with %s, replicas drop the same answers, and run nothing twice", async (_, commandOf) => {
  const [first, second, third] = [replica(), replica(), replica()];
  await first.send({ type: "register", secret: "s" });
  await first.send(commandOf(2, "long"));
  await first.send(commandOf(1, "short"));
  second.machine.restore(await first.snapshot());
  for (const each of [first, second]) expect(await each.send(commandOf(3, "long"))).toBe("done");
  const snapshot = await first.snapshot();
  expect(snapshot.length).toBeLessThan(MAX_ANSWERED_CHARACTERS);
  expect(snapshot === (await second.snapshot())).toBe(true);
  third.machine.restore(snapshot);
  for (const each of [first, third]) {
    expect(await each.send(commandOf(2, "long"))).toBe("answerForgotten");
    expect(each.machine.query("")).toBe("3");
  }
  expect(await third.send(commandOf(3, "long"))).toBe("done");
  expect(third.machine.query("")).toBe("3");
});

test("an answer that is a part of its command does not keep that command in memory", () => {
  const machine = new SessionMachine({
    apply: (command) => command.slice(0, 20),
    query: () => "",
    snapshot: () => [],
    restore: () => {},
  });
  const heapBytes = (): number => {
    collectGarbage();
    return process.memoryUsage().heapUsed;
  };
  const [count, command] = [40, "c".repeat(500_000)];
  const before = heapBytes();
  for (let n = 0; n < count; n++) {
    machine.apply(encodeSessionCommand(keyed(n, command)), n, true, { time: 0, isReplayed: false });
  }
  expect(heapBytes() - before).toBeLessThan((count * command.length) / 4);
  expect([...(machine.snapshot() as Iterable<string>)].join("")).toContain(`k${count - 1}`);
});

test("a client learns that a command without an answer was executed", async ({ folder }) => {
  const { machine, send } = replica();
  for (const n of [1, 2, 3]) await send(keyed(n, "long"));
  const server = await startServer({
    founding: true,
    id: "s1",
    clusterId: "c",
    servers: { s1: "127.0.0.1:0" },
    folder,
    machine,
    timing: { heartbeatMs: 20, electionTimeoutMs: 50 },
  });
  const client = new SessionClient({ servers: { s1: server.address ?? "" } });
  onTestFinished(async () => {
    client.close();
    await server.stop();
  });
  const repeated = client.propose("long", { key: "k1" });
  await expect(repeated).rejects.toMatchObject({ code: "unknown", mayHaveBeenExecuted: true });
  expect(machine.query("")).toBe("3");
});
