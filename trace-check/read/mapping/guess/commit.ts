/** Which unknown numbers of a state could be its commit index, whatever their names are. */
import { type Census, listSightings, type Sighting } from "../census.ts";
import { measure } from "../values.ts";
import { type Candidate, isPlausible } from "./candidates.ts";

/** The value of a number in one state. */
interface Reading {
  readonly value: number;
  readonly state: Sighting;
}

/**
 * False only if the values show what else the number is. A faulty Raft has wrong values too, so
 * one of them rules nothing out.
 */
export function mayBeCommitIndex(candidate: Candidate, census: Census): boolean {
  if (!isPlausible("commitIndex", candidate)) return false;

  const states = listSightings(census, "state");
  const byRead = new Map(candidate.values.map(([value, read]) => [read, Number(value)]));
  const readings = states.flatMap((state) => {
    const value = byRead.get(state.read);
    return value === undefined ? [] : { value, state };
  });
  const byServer = [...Map.groupBy(readings, ({ state }) => state.server).values()];
  const isSetting = (own: readonly Reading[]) =>
    own.every(({ value }) => value === own[0]?.value) &&
    own[0]?.state === states.find(({ server }) => server === own[0]?.state.server);
  return !byServer.every(isSetting) && !repeatsField(readings) && !fallsOften(byServer, census);
}

/** Whether it is always the term, or always the length of the log. */
function repeatsField(readings: readonly Reading[]): boolean {
  const equals = (field: string) =>
    readings.length > 1 &&
    readings.every(({ value, state: { read } }) => field in read && measure(read[field]) === value);
  return ["currentTerm", "log", "lastLogIndex"].some(equals);
}

/** A timer or a count of votes falls again and again. A commit index falls at a restart. */
function fallsOften(byServer: readonly (readonly Reading[])[], census: Census): boolean {
  const restarts = listSightings(census, "line").filter(({ read }) => read.restarted === true);
  const afterRestart = new Set(restarts.map(({ read }) => read.state));
  const steps = byServer.flatMap((own) =>
    own
      .map(({ value }, position) => value - (own[position - 1]?.value ?? value))
      .filter((step, position) => step !== 0 && !afterRestart.has(own[position]?.state.logged)),
  );
  const falls = steps.filter((step) => step < 0).length;
  return falls > 1 && 4 * falls > steps.length;
}
