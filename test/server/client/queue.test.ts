/** The time limit of commands that wait behind others. */
import { afterEach, expect, test, vi } from "vitest";
import { KeyValueMachine, StoreClient } from "../../../src/index.ts";
import { Connections } from "../../../src/server/client/connections.ts";
import { ServerConnection } from "../../../src/server/client/server-connection.ts";

afterEach(() => void vi.useRealTimers().restoreAllMocks());

/** Queues twenty commands. The server takes 300 ms for a request, and is gone after `answers`. */
async function queueCommands(answers: number, milliseconds: number): Promise<string[]> {
  vi.useFakeTimers();
  const machine = new KeyValueMachine();
  let index = 0;
  const connection = Object.assign(Object.create(ServerConnection.prototype), {
    async request(_kind: string, text: string) {
      await new Promise((resolve) => setTimeout(resolve, 300));
      return { status: "executed", index, answer: machine.apply(text, index, true) };
    },
  });
  vi.spyOn(Connections.prototype, "open").mockImplementation(async () =>
    ++index > answers ? { status: "unreachable", reason: "it is gone" } : connection,
  );

  const servers = { s1: "127.0.0.1:1" };
  const client = new StoreClient({ servers, maxUnderWay: 1, timeoutMilliseconds: 1000 });
  const results: string[] = [];
  for (let count = 0; count < 20; count++)
    client.put("x", "1").then(
      () => results.push("done"),
      ({ code }) => results.push(code),
    );
  await vi.advanceTimersByTimeAsync(milliseconds);
  return results;
}

test("a queue that moves may take longer than the time limit", async () => {
  expect(await queueCommands(Infinity, 7000)).toEqual(Array(20).fill("done"));
});

test("a queue that stands still fails whole, one time limit after its last answer", async () => {
  expect(await queueCommands(2, 1700)).toEqual(["done", ...Array(19).fill("timeout")]);
});
