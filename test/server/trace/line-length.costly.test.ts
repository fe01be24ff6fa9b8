import { expect, test } from "vitest";
import { openStorage } from "../../../src/server/storage/disk-storage.ts";
import { MAX_LINE_BYTES } from "../../../src/trace/format.ts";
import { LocalCluster, propose, until } from "../cluster.ts";
import { COMMAND, longestLine } from "./line-length.setup.ts";

test("also if a snapshot takes long to write: no more commands are accepted until then", async () => {
  let isLate = true;
  let save = () => {};
  const single = new LocalCluster(1, {
    segmentBytes: 16 * 1024 * 1024,
    openStorage: async (options) => {
      const opened = await openStorage(options);
      const { storage } = opened;
      const saveSnapshot = storage.saveSnapshot.bind(storage);
      storage.saveSnapshot = async (snapshot) => {
        if (isLate) await new Promise<void>((resolve) => (save = resolve));
        await saveSnapshot(snapshot);
      };
      return opened;
    },
  });
  try {
    await single.startAll();
    const leader = await single.leader();
    let rejection: string | null = null;
    for (let batch = 0; batch < 60 && rejection === null; batch++) {
      const all = Array.from({ length: 100 }, () => propose(leader, COMMAND));
      for (const outcome of await Promise.all(all)) {
        if (outcome.status === "refused") rejection = outcome.reason;
      }
    }
    expect(rejection).toContain("a snapshot is being written");
    isLate = false;
    save();
    await until(() => (leader.status().snapshotIndex > 0 ? true : null));
    expect((await propose(leader, COMMAND)).status).toBe("executed");
    await single.stopAll();
    await single.startAll();
    await single.leader();
    await single.stopAll();
    expect(await longestLine(single.traceOf("s1"))).toBeLessThan(MAX_LINE_BYTES);
  } finally {
    save();
    await single.remove();
  }
}, 120_000);
