// A server that does not persist whom it has voted for, so that after a restart it may vote again.

import { openStorage } from "../../../../src/index.ts";
import { runServer } from "../../../../src/server/cluster/processes/run-server.ts";

await runServer({
  openStorage: async (options) => {
    const opened = await openStorage(options);
    const { storage } = opened;
    const persist = storage.persist.bind(storage);
    storage.persist = (batch) => persist({ ...batch, votedFor: null });
    return opened;
  },
});
