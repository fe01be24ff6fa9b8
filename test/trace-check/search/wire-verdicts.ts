/** Runs the search and the kernel on a wire trace, without the rules that come before them. */
import { ACTIONS } from "../../../trace-check/kernel/actions.ts";
import { executionsOf, sectionsOf } from "../../../trace-check/kernel/files.ts";
import { verify } from "../../../trace-check/kernel/verify.ts";
import { searchWire } from "../../../trace-check/search/wire/search.ts";
import type { Line } from "../damage/correct-runs.ts";
import { type File, oneFile } from "./wire-styles.ts";

export interface Found {
  /** "certified", or the line and the reason. */
  readonly verdict: string;
  /** The actions that the certificate takes. */
  readonly actions: ReadonlySet<string>;
}

/** One result for each execution in the files. */
export async function searchFiles(files: readonly File[]): Promise<readonly Found[]> {
  const stored = files.map(({ name, lines }) => {
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
    return sectionsOf({ name, bytes: Buffer.from(text) });
  });
  return executionsOf((await Promise.all(stored)).flat()).map((execution) => {
    const found = searchWire(execution);
    const result = "isCertified" in found ? found : verify(execution, found);
    const actions = new Set<string>();
    for (const [name] of "moves" in found ? found.moves : [])
      if (ACTIONS.has(name)) actions.add(name);
    return {
      verdict: result.isCertified ? "certified" : `${result.line}: ${result.reason}`,
      actions,
    };
  });
}

/** The result for a trace of one execution. */
export async function searchLines(lines: readonly Line[]): Promise<Found> {
  const [found, other] = await searchFiles(oneFile(lines));
  if (found === undefined || other !== undefined) throw new Error("this is not one execution");
  return found;
}
