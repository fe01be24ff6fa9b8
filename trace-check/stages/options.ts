/** What a caller may ask of the stages, and the form in which they use it. */
import type { ChecksOptions } from "../checks/checked.ts";
import type { SpellingOptions } from "../read/mapping/spellings.ts";
import { EFFORT, type Effort } from "../survey/effort.ts";
import type { CommandOptions } from "./advice.ts";

export type StageOptions = Omit<ChecksOptions, "effort"> &
  CommandOptions & {
    /** Whether only the faults matter. No trace is then certified. */
    readonly skipsCertificates?: boolean | undefined;
    /** Whether Lockstep itself has logged the messages and the restarts. */
    readonly omitsNothing?: boolean | undefined;
    /** Whether an expectation may accept a failure. The lines around that are then certified. */
    readonly hasExpectations?: boolean | undefined;
  };

/** Resolved options. No check of the execution does more than their `effort`. */
export type Settings = ChecksOptions & CommandOptions & { readonly spelling: SpellingOptions };

/** The one place that turns the caller's options into a level of effort and a way to read names. */
export function resolveOptions(options: StageOptions): Settings {
  const { skipsCertificates, omitsNothing, ...others } = options;
  const isWholeMapping = options.mapping !== undefined && options.proposalFile === undefined;
  return {
    ...others,
    effort: chooseEffort({ skipsCertificates, omitsNothing }),
    spelling: { mode: isWholeMapping ? "strict" : undefined },
  };
}

function chooseEffort({ skipsCertificates, omitsNothing }: StageOptions): Effort {
  if (omitsNothing) return skipsCertificates ? EFFORT.faultsAsLogged : EFFORT.verdictAsLogged;
  return skipsCertificates ? EFFORT.faults : EFFORT.verdict;
}
