/**
 * Loads the parts of the page that the first screen does not need. Each is a text, compressed and in
 * base64. It stands in the page itself, or in a script beside it: see src/cli/explore/site.ts.
 */
import { useEffect, useState } from "preact/hooks";
import { unpack } from "./unpack.ts";

export type PartName = "book" | "manual" | "editor" | "checker" | "traces";

const loading = new Map<PartName, Promise<string>>();

/** The text of a part. After a failure, the next call tries again. */
export function loadPart(name: PartName): Promise<string> {
  const text = loading.getOrInsertComputed(name, () => packedPart(name).then(unpack).then(textOf));
  text.catch(() => loading.delete(name));
  return text;
}

async function packedPart(name: PartName): Promise<string> {
  // The parts follow the page's script, so they may not have been read yet.
  if (document.readyState === "loading")
    await new Promise((resolve) => document.addEventListener("DOMContentLoaded", resolve));
  const element = document.getElementById(`part-${name}`);
  const file = element?.dataset.file;
  if (file !== undefined) await runScript(file);
  return element?.textContent ?? "";
}

/** A script, unlike `fetch`, also loads in a page that was opened from a file. */
function runScript(file: string): Promise<unknown> {
  const remedy = "Check the network, and that this file is in the folder of the page.";
  return new Promise((resolve, reject) => {
    const script = document.createElement("script");
    script.src = file;
    script.onload = resolve;
    script.onerror = () => reject(new Error(`${file} could not be loaded. ${remedy}`));
    document.head.append(script);
  });
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

const SERVICE_WORKER = "lockstep-offline.js";

/** Lets the browser store all files of a site, so that it opens again without a network. */
async function storeSite(): Promise<void> {
  if (document.querySelector("script[data-file]") === null) return;
  // A folder has only one service worker, and another site may have it.
  const other = (await navigator.serviceWorker.getRegistration())?.active;
  if (other && !other.scriptURL.endsWith(SERVICE_WORKER)) return;
  await navigator.serviceWorker.register(SERVICE_WORKER);
}

const addresses = new Map<PartName, string>();

/** A new worker that runs a part. */
export async function startWorker(name: "checker" | "traces"): Promise<Worker> {
  const code = await loadPart(name);
  const address =
    addresses.get(name) ?? URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
  // It fails in a file, which needs no copy, and without HTTPS. The site then works as before.
  if (!addresses.has(name)) storeSite().catch(() => {});
  addresses.set(name, address);
  return new Worker(address);
}

/** Texts by their paths from docs/book. */
export type Files = Readonly<Record<string, string>>;

const loaded = new Map<PartName, Files>();

/** The files of the book or the manual. Null while they load, and an error if they cannot. */
export function useFiles(name: "book" | "manual"): Files | Error | null {
  const [, setLoaded] = useState<Files | null>(null);
  const [error, setError] = useState<Error | null>(null);
  useEffect(() => {
    if (loaded.has(name)) return;
    setError(null);
    loadPart(name)
      .then((text) => {
        // Without a prototype, a name from the address can only find a file.
        const files: Files = Object.assign(Object.create(null), JSON.parse(text));
        loaded.set(name, files);
        setLoaded(files);
      })
      .catch(setError);
  }, [name]);
  return loaded.get(name) ?? error;
}
