/** The advice for a file without a header fits what the file and the options show. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { check } from "../reports/run-check.ts";
import { saveFiles } from "./traces.ts";

const EVENT = '{"event":{"name":"InitState","nid":"1","state":{"term":0}}}\n';
const RECORD = '{"level":"info","msg":"starting"}\n';

test.for(["", RECORD, `starting\n${RECORD}`])("events of etcd behind %j", async (before) => {
  const { stdout } = await check(saveFiles({ "a.ndjson": before + EVENT }));
  expect(stdout).toContain("Add the option --from etcd-raft");
});

test("a later record with a field nid is no event of etcd", async () => {
  const { stdout } = await check(saveFiles({ "a.ndjson": `${RECORD}{"nid":1,"msg":"up"}\n` }));
  expect(stdout).not.toContain("etcd");
});

test("with a mapping, the advised header is one that takes a mapping", async () => {
  const folder = saveFiles({ "a.ndjson": '{"node":"a","action":"vote","term":1}\n' });
  for (const options of [
    ["--write-mapping", join(saveFiles({}), "new.mapping")],
    ["--read", "line.server=node"],
  ]) {
    const { stdout } = await check(...options, folder);
    expect(stdout).toContain("lockstep-raft-wire");
    expect(stdout).not.toContain("lockstep-raft-trace");
  }
  expect((await check(folder)).stdout).toContain("lockstep-raft-trace");
});
