/** The program around a server may change its directory. */
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { startServer } from "../../src/index.ts";
import { test } from "../temporary.ts";
import { Register } from "./cluster.ts";

test("a relative folder and trace stay where they were at the call of startServer", async ({
  folder: root,
}) => {
  const before = process.cwd();
  onTestFinished(() => {
    process.chdir(before);
  });
  mkdirSync(join(root, "elsewhere"));
  process.chdir(root);
  const starting = startServer({
    founding: true,
    id: "s1",
    clusterId: "c",
    servers: { s1: "127.0.0.1:0" },
    machine: new Register(),
    folder: "s1",
    traceFile: "s1.ndjson",
    timing: { heartbeatMs: 20, electionTimeoutMs: 50 },
  });
  process.chdir("elsewhere");
  const server = await starting;
  await server.waitForLeader();
  const outcome = await server.execute("x");
  await server.stop();
  expect(outcome.status).toBe("executed");
  expect(await server.stopped).toBeNull();
  expect(readdirSync(join(root, "elsewhere"))).toEqual([]);
  expect(readdirSync(root)).toEqual(expect.arrayContaining(["s1", "s1.ndjson"]));
});
