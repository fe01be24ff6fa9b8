/** A backup is complete or fails. Only servers restored from the same backup accept each other. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import { lockstepAgain } from "../cli/program.ts";
import { ChangingCluster } from "./changing-cluster.ts";
import { until } from "./cluster.ts";

let cluster: ChangingCluster;
afterEach(() => cluster.remove());

const flagsFor = (...ids: readonly string[]) =>
  ids.flatMap((id) => ["--server", `${id}=${cluster.addressOf(id)}`]);

test("a second backup of one client makes the first one fail, and is whole", async () => {
  cluster = await ChangingCluster.start(1, 1);
  await cluster.client.put("a", "1");
  const first = await cluster.client.backup();
  await cluster.client.put("b", "2");
  const second = await cluster.client.backup();
  await expect(text(first.texts)).rejects.toThrow("began another backup");
  expect(await text(second.texts)).toContain('["b","2"]');
});

test("servers that were restored from equal states at different indexes reject each other", async () => {
  cluster = await ChangingCluster.start(1, 3);
  await cluster.client.put("a", "1");
  const states: string[] = [];
  for (const id of ["s2", "s3"]) {
    const file = join(cluster.folder, `${id}.backup`);
    await lockstepAgain(["client", "backup", file, ...flagsFor("s1")]);
    states.push(readFileSync(file, "utf8").replace(/.*\n/, ""));
    const own = ["--id", id, "--folder", cluster.folderOf(id), "--segment-bytes", "4096"];
    await lockstepAgain([
      "restore",
      file,
      "--cluster",
      "changing",
      ...own,
      ...flagsFor("s2", "s3"),
    ]);
    // An entry that leaves the state as it is.
    const learner = { id: `new-${id}`, address: cluster.addressOf(id), learner: true };
    if (id === "s2") await cluster.client.changeMembers({ type: "add", ...learner });
  }
  expect(states[0]).toBe(states[1]);
  await cluster.stop("s1");
  const servers = { s2: cluster.addressOf("s2"), s3: cluster.addressOf("s3") };
  const options = { joins: false, founding: false, servers };
  const [one] = await Promise.all(["s2", "s3"].map((id) => cluster.start(id, options)));
  expect(await until(() => one?.status().otherHistory ?? null)).toEqual(["s3"]);
});
