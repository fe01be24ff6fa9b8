import { request } from "node:http";
import { connect } from "node:net";
import { describe, expect, test } from "vitest";
import { FakeCluster } from "../client/fake-cluster.ts";
import { damage, randomBelow } from "../codec/fuzz.ts";
import { ask, exchange, openApi } from "./http.ts";

async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setTimeout(resolve, 10));
}

describe("a hostile client is rejected, and the next one is served", () => {
  const served = async (address: string) =>
    expect((await ask(`${address}/status`)).status).toBe(200);

  test("a body that is too long, announced or not", async () => {
    const address = await openApi(new FakeCluster(), "s1", { maxCommandCharacters: 100 });
    expect(await ask(`${address}/kv/x`, "PUT", { value: "y".repeat(2000) })).toMatchObject({
      status: 413,
      body: { error: "the body is longer than 1624 bytes", mayHaveBeenExecuted: false },
    });
    const status = await new Promise((resolve, reject) => {
      const [host, port] = address.split(":");
      const sent = request({ host, port, path: "/kv/x", method: "PUT" }, (response) => {
        resolve(response.statusCode);
        sent.destroy();
      });
      sent.on("error", reject);
      sent.write("y".repeat(2000));
    });
    expect(status).toBe(413);
    await served(address);
  });

  test("a client that sends all of an overlong body can read the reason", async () => {
    const address = await openApi(new FakeCluster(), "s1", { maxCommandCharacters: 100 });
    const [host = "", port] = address.split(":");
    const length = 30_000_000;
    const head = `PUT /kv/x HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${length}\r\n\r\n`;
    const socket = connect({ host, port: Number(port) });
    await new Promise((resolve) => socket.write(head + "y".repeat(length), resolve));
    const answer = await new Promise((resolve, reject) => {
      let received = "";
      socket.on("error", reject);
      socket.on("data", (piece) => {
        received += piece;
      });
      socket.on("end", () => resolve(received));
    });
    expect(answer).toMatch(/^HTTP\/1.1 413 .*connection: close.*the body is longer than 1624/is);
    await served(address);
  });

  test("an error is sent after the answers to the earlier requests", async () => {
    const cluster = new FakeCluster();
    const address = await openApi(cluster);
    const body = '{"value":"1"}';
    const put = `PUT /kv/x HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${body.length}\r\n\r\n${body}`;
    const [host = "", port] = address.split(":");
    const answers = await new Promise<string>((resolve, reject) => {
      const socket = connect({ host, port: Number(port) });
      let received = "";
      socket.on("error", reject);
      socket.on("data", (piece) => {
        received += piece;
      });
      socket.on("end", () => resolve(received));
      socket.write(`${put}${put}no request\r\n\r\n`);
    });
    expect(answers.match(/HTTP\/1.1 \d+/g)).toEqual([
      "HTTP/1.1 200",
      "HTTP/1.1 200",
      "HTTP/1.1 400",
    ]);
  });

  test("too many incomplete bodies; a complete one is still accepted", async () => {
    const limits = { maxCommandCharacters: 1000, maxArrivingBytes: 5000 };
    const address = await openApi(new FakeCluster(), "s1", limits);
    const head = "PUT /kv/x HTTP/1.1\r\nhost: localhost\r\ncontent-length: 4000\r\n\r\n";
    const [host = "", port] = address.split(":");
    const slow = connect({ host, port: Number(port) });
    slow.write(`${head}${"y".repeat(3000)}`);
    const statusOf = async () =>
      (await ask(`${address}/kv/x`, "PUT", { value: "y".repeat(900), more: "z".repeat(2000) }))
        .status;
    await until(async () => (await statusOf()) === 503);
    slow.destroy();
    await until(async () => (await statusOf()) === 200);
  });

  test.each([
    ["no HTTP", "\x16\x03\x01\x02\x00\x01\x00", "400"],
    ["a header without end", `GET / HTTP/1.1\r\nx: ${"y".repeat(20_000)}`, "431"],
    [
      "a body that does not come",
      "PUT /kv/x HTTP/1.1\r\nhost: localhost\r\ncontent-length: 5\r\n\r\n",
      "408",
    ],
    ["half a header", "GET / HTT", "408"],
    ["a host that is not ours", "GET /status HTTP/1.1\r\nhost: evil.example\r\n\r\n", "403"],
    [
      "a page of a browser",
      "POST /kv/x HTTP/1.1\r\nhost: localhost\r\norigin: http://evil.example\r\n\r\n",
      "403",
    ],
    ["a method that is not there", "PATCH /kv/x HTTP/1.1\r\nhost: localhost\r\n\r\n", "405"],
    ["a path that is not there", "GET /kw/x HTTP/1.1\r\nhost: localhost\r\n\r\n", "404"],
    ["a path that makes no sense", "GET http://[ HTTP/1.1\r\nhost: localhost\r\n\r\n", "400"],
  ])("%s", async (_, text, status) => {
    const address = await openApi(new FakeCluster(), "s1", { requestMilliseconds: 500 });
    expect(await exchange(address, text)).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
    await served(address);
  });

  test.each([
    ["\x16\x03\x01\x02\x00\x01\x00", /^HTTP\/1.1 400 .*"error":"this is not an HTTP request/s],
    [`GET / HTTP/1.1\r\nx: ${"y".repeat(20_000)}`, /^HTTP\/1.1 431 .*"error":"the headers are/s],
    ["GET / HTT", /^HTTP\/1.1 408 .*"error":"the request did not arrive/s],
  ])("a malformed request also gets a JSON error", async (text, words) => {
    const address = await openApi(new FakeCluster(), "s1", { requestMilliseconds: 500 });
    const answer = await exchange(address, text);
    expect(answer).toMatch(words);
    const [head = "", body = ""] = answer.split("\r\n\r\n");
    expect(head).toContain(`content-length: ${body.length}`);
    expect(JSON.parse(body)).toMatchObject({ mayHaveBeenExecuted: false });
  });

  test("400 invalid or nearly valid requests", async () => {
    const cluster = new FakeCluster();
    const address = await openApi(cluster, "s1", { requestMilliseconds: 500 });
    const body = '{"expected":null,"value":"1"}';
    const good = `POST /kv/x%20y HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${body.length}\r\n\r\n${body}`;
    for (let seed = 1; seed <= 400; seed += 200) {
      const damaged = Array.from({ length: 200 }, (_, at) =>
        damage(Buffer.from(good), randomBelow(seed + at)),
      );
      await Promise.all(damaged.map((bytes) => exchange(address, bytes)));
    }
    await served(address);
  });

  test("endless requests on one connection, before any is answered", async () => {
    const cluster = new FakeCluster();
    const logged: string[] = [];
    const address = await openApi(cluster, "s1", { log: (_, message) => logged.push(message) });
    const [host = "", port] = address.split(":");
    const put = 'PUT /kv/x HTTP/1.1\r\nhost: localhost\r\ncontent-length: 13\r\n\r\n{"value":"1"}';
    const send = (count: number) =>
      new Promise<number>((resolve) => {
        const socket = connect({ host, port: Number(port) });
        let answered = 0;
        socket.on("data", (piece) => {
          answered += String(piece).split("HTTP/1.1 200 OK").length - 1;
          if (answered === count) socket.destroy();
        });
        socket.on("error", () => {});
        socket.on("close", () => resolve(answered));
        socket.write(put.repeat(count));
      });
    expect(await send(60)).toBe(60);
    expect(await send(20_000)).toBeLessThan(20_000);
    expect(cluster.lastIndex).toBeLessThan(200);
    expect(logged).toEqual([
      "a client over HTTP was dropped: more than 64 requests wait on a connection",
    ]);
    await served(address);
  });
});
