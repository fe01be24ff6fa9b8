/**
 * What the trace checker needs from files and threads, for a browser. The build puts this module in
 * the place of `read/folders/list.ts`, `threads.ts` and `src/support/environment.ts`.
 */

import files from "lockstep:words";
import type { Source } from "../../../../../trace-check/browser.ts";

/** The page has already listed the dropped folders. */
export async function listTraces(sources: readonly Source[]) {
  return { sources, malformed: [], notes: [], unreadTraces: [] };
}

export function inThreads(): readonly never[] {
  return [];
}

export function readPackageFile(path: string): string {
  const text = files[path];
  if (text === undefined) throw new Error(`the page does not have ${path}`);
  return text;
}

export const process = { uptime: () => performance.now() / 1000 };
