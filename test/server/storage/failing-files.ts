import { type Files, nodeFiles } from "../../../src/index.ts";
import { systemError } from "../../../src/server/storage/files.ts";

/** The machine's files, on which only so many are made, renamed or removed. Later changes fail. */
export function failingFrom(changes: number): Files {
  let left = changes;
  function change<Result>(act: () => Promise<Result>): Promise<Result> {
    return left-- > 0 ? act() : Promise.reject(systemError("EIO", "the disk has failed"));
  }
  return {
    ...nodeFiles,
    open: (path, mode, access) =>
      mode === "new"
        ? change(() => nodeFiles.open(path, mode))
        : nodeFiles.open(path, mode, access),
    rename: (from, to) => change(() => nodeFiles.rename(from, to)),
    remove: (path) => change(() => nodeFiles.remove(path)),
  };
}
