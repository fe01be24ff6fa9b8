/** Runs the search and the kernel on a wire trace, without the rules that come before them. */
import { ACTIONS } from "../../../trace-check/kernel/actions.ts";
import { runAsync } from "../../../trace-check/read/files/work.ts";
import { mapSections } from "../../../trace-check/read/mapping/canonical.ts";
import { findExecutions } from "../../../trace-check/run/verify-files.ts";
import { WireCertifier } from "../../../trace-check/search/wire/certifier.ts";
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
    return { file: name, content: Buffer.from(text) };
  });
  const found = (await findExecutions(stored)).map(async ({ sections }) => {
    const { verdict: result, certificate } = await runAsync(
      new WireCertifier(await runAsync(mapSections(sections))).certify(),
    );
    const actions = new Set<string>();
    for (const [name] of certificate?.moves ?? []) if (ACTIONS.has(name)) actions.add(name);
    return {
      verdict: result.isCertified ? "certified" : `${result.line}: ${result.reason}`,
      actions,
    };
  });
  return await Promise.all(found);
}

/** The result for a trace of one execution. */
export async function searchLines(lines: readonly Line[]): Promise<Found> {
  const [found, other] = await searchFiles(oneFile(lines));
  if (found === undefined || other !== undefined) throw new Error("this is not one execution");
  return found;
}
