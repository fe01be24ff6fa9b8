/** Commands as long as they may be, and longer, from a client over TCP. */
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { ClusterClient, StoreClient } from "../../src/server/client/index.ts";
import { ServerConnection } from "../../src/server/client/server-connection.ts";
import type { NodeServer } from "../../src/server/node-server.ts";
import { startServer } from "../../src/server/start-server.ts";
import { KeyValueMachine } from "../../src/server/state-machine.ts";
import { sampled } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";

/** A server's default limit for a command: `limits.maxCommandCharacters`. */
const MAX_CHARACTERS = 1024 * 1024;

let folder: string;
let server: NodeServer;
let warnings: string[];
beforeEach(async () => {
  folder = makeTemporaryFolder();
  warnings = [];
  server = await startServer({
    founding: true,
    id: "s1",
    clusterId: "long",
    servers: { s1: "127.0.0.1:1" },
    listen: "127.0.0.1:0",
    folder,
    machine: new KeyValueMachine(),
    log: (level, message) => {
      if (level === "warn") warnings.push(message);
    },
  });
  await server.waitForLeader();
});
afterEach(async () => {
  await server.stop();
});

sampled(
  [
    ["one byte", "x"],
    ["three bytes", "\u4e16"],
    ["half of a surrogate pair", "\ud800"],
  ],
  ([kind]) => kind === "half of a surrogate pair",
)("a command of the maximum length, with characters of %s, is executed", async (_, character) => {
  const client = new ClusterClient({ servers: { s1: server.address ?? "" } });
  const command = character.repeat(MAX_CHARACTERS);
  const { answer } = await client.propose(command);
  expect(JSON.parse(answer)).toMatchObject({ status: "malformed" });
  client.close();
  expect(warnings).toEqual([]);
});

const TOO_LONG = [
  ["a character too long", MAX_CHARACTERS + 1],
  ["longer than any frame", 5 * MAX_CHARACTERS],
] as const;

sampled(TOO_LONG, (_, position) => position === 0)(
  "a client does not send one that is %s",
  async (_, length) => {
    const store = new StoreClient({ servers: { s1: server.address ?? "" } });
    const request = vi.spyOn(ServerConnection.prototype, "request");
    onTestFinished(() => request.mockRestore());
    await expect(store.put("x", "x".repeat(length))).rejects.toMatchObject({
      code: "refused",
      mayHaveBeenExecuted: false,
    });
    expect(await store.get("x")).toBe(null);
    const lengths = request.mock.calls.map(([, text]) => text.length);
    expect(lengths).not.toEqual([]);
    expect(Math.max(...lengths)).toBeLessThan(length);
    store.close();
  },
);

test.each(TOO_LONG)(
  "a server rejects one that is %s, and accepts the following ones",
  async (_, length) => {
    const client = new StoreClient({ servers: { s1: server.address ?? "" } });
    await client.put("x", "0");
    client.close();
    const connection = await ServerConnection.open({
      id: "s1",
      address: server.address ?? "",
      clusterId: null,
      name: "test",
      tls: null,
      connectMilliseconds: 5000,
    });
    const command = (value: string) =>
      JSON.stringify({ operation: { type: "put", key: "x", value } });
    const [before, tooLong, after] = await Promise.all(
      ["1", "y".repeat(length), "2"].map((value) =>
        connection.request("propose", command(value), 10_000),
      ),
    );
    expect(tooLong).toMatchObject({
      status: "refused",
      reason: expect.stringMatching(/longer than \d+/),
    });
    expect(before).toMatchObject({ answer: '{"status":"done","value":"0"}' });
    expect(after).toMatchObject({ answer: '{"status":"done","value":"1"}' });
    connection.end("done");
    expect(warnings).toEqual([]);
  },
);
