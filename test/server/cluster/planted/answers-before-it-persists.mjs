// A server that sends and answers before its writes are durable.
import { setTimeout as wait } from "node:timers/promises";
import { openStorage } from "../../../../src/index.ts";
import { runServer } from "../../../../src/server/cluster/processes/run-server.ts";

const LATE_MILLISECONDS = 50;

await runServer({
  openStorage: async (options) => {
    const opened = await openStorage(options);
    const { storage } = opened;
    const persist = storage.persist.bind(storage);
    let last = Promise.resolve();
    storage.persist = async (batch) => {
      last = last.then(() => wait(LATE_MILLISECONDS)).then(() => persist(batch));
    };
    return opened;
  },
});
