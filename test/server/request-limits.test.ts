/** Requests that would make a server remember too much are rejected before they reach the log. */
import { afterEach, expect, onTestFinished, test } from "vitest";
import { ClusterClient, SessionMachine } from "../../src/index.ts";
import { decodeRejection } from "../../src/server/codec/client.ts";
import { isFinal } from "../../src/server/codec/index.ts";
import { encodeSessionCommand, KEY_TOO_LONG } from "../../src/server/session-commands.ts";
import { MAX_ANSWERED_CHARACTERS } from "../../src/store/answered-keys.ts";
import { KeyValueStore } from "../../src/store/index.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { LocalCluster, Register, read } from "./cluster.ts";

let cluster: { remove(): Promise<void> } | undefined;

afterEach(() => cluster?.remove());

async function leaderOf(...options: ConstructorParameters<typeof LocalCluster>) {
  const local = new LocalCluster(...options);
  cluster = local;
  await local.startAll();
  await local.execute("first");
  return await local.leader();
}

test("a long key or secret of a session is rejected, however it is written", async () => {
  const machine = new SessionMachine(new Register());
  const overTcp = await ChangingCluster.start(1, 1, false, { machine });
  cluster = overTcp;
  const client = new ClusterClient({ servers: { s1: overTcp.addressOf("s1") } });
  onTestFinished(() => client.close());
  const [longest, long] = ["k".repeat(1024), "k".repeat(1025)];
  const keyed = (key: string) => encodeSessionCommand({ type: "keyed", key, command: long });
  for (const command of [
    keyed(long),
    keyed(long).replace("keyed", "\\u006beyed"),
    keyed("k").replace(/}$/, `,"key":"${long}"}`),
    encodeSessionCommand({ type: "register", secret: long }),
  ]) {
    await expect(client.proposeInSession(command)).rejects.toMatchObject({
      code: "refused",
      reason: KEY_TOO_LONG,
    });
  }
  expect(isFinal(decodeRejection(KEY_TOO_LONG))).toBe(true);
  expect((await client.proposeInSession(keyed(longest))).index).toBeGreaterThan(0);
});

test("a session command of an unknown type does not stop a SessionMachine", () => {
  const machine = new SessionMachine(new Register());
  const apply = (text: string) => machine.apply(text, 1, true, { time: 0, isReplayed: false });
  apply(encodeSessionCommand({ type: "register", secret: "s" }));
  const command = { type: "other", session: 1, secret: "s", sequence: 1, command: "a" };
  expect(apply(`§session ${JSON.stringify(command)}`)).toBe('{"status":"done","answer":"1"}');
});

test("the reads that wait have a limit of characters", async () => {
  const leader = await leaderOf(1, { limits: { maxCharacters: 2500 } });
  for (let round = 0; round < 2; round++) {
    const outcomes = await Promise.all([1, 2, 3].map(() => read(leader, "0".repeat(1000))));
    expect(outcomes.map(({ status }) => status)).toEqual(["executed", "executed", "refused"]);
  }
});

test("the store's sessions drop the same old answers on all servers, and run nothing twice", () => {
  const [first, second] = [new KeyValueStore(), new KeyValueStore()];
  const value = "v".repeat(MAX_ANSWERED_CHARACTERS / 8);
  const send = (store: KeyValueStore, sequence: number, operation: object) => {
    const command = { session: 1, secret: "s", sequence, lowestUnanswered: 1, operation };
    return store.apply(2, JSON.stringify(command))?.status;
  };
  const get = { type: "get", key: "long" };
  first.apply(1, '{"type":"register","secret":"s"}');
  send(first, 1, { type: "put", key: "long", value });
  send(first, 2, get);
  second.restore([...first.snapshot()].join(""));
  for (const store of [first, second]) {
    for (let sequence = 3; sequence <= 10; sequence++) {
      expect(send(store, sequence, get)).toBe("done");
    }
    expect(send(store, 1, { type: "delete", key: "long" })).toBe("answerForgotten");
    expect(store.query(JSON.stringify(get))).not.toMatchObject({ value: null });
    const repeated = [4, 5].map((sequence) => send(store, sequence, get));
    expect(repeated).toEqual(["answerForgotten", "done"]);
  }
});
