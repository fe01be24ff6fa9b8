/** The explorer's page as text, and how a trace is embedded in it. */

import { readPackageFile } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { loadCloneBuild } from "../../support/up-to-date.ts";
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
  loadCloneBuild()?.renew("page");
  try {
    return readPackageFile(PAGE);
  } catch {
    throw new EnvironmentError(
      `${PAGE} is not there: in a clone run ${keepWhole("npm run build")}, else install lockstep-raft anew`,
    );
  }
}
