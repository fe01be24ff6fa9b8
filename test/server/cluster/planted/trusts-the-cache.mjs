// A server that trusts what it reads at a start, and does not write it again. After a failed fsync,
// the disk may never have received that data.

import { openStorage } from "../../../../src/index.ts";
import { runServer } from "../../../../src/server/cluster/processes/run-server.ts";

await runServer({
  openStorage: async (options) => {
    const begin = { isOver: false };
    const opened = await openStorage({ ...options, files: withoutRewriting(options.files, begin) });
    begin.isOver = true;
    return opened;
  },
});

/**
 * @param {import("../../../../src/server/storage/files.ts").Files} files
 * @param {{ isOver: boolean }} begin
 * @returns {import("../../../../src/server/storage/files.ts").Files}
 */
function withoutRewriting(files, begin) {
  return new Proxy(files, {
    get(target, name) {
      if (name !== "open") return target[/** @type {keyof typeof target} */ (name)].bind(target);
      return async (/** @type {Parameters<typeof files.open>} */ ...[path, mode]) => {
        const file = await target.open(path, mode);
        if (mode === "new" || begin.isOver) return file;
        const write = file.write.bind(file);
        file.write = async (bytes, position) => {
          if (begin.isOver || position > 0) await write(bytes, position);
        };
        return file;
      };
    },
  });
}
