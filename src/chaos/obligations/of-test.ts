/** What only the runs of a test together must show. The check has the rule of each name in words. */
import type { ObligationName } from "../../../trace-check/index.ts";
import { counted } from "../../support/counted.ts";
import { someOf } from "../../support/text.ts";
import type { Effect } from "../plan/effects.ts";
import type { Offer } from "../settings.ts";
import { CROSSINGS, type Crossing } from "./crossings.ts";
import type { OF_RUN } from "./of-run.ts";
import { findWrongPace } from "./pace.ts";
import { forbid, NOT_OWED, OPEN, SHOWN, type Standing } from "./standing.ts";
import type { Totals } from "./totals.ts";

/** With fewer seeds, a user repeats or tries something, and chance may keep any evidence back. */
export const BROAD_SEEDS = 6;
/** So many timeouts show the pace before the test has ended. */
const MANY_TIMEOUTS = 20;
/** A message may be logged before a cut, and arrive after it. So only a share of many is evidence. */
const CROSSED = { least: 8, many: 30, share: 0.7 };

export interface TestEvidence {
  readonly totals: Totals;
  readonly mishaps: Totals["mishaps"];
  /** Whether no further run follows. */
  readonly isClosed: boolean;
}

type Row = (test: TestEvidence) => Standing;

/** With those of a run, each name has a row. */
export const OF_TEST = {
  NoError: forbid("NoError"),
  StepEnds: forbid("StepEnds"),
  LinksAreRight: weighLinks,
  WaitsFitPace: weighPace,
  SeedIsDecided: weighSeeds,
  RunsFinish: weighEnd,
  CompactWorks: effect("compact", "compact", "No follower has got a snapshot"),
  AddWorks: effect("members", "add", "No committed configuration has gained a voter"),
  RemoveWorks: effect("members", "remove", "No committed configuration has lost a voter"),
  TransferWorks: effect(
    "transfer",
    "transfer",
    "No member has followed its leader without a fault",
  ),
  UnplugWorks: effect("unplug", "unplug", "No server has stayed silent without power"),
  RetryWorks: effect(
    "retry",
    "retry",
    "No leader has acknowledged each repeated command, before and after a restart,",
  ),
} as const satisfies Record<Exclude<ObligationName, keyof typeof OF_RUN>, Row> &
  Partial<Record<ObligationName, Row>>;

/** Whether the test owes what only chance brings. */
export function isBroad({ isReplay, decided, undecided }: Totals): boolean {
  return !isReplay && decided + undecided.size >= BROAD_SEEDS;
}

/** For evidence that any run may bring. */
function demand({ totals, isClosed }: TestEvidence, isShown: boolean, text: string): Standing {
  if (isShown) return SHOWN;
  if (!isBroad(totals)) return NOT_OWED;
  // An early end is a cause of its own, and explains each lack of evidence.
  const isFinal = isClosed && totals.earlyEnd === undefined;
  return isFinal ? [{ text: `${text} in ${counted(totals.runs, "run")}` }] : OPEN;
}

function effect(offer: Offer, name: Effect, text: string): Row {
  return (test) => {
    const { settings, effects } = test.totals;
    return settings.offers.includes(offer) ? demand(test, effects.has(name), text) : NOT_OWED;
  };
}

function weighLinks(test: TestEvidence): Standing {
  const all = Object.entries(test.totals.crossings).map(([name, counts]) => ({
    ...counts,
    words: CROSSINGS[name as Crossing],
    isLost: counts.arrived <= CROSSED.share * counts.sent,
  }));
  const crossed = all.find(({ sent, isLost }) => sent >= CROSSED.many && !isLost);
  if (crossed !== undefined)
    return [{ text: `Of ${crossed.sent} ${crossed.words}, ${crossed.arrived} have arrived` }];
  const unseen = all.find(({ sent, isLost }) => sent < CROSSED.least || !isLost);
  return demand(test, unseen === undefined, `Too few ${unseen?.words} were lost`);
}

function weighPace(test: TestEvidence): Standing {
  const { timeouts, settings, doubt } = test.totals;
  const wrong = findWrongPace(timeouts, settings.clock, test.isClosed ? 3 : MANY_TIMEOUTS);
  if (wrong && doubt)
    return wrong.map(({ text }) => ({ ...doubt, text: `${text}. ${doubt.text}` }));
  return wrong ?? demand(test, timeouts.length > 0, "No server has campaigned after a timeout");
}

function weighSeeds({ totals: { undecided, runs, starved }, isClosed }: TestEvidence): Standing {
  if (undecided.size === 0) return SHOWN;
  const seeds = `the ${undecided.size === 1 ? "seed" : "seeds"} ${someOf([...undecided.keys()].map(String))}`;
  const text = `No leader lasted in ${starved} of ${counted(runs, "run")}. No try of ${seeds} has shown progress, or a stall`;
  return isClosed ? [{ text }] : OPEN;
}

function weighEnd(test: TestEvidence): Standing {
  const { earlyEnd, sizes } = test.totals;
  if (earlyEnd !== undefined) return test.isClosed ? [{ text: earlyEnd }] : OPEN;
  const [size] = [...sizes].find(([, hasEnded]) => !hasEnded) ?? [];
  return demand(
    test,
    size === undefined,
    `No run with ${counted(size ?? 0, "server")} has reached its end`,
  );
}
