/** What the reports of `fuzz --exec` and `fuzz --maelstrom` say about certificates. */
import {
  type AllowedRule,
  describeAssumptions,
  listUncertified,
  printable,
  type ReportedFailure,
  uncertifiedReport,
} from "../../../trace-check/index.ts";
import {
  isAccepted,
  type RunCertificates,
  whyUncertified,
} from "../../fuzz/targets/adapter/search/certified-runs.ts";
import type { EarlyEnd } from "../../fuzz/targets/adapter/search/early-ends.ts";
import type { CommandIo } from "../command.ts";
import { styled, verdictWord } from "../io.ts";
import { counted, withCommas } from "../progress.ts";
import type { Findings } from "./result.ts";

/** Runs in which nothing went wrong. */
export interface PassedRuns {
  readonly runs: number;
  readonly certificates: RunCertificates;
  readonly allowed: readonly AllowedRule[];
  readonly endedEarly?: readonly EarlyEnd[] | undefined;
}

/** The text names at most this many runs without a certificate. */
const MAX_NAMED = 3;

/** The field `certificates` of the JSON report. */
export function certificatesJson(passed: PassedRuns) {
  return { ...passed.certificates, isMissing: !isAccepted(passed) };
}

/** How many runs were certified, and where the first others end. */
export function certificateLines({ certificates }: PassedRuns): readonly string[] {
  const { tried, certified, uncertified } = certificates;
  return [
    `certified ${withCommas(certified)} of ${counted(tried, "run")} tried`,
    ...describeAssumptions(certificates.assumptions),
    ...listUncertified(uncertified.slice(0, MAX_NAMED)).map(printable),
  ];
}

function reservation(passed: PassedRuns): string {
  const required = isAccepted(passed) ? "" : ", and that cause is not accepted";
  return `but ${whyUncertified(passed)}${required}`;
}

/** The last line of the text report. @param conclusion such as "nothing went wrong" */
export function passLine(passed: PassedRuns, conclusion: string, io: CommandIo): string {
  if (whyUncertified(passed) === null) return `${verdictWord(io, "holds")}  ${conclusion}`;
  return `${styled(io, "yellow", "UNCERTIFIED")}  ${conclusion}, ${reservation(passed)}`;
}

/** The part of the findings that the certificates decide. @param conclusion follows the verdict */
export function describePass(
  passed: PassedRuns,
  conclusion: string,
): Pick<Findings, "headline" | "failures" | "uncertified"> {
  const why = whyUncertified(passed);
  if (why === null) return { headline: `PASSED: ${conclusion}`, failures: [] };
  const headline = `UNCERTIFIED: ${conclusion}, ${reservation(passed)}`;
  const listed = passed.certificates.uncertified.map(uncertifiedReport);
  // An allowed rule may have been false in a run that has nothing to check.
  const general = {
    file: "",
    line: 0,
    kind: "uncertified",
    title: "no certificate",
    text: headline,
  };
  const reports: readonly ReportedFailure[] = listed.length > 0 ? listed : [general];
  return isAccepted(passed)
    ? { headline, failures: [], uncertified: reports }
    : { headline, failures: reports };
}
