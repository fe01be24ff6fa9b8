/** Reads the files and folders that the user has picked or dropped. */
import {
  hasTraceExtension,
  isTraceInFolder,
  mayHaveTrace,
  type Source,
} from "../../../../trace-check/browser.ts";

/** A file or a folder, by either of the two APIs that browsers have for them. */
type Item = DroppedFolder | { readonly name: string; file(): Promise<File> };

interface DroppedFolder {
  readonly name: string;
  children(): Promise<readonly Item[]>;
}

/** Only Chromium has this method. There, the older API fails on a page opened from a file. */
type WithHandle = DataTransferItem & { getAsFileSystemHandle?(): Promise<FileSystemHandle | null> };

/** The bytes of a file, under its name or under a path. */
export async function sourceOf(file: File, name = file.name): Promise<Source> {
  return { file: name, content: new Uint8Array(await file.arrayBuffer()) };
}

/** The dropped files, and the traces below the dropped folders. Call it during the event. */
export async function droppedSources({ items }: DataTransfer): Promise<readonly Source[]> {
  // The items are valid only until the first `await`, so all of them are begun before it.
  return (await Promise.all([...items].map(sourcesOf))).flat();
}

async function sourcesOf(dropped: WithHandle): Promise<readonly Source[]> {
  const entry = dropped.webkitGetAsEntry();
  if (!entry?.isDirectory) {
    const file = dropped.getAsFile();
    return file === null ? [] : [await sourceOf(file)];
  }
  const handle = await dropped.getAsFileSystemHandle?.();
  const folder = handle ? itemOfHandle(handle) : itemOfEntry(entry);
  return await tracesBelow(folder as DroppedFolder, folder.name);
}

async function tracesBelow(folder: DroppedFolder, path: string): Promise<readonly Source[]> {
  const children = (await folder.children()).toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const paths = new Set(children.map(({ name }) => `${path}/${name}`));
  const sources: Source[] = [];
  for (const child of children) {
    const childPath = `${path}/${child.name}`;
    if ("children" in child) {
      sources.push(...(await tracesBelow(child, childPath)));
    } else if (sources.some(({ file }) => isRotationOf(file, childPath))) {
      sources.push(await sourceOf(await child.file(), childPath));
    } else {
      const source = await openInFolder(await child.file(), childPath, paths);
      if (source !== null) sources.push(source);
    }
  }
  return sources;
}

/** Such as raft.log.1 of raft.log. Only its name shows that, if its fields have unusual names. */
function isRotationOf(trace: string, path: string): boolean {
  return path.startsWith(trace) && /^[._-]\d[\d_.:TZ-]*$/.test(path.slice(trace.length));
}

/** Null for a file without a trace, and for a packed copy beside its original. */
async function openInFolder(file: File, path: string, paths: ReadonlySet<string>) {
  if (path.endsWith(".gz") && paths.has(path.slice(0, -".gz".length))) return null;
  if (await mayHaveTrace(path, (bytes) => file.slice(0, bytes).text()))
    return await sourceOf(file, path);
  const source = hasTraceExtension(path) ? await sourceOf(file, path) : null;
  return source !== null && (await isTraceInFolder(source, () => false)) ? source : null;
}

function itemOfHandle(handle: FileSystemHandle): Item {
  const { name } = handle;
  if (handle.kind === "file")
    return { name, file: () => (handle as FileSystemFileHandle).getFile() };
  const children = async () => {
    const items: Item[] = [];
    for await (const child of (handle as FileSystemDirectoryHandle).values())
      items.push(itemOfHandle(child));
    return items;
  };
  return { name, children };
}

function itemOfEntry(entry: FileSystemEntry): Item {
  const { name } = entry;
  const file = () =>
    new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
  const children = async () => {
    const reader = (entry as FileSystemDirectoryEntry).createReader();
    const items: Item[] = [];
    // The entries come in batches. An empty batch is the last.
    for (;;) {
      const batch = await new Promise<FileSystemEntry[]>((resolve, reject) =>
        reader.readEntries(resolve, reject),
      );
      if (batch.length === 0) return items;
      items.push(...batch.map(itemOfEntry));
    }
  };
  return entry.isDirectory ? { name, children } : { name, file };
}
