/**
 * How a trace counts if it begins with stored entries, and so has no empty log. With three entries,
 * `"lastLogIndex":2` is a fault, or the first entry has index 0. A wrong numbering soon contradicts
 * the logs, so each is tried on the first calls.
 */
import type { DecodedCall } from "../kernel/decode.ts";
import type { Section } from "../read/files/sections.ts";
import type { Work } from "../read/files/work.ts";
import type { FromZero } from "../read/handlers/indexing.ts";
import { ALL_VALUES } from "../verdict/doubt.ts";
import type { Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";

/** A numbering that explains this many calls is the right one. */
const CONVINCING_CALLS = 2000;
/** Another numbering must explain all calls, or this many more. A few more may be chance. */
const MARGIN = 20;

export interface NumberingSurvey {
  /** Undefined if the usual reading stands. */
  readonly fromZero?: FromZero;
  /** The other numberings that explain as many calls. Later harm must show in them too. */
  readonly rivals?: readonly FromZero[];
  readonly notes: readonly string[];
  readonly unknowns: readonly Unknown[];
}

export const AS_USUAL: NumberingSurvey = { notes: [], unknowns: [] };

/**
 * @param explained how many calls the usual reading explains
 * @param countExplained the same for another numbering. It is infinite if no call fails.
 */
export function* surveyNumbering(
  sections: readonly Section[],
  explained: number,
  countExplained: (fromZero: FromZero) => Work<number>,
): Work<NumberingSurvey> {
  const place = findStoredLog(sections);
  if (place === undefined || explained >= CONVINCING_CALLS) return AS_USUAL;

  function* findBest(...shifted: FromZero) {
    const withParts: FromZero = [...shifted, "from"];
    const [plain, parts] = [yield* countExplained(shifted), yield* countExplained(withParts)];
    return parts > plain
      ? { fromZero: withParts, calls: parts }
      : { fromZero: shifted, calls: plain };
  }
  const zero = yield* findBest("positions", "progress");
  const mixed = yield* findBest("positions");
  const most = Math.max(zero.calls, mixed.calls);
  const tied = [zero, mixed].filter(({ calls }) => calls > 0 && calls >= Math.max(most, explained));
  const rivals = tied.map(({ fromZero }) => fromZero);
  if (most <= explained) return { ...AS_USUAL, rivals };
  // The positions must show it. Otherwise the shift would only excuse a commit that is off by one.
  if ((yield* findBest("progress")).calls >= most) return AS_USUAL;

  if (most <= explained + MARGIN) {
    const question = new Question(place, {
      problem:
        "no line shows whether the first entry has index 0 or 1, and that decides which line is wrong",
      remedy:
        'If it has index 0, write "snapshotIndex":-1 in each initial state. If it has index 1, write "snapshotIndex":0',
      atStake: "The trace passes in neither numbering.",
    });
    // Harm that reads no log, such as two leaders of one term, is the same in both.
    return { notes: [], unknowns: [{ doubts: ["history", "log"], askAbout: () => question }] };
  }
  if (zero.calls + MARGIN >= mixed.calls) {
    const note = `${place.file}: its indexes fit the stored entries only if they count from 0, and were read in that way`;
    return {
      fromZero: zero.fromZero,
      rivals: rivals.filter((it) => it !== zero.fromZero),
      notes: [note],
      unknowns: [],
    };
  }

  const question = new Question(place, {
    problem: "the first entry seems to have index 0, but commitIndex seems to count the entries",
    remedy: 'If that is so, write "snapshotIndex":-1 in each initial state',
    atStake: "If commitIndex counts from 0 too, a server commits one entry too many.",
  });
  return { notes: [], unknowns: [{ doubts: ALL_VALUES, askAbout: () => question }] };
}

/** An initial state with the first entries of the log. Behind a snapshot, any numbering fits. */
function findStoredLog(sections: readonly Section[]) {
  for (const { file, initial } of sections)
    for (const { value, line } of initial) {
      const { log, snapshotIndex = -1 } = (value as DecodedCall).state ?? {};
      if (log?.length && snapshotIndex < 0) return { file, line };
    }
  return undefined;
}
