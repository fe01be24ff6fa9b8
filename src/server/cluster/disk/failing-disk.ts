import { type Files, systemError } from "../../storage/files.ts";

/** The current failure of a disk; null while it works. */
export type DiskFailure = "fsync" | "full" | null;

/** A file system that can be made to fail: each fsync (EIO), or each write (ENOSPC). */
export interface FailingDisk extends Files {
  failure: DiskFailure;
}

/** Wraps `files`. Calls are passed on unless they are made to fail. */
export function failingDisk(files: Files): FailingDisk {
  const needsSpace = (): void => {
    if (disk.failure === "full") throw systemError("ENOSPC", "no space left on device (injected)");
  };
  const needsFsync = (): void => {
    if (disk.failure === "fsync") throw systemError("EIO", "fsync failed (injected)");
  };
  const disk: FailingDisk = {
    ...files,
    failure: null,
    async open(path, mode) {
      if (mode === "new") needsSpace();
      const file = await files.open(path, mode);
      return {
        path: file.path,
        size: () => file.size(),
        read: (position, length) => file.read(position, length),
        async write(bytes, position) {
          needsSpace();
          await file.write(bytes, position);
        },
        async sync() {
          needsFsync();
          await file.sync();
        },
        truncate: (size) => file.truncate(size),
        isAt: (name) => file.isAt?.(name) ?? true,
        close: () => file.close(),
      };
    },
    async syncFolder(path) {
      needsFsync();
      await files.syncFolder(path);
    },
  };
  return disk;
}
