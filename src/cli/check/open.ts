/** Opens a report in the user's browser. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TraceToCheck } from "../../../trace-check/index.ts";
import type { Environment } from "../../support/environment.ts";
import { startForUser } from "../../support/processes/children.ts";
import { embeddedSteps } from "../../teach/explorer/model/embedded.ts";
import { emptyPage, withTrace } from "../explore/page-text.ts";
import type { Report } from "./reports.ts";

/** A temporary path for the report of `--open`, used if there is no `--report html=FILE`. */
export function temporaryReportPath(): string {
  return join(mkdtempSync(join(tmpdir(), "lockstep-report-")), "report.html");
}

/**
 * Opens an address in the browser, and does not wait for it.
 *
 * @param env BROWSER names a program to be used in place of the system's own
 * @returns false if no program could be started
 */
export async function openAddress(address: string, env: Environment): Promise<boolean> {
  const [program, ...args] = opener(env);
  const child = startForUser(program, [...args, address], { ...env });
  const isStarted = await new Promise<boolean>((resolve) => {
    child.once("spawn", () => resolve(true));
    child.once("error", () => resolve(false));
  });
  child.unref();
  return isStarted;
}

function opener(env: Environment): [string, ...string[]] {
  if (env.BROWSER !== undefined && env.BROWSER !== "") return [env.BROWSER];
  if (process.platform === "darwin") return ["open"];
  if (process.platform === "win32") return ["cmd", "/c", "start", ""];
  return ["xdg-open"];
}

export interface ExplorerReport extends Report {
  /**
   * Writes the page, which opens at the divergence.
   * @returns its path, or null unless exactly one trace diverged and that is a step trace
   */
  write(): string | null;
}

/** Keeps the first step trace that diverges. */
export function explorerReport(): ExplorerReport {
  let diverging = 0;
  let trace: TraceToCheck | null = null;
  return {
    take: ({ loaded, verdict }) => {
      if (verdict.divergence === null) return;
      diverging++;
      // The explorer shows steps of Raft.tla. The report has the picture of calls and messages.
      if (loaded.trace.summaries === undefined && !loaded.trace.isWire) trace ??= loaded.trace;
    },
    write: () => {
      if (diverging !== 1 || trace === null) return null;
      const file = join(mkdtempSync(join(tmpdir(), "lockstep-explore-")), "explorer.html");
      writeFileSync(file, withTrace(emptyPage(), embeddedSteps(trace)));
      return file;
    },
  };
}
