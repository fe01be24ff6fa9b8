/** Certifies the runs of a search, in the same way as `lockstep check`. */

import {
  type AllowedRule,
  type Assumption,
  checkPaths,
  concludeRun,
  createCompiledEngine,
  isCertified,
  isCoveredByProof,
  listOpenCauses,
  type Source,
  type UncertifiedTrace,
} from "../../../../../trace-check/index.ts";
import { byNumber, counted } from "../../../../support/counted.ts";
import { IS_SPEC_PROVED, SPEC_IS_UNPROVED } from "../../../../tla/engine/unproved.ts";
import { describeMostEnded, type EarlyEnd, hasThrown } from "./early-ends.ts";

/**
 * How many of the passing runs were given to the kernel, and what it has answered.
 *
 * A certificate lists the steps of the specification that explain a trace, and the checker's small
 * kernel verifies it. Some bugs show only there, so each run is tried. If one of them gets no
 * certificate, the verdict is UNCERTIFIED.
 */
export interface RunCertificates {
  readonly tried: number;
  readonly certified: number;
  /** How many of the others have a cause that `--allow` does not accept. Left out if none has. */
  readonly unaccepted?: number;
  /** The first ten runs that were tried and not certified. Those that are not accepted come first. */
  readonly uncertified: readonly UncertifiedTrace[];
  /** What the runs assume, each with its first run. Left out if they need nothing. */
  readonly assumptions?: readonly Assumption[];
}

export const NONE_TRIED: RunCertificates = { tried: 0, certified: 0, uncertified: [] };

const MAX_LISTED = 10;

/** The counts of two sets of runs together. */
export function joinCertificates(one: RunCertificates, other: RunCertificates): RunCertificates {
  const assumptions = [...(one.assumptions ?? []), ...(other.assumptions ?? [])].filter(
    (each, position, all) => all.findIndex(({ name }) => name === each.name) === position,
  );
  const unaccepted = (one.unaccepted ?? 0) + (other.unaccepted ?? 0);
  const red = [one, other].flatMap((it) => it.uncertified.slice(0, it.unaccepted ?? 0));
  const green = [one, other].flatMap((it) => it.uncertified.slice(it.unaccepted ?? 0));
  return {
    tried: one.tried + other.tried,
    certified: one.certified + other.certified,
    ...(unaccepted > 0 && { unaccepted }),
    uncertified: [...red, ...green].slice(0, MAX_LISTED),
    ...(assumptions.length > 0 && { assumptions }),
  };
}

/** Why the verdict is UNCERTIFIED. Null if it is PASSED. */
export function whyUncertified({
  certificates,
  allowed,
  ...counts
}: {
  readonly runs: number;
  readonly endedEarly?: readonly EarlyEnd[] | undefined;
  readonly certificates: RunCertificates;
  readonly allowed: readonly AllowedRule[];
}): string | null {
  const { tried, certified } = certificates;
  if (!IS_SPEC_PROVED) return SPEC_IS_UNPROVED;
  const mostEnded = describeMostEnded(counts);
  if (mostEnded !== null) return mostEnded;
  const { unaccepted = 0 } = certificates;
  if (unaccepted > 0) return describeMissing(unaccepted);
  if (!isCoveredByProof(allowed)) return "an allowed rule was false";
  if (hasThrown(counts)) return "an allowed exception was thrown";
  if (tried === 0) return "no run was certified";
  const left = tried - certified;
  return left === 0 ? null : describeMissing(left);
}

function describeMissing(runs: number): string {
  return `${counted(runs, "run")} ${byNumber(runs, "has", "have")} no certificate`;
}

/** Whether runs in which nothing went wrong are green: each that was tried is proved, or accepted. */
export function isAccepted(passed: Parameters<typeof whyUncertified>[0]): boolean {
  const { tried, unaccepted = 0 } = passed.certificates;
  if (!IS_SPEC_PROVED || unaccepted > 0) return false;
  // A run that ends early has met an allowed name, and is never tried.
  return tried > 0 || (passed.endedEarly ?? []).length > 0;
}

/** Checks the trace of one run, which may be in memory. */
export async function certifyRun(
  trace: Source,
  allow: readonly string[] = [],
): Promise<RunCertificates> {
  const checked = await checkPaths([trace], { engine: createCompiledEngine(), allow });
  const result = concludeRun(checked, { paths: [trace.file], allow });
  if (result.rows.every(({ verdict }) => verdict === "NOTHING TO CHECK")) return NONE_TRIED;
  const { assumptions } = result;
  if (isCertified(result))
    return { tried: 1, certified: 1, uncertified: [], ...(assumptions && { assumptions }) };
  // The run has passed, so any other verdict is a fault of Lockstep. It must not accuse the Raft.
  const { file } = trace;
  const { line = 0 } = result.divergences[0] ?? result.malformed[0] ?? {};
  const reason = "lockstep check does not pass this run";
  const why = {
    reason,
    cause: "unexplainedLine",
    next: "Please report it with the trace",
  } as const;
  const all: readonly UncertifiedTrace[] =
    result.uncertified.length > 0 ? result.uncertified : [{ trace: file, file, line, ...why }];
  const open = all.find(
    ({ cause, assumption }) => listOpenCauses({ missing: assumption ?? cause }, allow).length > 0,
  );
  return {
    tried: 1,
    certified: 0,
    ...(open && { unaccepted: 1 }),
    uncertified: open ? [open] : all.slice(0, 1),
    ...(assumptions && { assumptions }),
  };
}
