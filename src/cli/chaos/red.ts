/** What the report of a red chaos test has before and after that of its check. */
import { describeItems } from "../../chaos/plan/tape-text.ts";
import type { Replay } from "../../chaos/schedule.ts";
import type { Clock, Settings } from "../../chaos/settings.ts";
import { countFaults, type Found } from "../../chaos/shorter/edits.ts";
import type { ShortRun } from "../../chaos/shorter/search.ts";
import type { Ending } from "../../chaos/test.ts";
import { counted } from "../../support/counted.ts";
import { makeRunnable, quotedAll } from "../quoted.ts";

const REPEATS: Readonly<Record<Clock, string>> = {
  real: "A seed does not fix threads and timers, so the failure may need several tries.",
  seeded: "In virtual time, a seed gives the same run again.",
  own: "A seed does not fix your test's own chance, so the failure may need several tries.",
};

/** More steps than these would not fit a screen. */
const MAX_STEPS = 24;

export interface RedOptions {
  readonly settings: Settings;
  readonly folder: string;
  readonly replays: readonly Replay[] | undefined;
}

/** @param ending undefined if the check has stopped before the test */
export function describeRed(ending: Ending | undefined, options: RedOptions) {
  const { red = [], mishaps = [], short } = ending ?? {};
  const [first] = red;
  const run = first?.run;
  const lacks = [
    ...(run?.mishaps ?? mishaps),
    ...(run?.doubt ? [{ ...run.doubt, name: "TimeIsVirtual" }] : []),
  ];
  const { details } = lacks.find((it) => (it.cause ?? it.name) === first?.cause.name) ?? {};
  const lines = [
    "",
    ...(short ? describeShort(short, options.settings) : []),
    `The traces and their steps are in ${options.folder}`,
    ...describeRepeats(red, options),
    ...(short ? describeReplay(short) : []),
    ...(run
      ? [
          `To draw it: ${makeRunnable(`lockstep check --open ${quotedAll([...options.settings.check, options.folder])}`)}`,
        ]
      : []),
  ];
  return {
    before: `The chaos test failed.\n${details ? `${details.trimEnd()}\n` : ""}`,
    after: lines.map((line) => `${line}\n`).join(""),
  };
}

/** Each cause has its own seed. */
function describeRepeats(red: Ending["red"], { settings, replays }: RedOptions): readonly string[] {
  const runs = Map.groupBy(
    red.filter(({ run }) => run),
    ({ cause }) => cause.name,
  );
  const settingOf = ({ run }: Ending["red"][number]) => {
    const replay = replays?.find(({ tape }) => tape.items === run?.script.items);
    return replay ? `LOCKSTEP_REPLAY=${replay.file}` : `LOCKSTEP_SEEDS=${run?.seed}`;
  };
  const [first, ...others] = [...runs].map(([name, [one]]) => ({
    name,
    setting: one && settingOf(one),
  }));
  if (first === undefined) return [];
  return [
    `To repeat it, put ${first.setting} before your test's command.`,
    ...others.map(({ name, setting }) => `For ${name}, put ${setting} there.`),
    REPEATS[settings.clock],
  ];
}

function describeReplay({ replay, hasRepeated }: ShortRun): readonly string[] {
  if (replay === undefined)
    return ["No replay has repeated the failure. To search for longer, add LOCKSTEP_SHRINK=60s."];
  return [
    `To play the short run, put LOCKSTEP_REPLAY=${replay} there.`,
    ...(hasRepeated ? [] : ["That replay may pass although the bug is still there."]),
  ];
}

function describeShort(
  { first, best, hasRepeated }: ShortRun,
  { names }: Settings,
): readonly string[] {
  const size = ({ lines, tape }: Found) =>
    `${counted(lines, "line")} and ${counted(countFaults(tape), "fault")}`;
  const was = best.lines < first.lines ? `, in place of ${size(first)}` : "";
  const repeat =
    hasRepeated === undefined
      ? "It was not played again"
      : hasRepeated
        ? "It has repeated"
        : "It has not repeated";
  const { count, items } = best.tape;
  const calm = items.at(-1)?.kind === "calm" ? " The phases without faults follow." : "";
  // Each run begins with the starts of its servers.
  const steps = describeItems(
    items.filter((it, at) => at >= count || it.kind !== "start"),
    names.slice(0, count),
  );
  return [
    `The short run has ${size(best)}${was}. ${repeat}.${calm}`,
    ...(steps.length > 0 && steps.length <= MAX_STEPS ? [`Its steps: ${steps.join("; ")}.`] : []),
  ];
}
