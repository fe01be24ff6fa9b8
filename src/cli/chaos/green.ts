/** What the report of a green chaos test has after that of its check. */
import { LACKS } from "../../../trace-check/index.ts";
import { BROAD_SEEDS, isBroad } from "../../chaos/obligations/of-test.ts";
import type { Totals } from "../../chaos/obligations/totals.ts";
import { PLANNED_SITUATIONS, type PlannedSituation } from "../../chaos/plan/effects.ts";
import { OFFERS } from "../../chaos/settings.ts";
import { counted } from "../../support/counted.ts";
import { joined } from "../../support/text.ts";
import { describeCount } from "../check/chaos/situations.ts";

/** The rest of the hard situations, and then what the test has shown, and what not. */
export function describeGreen(totals: Totals): string {
  const { offers } = totals.settings;
  const situations = Object.entries(PLANNED_SITUATIONS).flatMap(([name, { needs, text }]) => {
    const count = totals.situations.get(name as PlannedSituation) ?? 0;
    // A Raft without a doubtful disk has missed nothing.
    const isPossible =
      name === "crashInDoubt" ? count > 0 : needs === undefined || offers.includes(needs);
    return isPossible ? [describeCount(count, text)] : [];
  });
  return [...situations, ...listNotes(totals).map((note) => `chaos: ${note}\n`)].join("");
}

function listNotes(totals: Totals): readonly string[] {
  const { settings, answers, runs, finished, starved, effects } = totals;
  const seen = [
    counted(answers.propose, "acknowledged command"),
    counted(answers.read, "read"),
    counted(answers.inspect, "state"),
  ];
  const allowed = LACKS.filter((name) => settings.allowed.includes(name));
  const unoffered = OFFERS.filter((offer) => !settings.offers.includes(offer));
  const hasSilentOffers = settings.offers.some((it) => !["read", "inspect", "alone"].includes(it));
  return [
    `in ${finished} of ${counted(runs, "run")}, a majority committed and served its clients, and each member caught up`,
    totals.missed > 0 &&
      `${counted(totals.missed, "event")} of the replay did not come, so it may have missed its situation`,
    starved > 0 && `${counted(starved, "run")} starved`,
    answers.propose + answers.read + answers.inspect > 0 && `clients saw ${seen.join(", ")}`,
    effects.size > 0 && `these steps took effect: ${[...effects].toSorted().join(", ")}`,
    hasSilentOffers &&
      !isBroad(totals) &&
      `not checked: that each offer works, which needs ${BROAD_SEEDS} seeds`,
    allowed.length > 0 && `not shown, as allowed: ${allowed.join(", ")}`,
    unoffered.length > 0 && `not tried, because not offered: ${joined(unoffered)}`,
    settings.isOrdered && "no message was repeated or overtaken, because the links are ordered",
    !totals.usesStorage && "no write could fail, because the test announces none",
  ].filter((note) => note !== false);
}
