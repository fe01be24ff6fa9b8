// A server that omits fsync, so that a power loss erases acknowledged writes.

import { openStorage } from "../../../../src/index.ts";
import { runServer } from "../../../../src/server/cluster/processes/run-server.ts";

await runServer({
  openStorage: (options) => openStorage({ ...options, files: withoutFsync(options.files) }),
});

/**
 * @param {import("../../../../src/server/storage/files.ts").Files} files
 * @returns {import("../../../../src/server/storage/files.ts").Files}
 */
function withoutFsync(files) {
  return new Proxy(files, {
    get(target, name) {
      if (name !== "open") return target[/** @type {keyof typeof target} */ (name)].bind(target);
      return async (/** @type {Parameters<typeof files.open>} */ ...args) => {
        const file = await target.open(...args);
        file.sync = async () => {};
        return file;
      };
    },
  });
}
