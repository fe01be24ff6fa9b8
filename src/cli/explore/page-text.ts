/** The explorer's page as text, and how a trace is embedded in it. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { packageFolder, readPackageFile } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { SINGLE_FILE } from "../../support/single-file.ts";
import type { Embedded } from "../../teach/explorer/model/embedded.ts";

/** The page's path in the package. */
export const PAGE = "dist/src/teach/explorer/page.html";

const TRACE_ELEMENT = '<script id="trace" type="application/x-ndjson">';

/** The page with a trace in it. The page shows that trace when it opens. */
export function withTrace(page: string, trace: Embedded): string {
  const start = page.indexOf(TRACE_ELEMENT);
  if (start < 0) throw new RangeError("the page has no place for a trace");
  const end = start + TRACE_ELEMENT.length;
  // In a script element, "</script" and "<!--" are special. Escaping every "<" avoids both.
  const data = JSON.stringify(trace).replaceAll("<", "\\u003c");
  return page.slice(0, end) + data + page.slice(end);
}

/** The built page, without a trace. */
export function emptyPage(): string {
  if (SINGLE_FILE === null) buildMissingPage();
  try {
    return readPackageFile(PAGE);
  } catch {
    throw new EnvironmentError(
      `${PAGE} is not there: in a clone run npm run build, else install lockstep-raft anew`,
    );
  }
}

/** `npm start` does not build the page. An installed package has the page, and no build script. */
function buildMissingPage(): void {
  const script = join(packageFolder(), "src", "support", "page.mjs");
  if (existsSync(join(packageFolder(), PAGE)) || !existsSync(script)) return;
  // Standard output may be a report, so all that the build prints goes to standard error.
  spawnSync(process.execPath, [script], { stdio: ["ignore", 2, 2] });
}
