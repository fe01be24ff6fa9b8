import { describe, expect, test } from "vitest";
import { MAX_COMMAND_CHARACTERS } from "../../../src/server/transport/transport.ts";
import { FakeCluster } from "../client/fake-cluster.ts";
import { ask, exchange, openApi } from "./http.ts";

describe("the store over HTTP", () => {
  test("gets, puts, deletes, and sets only what it finds as expected", async () => {
    const x = `${await openApi(new FakeCluster())}/kv/x`;
    expect(await ask(x)).toMatchObject({ status: 404, body: { key: "x", value: null } });
    expect(await ask(x, "PUT", { value: "1" })).toMatchObject({
      status: 200,
      body: { key: "x", previous: null },
    });
    expect(await ask(x)).toMatchObject({ status: 200, body: { key: "x", value: "1" } });
    expect(await ask(x, "POST", { expected: "2", value: "3" })).toMatchObject({
      status: 412,
      body: { isSet: false, value: "1" },
    });
    expect(await ask(x, "POST", { expected: "1", value: "3" })).toMatchObject({
      status: 200,
      body: { isSet: true, value: "1" },
    });
    expect(await ask(x, "DELETE")).toMatchObject({ status: 200, body: { previous: "3" } });
    expect((await ask(x, "POST", { expected: null, value: "4" })).status).toBe(200);
  });

  test("accepts keys with any character", async () => {
    const cluster = new FakeCluster();
    const address = await openApi(cluster);
    await ask(`${address}/kv/${encodeURIComponent("a/b ä?#%")}`, "PUT", { value: "1" });
    expect(cluster.store.describe()).toContain('"a/b ä?#%"');
    expect((await ask(`${address}/kv/a%2`)).status).toBe(400);
    expect((await ask(`${address}/kv/`)).status).toBe(400);
  });

  test.each([
    ["a\\b", "a\\b"],
    [".", "."],
    ["a/../b", "a/../b"],
    ["a/./b%2F..", "a/./b/.."],
  ])("uses the key exactly as written: %s", async (written, key) => {
    const cluster = new FakeCluster();
    const address = await openApi(cluster);
    const follower = await openApi(cluster, "s2", { addresses: { s1: address } });
    const put = `PUT /kv/${written} HTTP/1.1\r\nhost: localhost\r\ncontent-length: 13\r\n\r\n{"value":"1"}`;
    expect(await exchange(address, put)).toContain(
      `{"key":${JSON.stringify(key)},"previous":null}`,
    );
    const [, location = ""] = /location: (\S+)/.exec(await exchange(follower, put)) ?? [];
    const followed = await fetch(location);
    expect(await followed.json()).toEqual({ key, value: "1" });
  });

  test("runs a command with an Idempotency-Key once, also by another server", async () => {
    const cluster = new FakeCluster();
    const servers = [await openApi(cluster), await openApi(cluster, "s2")];
    const send = async (server: number, idempotencyKey: string, expected: string | null) => {
      const response = await fetch(`http://${servers[server]}/kv/x`, {
        method: "POST",
        headers: { "idempotency-key": idempotencyKey },
        body: JSON.stringify({ expected, value: "1" }),
      });
      return response.status;
    };
    cluster.behaviour = () => "forgets";
    expect(await send(0, "a", null)).toBe(504);
    cluster.behaviour = () => "answers";
    cluster.leader = "s2";
    expect(await send(1, "a", null)).toBe(200);
    expect(await send(1, "b", null)).toBe(412);
    expect(await send(1, "a", "1")).toBe(400);
    expect(await send(1, "", null)).toBe(400);
  });

  test("redirects to the leader, keeping method, key and body", async () => {
    const cluster = new FakeCluster();
    const leader = await openApi(cluster);
    const follower = await openApi(cluster, "s2", { addresses: { s1: leader } });
    const { status, headers } = await ask(`${follower}/kv/a%2Fb?c`, "PUT", { value: "1" });
    expect({ status, location: headers.get("location") }).toEqual({
      status: 307,
      location: `http://${leader}/kv/a%2Fb?c`,
    });
    const followed = await fetch(`http://${follower}/kv/x`, {
      method: "PUT",
      body: '{"value":"1"}',
    });
    expect(followed.status).toBe(200);
    expect(await ask(`${leader}/kv/x`)).toMatchObject({ body: { value: "1" } });
  });

  test("names the leader if its HTTP address is unknown, because a retry would not help", async () => {
    const x = `${await openApi(new FakeCluster(), "s2")}/kv/x`;
    const { status, headers, body } = await ask(x);
    expect({ status, after: headers.get("retry-after") }).toEqual({ status: 503, after: null });
    expect(body).toMatchObject({
      error: expect.stringMatching(/^server s1 leads, .* --http s1=HOST:PORT$/),
    });
  });

  test("rejects a body that is not UTF-8 instead of changing it", async () => {
    const cluster = new FakeCluster();
    const url = `http://${await openApi(cluster)}/kv/x`;
    const put = async (value: Buffer): Promise<number> => {
      const body = Buffer.concat([Buffer.from('{"value":"'), value, Buffer.from('"}')]);
      return (await fetch(url, { method: "PUT", body })).status;
    };
    expect(await put(Buffer.from("\ufffd"))).toBe(200);
    expect(await put(Buffer.from([0xff, 0xfe]))).toBe(400);
    expect(await (await fetch(url)).json()).toMatchObject({ value: "\ufffd" });
  });

  test("lets a request wait for a leader that is only slow", async () => {
    const cluster = new FakeCluster();
    const x = `${await openApi(cluster, "s1", { requestMilliseconds: 200 })}/kv/x`;
    cluster.behaviour = () => "isSlow";
    const reply = ask(x, "PUT", { value: "1" });
    await expect.poll(() => cluster.statusRequests, { timeout: 60_000 }).toBeGreaterThan(0);
    cluster.held[0]?.();
    expect(await reply).toMatchObject({ status: 200 });
  });

  test("says when to retry if no leader is known, and whether the command may have run", async () => {
    const cluster = new FakeCluster();
    const x = `${await openApi(cluster, "s1", { requestMilliseconds: 200 })}/kv/x`;
    cluster.leader = null;
    const { status, headers, body } = await ask(x, "PUT", { value: "1" });
    expect({ status, after: headers.get("retry-after"), body }).toEqual({
      status: 503,
      after: "1",
      body: { error: "no leader is known: ask again", mayHaveBeenExecuted: false },
    });
    cluster.leader = "s1";
    cluster.behaviour = () => "rejects";
    expect(await ask(x)).toMatchObject({ status: 503, body: { mayHaveBeenExecuted: false } });
    cluster.notReady = "its state machine hangs";
    for (const behaviour of ["loses", "isSilent"] as const) {
      cluster.behaviour = () => behaviour;
      expect(await ask(x, "DELETE")).toMatchObject({
        status: 504,
        body: { mayHaveBeenExecuted: true },
      });
      expect(await ask(x)).toMatchObject({ status: 504, body: { mayHaveBeenExecuted: false } });
    }
  });

  test.each([
    ["no JSON", "{"],
    ["no object", "[1]"],
    ["no value", "{}"],
    ["a number", '{"value":1}'],
  ])("rejects a body that is %s", async (_, body) => {
    const address = await openApi(new FakeCluster());
    expect((await ask(`${address}/kv/x`, "PUT", body)).status).toBe(400);
    expect((await ask(`${address}/kv/x`, "POST", body)).status).toBe(400);
  });
});

describe("a command has the same length limit as over TCP", () => {
  const around = JSON.stringify({ operation: { type: "put", key: "x", value: "" } }).length;

  test.each([
    ["one byte", "y", "y"],
    ["three bytes", "\u4e16", "\u4e16"],
    ["six bytes, as a client may escape what is not ASCII", "\u4e16", "\\u4e16"],
  ])("if each character is sent in %s", async (_, character, sent) => {
    const cluster = new FakeCluster();
    const address = await openApi(cluster);
    const characters = MAX_COMMAND_CHARACTERS - around;
    const put = async (length: number) => {
      const body = `{"value":"${sent.repeat(length)}"}`;
      const response = await fetch(`http://${address}/kv/x`, { method: "PUT", body });
      return { status: response.status, body: await response.json() };
    };
    expect(await put(characters)).toMatchObject({ status: 200 });
    expect(cluster.store.query('{"type":"get","key":"x"}')).toEqual({
      status: "done",
      value: character.repeat(characters),
    });
    expect(await put(characters + 1)).toEqual({
      status: 413,
      body: {
        error: "the command is longer than 1048576 characters",
        mayHaveBeenExecuted: false,
      },
    });
  });
});
