/** Checks a custom model again without the operators that it replaces. */
import { writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { withScratchFolder } from "../../support/scratch.ts";
import { parseConfiguration } from "../../tla/compiler/configuration.ts";
import type { CustomModel } from "../../tla/model-check/custom/types.ts";
import {
  configurationWithout,
  overridesToDrop,
} from "../../tla/model-check/custom/without-overrides.ts";
import type { CommandIo } from "../command.ts";
import { counted } from "../progress.ts";
import { type SearchResult, searchCustomModel } from "./search-custom.ts";

/** With the rule restored, the search may have far more states than before. */
const MAX_SECONDS = 60;

/** A whole pass of MCFirst would hold back the steps at each try, and its result is known. */
const MAX_SECONDS_OF_FIRST = 3;

export interface WithoutOverrides {
  /** The overrides that were removed: `VoteIsFree <- MyVoteIsFree`. */
  readonly overrides: readonly string[];
  /** `unfinished` if the search timed out without a violation. */
  readonly result: "pass" | "fail" | "error" | "unfinished";
  readonly violated: string | null;
  readonly distinctStates: number | null;
  /** Present if it is unfinished. */
  readonly timeoutSeconds?: number;
}

/** Returns null if the model has no override that can be removed. */
export async function searchWithoutOverrides(
  custom: CustomModel,
  { engine, workers, report: found }: SearchResult,
  io: CommandIo,
): Promise<WithoutOverrides | null> {
  const dropped = overridesToDrop(custom);
  if (dropped.length === 0) return null;
  const overrides = dropped.map(({ name, target }) => `${name} <- ${target}`);
  // The user may stop the second search, so the violation is named before it.
  const violation = `${found.violated ?? "a property"} is violated`;
  io.stderr(
    `${custom.model.name}: ${violation}. Trying the same without ${overrides.join(", ")}\n`,
  );
  const isFirst = custom.configuration.specification === "FirstSpec";
  const timeoutSeconds = isFirst ? MAX_SECONDS_OF_FIRST : MAX_SECONDS;
  return await withScratchFolder("lockstep-without-", async (scratch) => {
    const file = join(scratch, "Without.cfg");
    const text = configurationWithout(custom, dropped);
    writeFileSync(file, text);
    const options = { engine, workers, timeoutSeconds, onProgress: () => undefined };
    const model = { ...custom.model, config: relative(custom.folder, file) };
    const restored = { ...custom, model, configuration: parseConfiguration(text) };
    const { report, seconds } = await searchCustomModel(restored, options, io);
    const { violated, distinctStates } = report;
    // An engine reports a timeout as an error, so only the time distinguishes the two.
    const isUnfinished = report.result === "error" && seconds >= timeoutSeconds;
    const result = isUnfinished ? "unfinished" : report.result;
    return {
      overrides,
      result,
      violated,
      distinctStates,
      ...(isUnfinished && { timeoutSeconds }),
    } as const;
  }).catch(() => {
    // An override may be a bound that the search needs. The violation stands anyway.
    return { overrides, result: "error", violated: null, distinctStates: null } as const;
  });
}

/** The result as one line. */
export function withoutOverridesText({
  overrides,
  result,
  violated,
  distinctStates,
  timeoutSeconds = MAX_SECONDS,
}: WithoutOverrides): readonly string[] {
  const states = distinctStates === null ? "" : ` (${counted(distinctStates, "distinct state")})`;
  const outcome = {
    pass: `every property holds${states}`,
    fail: `${violated ?? "a property"} is violated`,
    unfinished: `nothing was violated within ${timeoutSeconds} s${states}`,
    error: "the model cannot be checked",
  }[result];
  return [`  Without ${overrides.join(", ")}: ${outcome}.`];
}
