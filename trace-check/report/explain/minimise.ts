/**
 * Shrinks a step trace to a few events that still diverge in the same way. Every receipt keeps
 * its send, and the events are renumbered, so the result is a valid trace file.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { type TraceEvent, VARIABLES } from "../../../src/trace/format.ts";
import { parseTrace } from "../../../src/trace/reader.ts";
import { traceText } from "../../../src/trace/writer.ts";
import type { TraceToCheck } from "../../read/files/traces.ts";
import { renumbered } from "../../read/lenient/split-steps.ts";
import type { Divergence } from "../../search/steps/engine.ts";
import { watchOf } from "../../search/steps/watch.ts";
import { directCauses } from "./causes.ts";
import { Effort, removeKinds, removeRuns, type Search } from "./shrink.ts";

/** Positions in the trace, in order. */
type Positions = readonly number[];

/** With more causes than these, there is little to gain over the causal past. */
const MAX_CAUSES = 2_000;
/**
 * The search for causes checks at most this many events. The rest of the effort is for removing.
 */
const MAX_WORK_FOR_CAUSES = 50_000;

/**
 * Begins with the fewest events that are known to diverge, and then removes events while they still
 * do.
 *
 * @param divergence the first divergence of the trace, from any engine
 * @returns a trace with one header for all servers, whose last event diverges. If the compiled spec
 * does not reproduce the divergence, it has all events up to it.
 */
export async function minimise(
  whole: TraceToCheck,
  divergence: Divergence,
): Promise<TraceToCheck & { readonly gaveUp: boolean }> {
  const trace = inOneFile(whole);
  const last = divergence.event;
  const effort = new Effort();
  const obstacleOf = (positions: Positions) => obstacleIn(trace, positions, divergence, effort);
  const search: Search<number> = {
    effort,
    kindOf: (position) => kindOf(trace.events[position] as TraceEvent),
    attempt: async (fewer) => {
      const left = withoutOrphans(trace, fewer);
      const obstacle = await obstacleOf([...left, last]);
      if (obstacle === null) return { left };
      return { left: null, obstacle: obstacle.position === last ? undefined : obstacle.position };
    },
  };
  const all = Array.from({ length: last + 1 }, (_, position) => position);
  // Without an obstacle, these events still diverge in the same way.
  const ifDiverging = async (positions: Positions) =>
    (await obstacleOf(positions)) ? null : positions;
  // The receipt of a message that nobody sent diverges in any state.
  const start =
    (divergence.kind === "notSent" ? await ifDiverging([last]) : null) ??
    (await causesOf(trace, last, obstacleOf)) ??
    (await ifDiverging(causalPast(trace, all))) ??
    all;
  const kept = await removeRuns(await removeKinds(start.slice(0, -1), search), search);
  return { ...partOf(trace, [...kept, last]), gaveUp: effort.gaveUp };
}

function kindOf({ server, action, sent = [] }: TraceEvent): string {
  const messages = sent.map((it) => [it.to, "entries" in it && it.entries.length > 0]);
  return JSON.stringify([server, action, messages]);
}

/** An event that keeps the last one from diverging as before, and the names in its findings. */
interface Obstacle {
  readonly position: number;
  readonly names: readonly string[];
}

/**
 * Checks the events at some positions, and returns the one that keeps them from diverging as
 * wanted. Null if these events diverge like the whole trace.
 */
async function obstacleIn(
  trace: TraceToCheck,
  positions: Positions,
  wanted: Divergence,
  effort: Effort,
): Promise<Obstacle | null> {
  const part = partOf(trace, positions);
  const watch = watchOf(part);
  // Renumbering an event costs about a quarter of checking it.
  await effort.spend(1 + Math.floor(positions.length / 4));
  for (const event of part.events) {
    if (!watch.take(event)) break;
    await effort.spend();
  }
  const found = watch.divergence;
  const namesIn = ({ findings }: Divergence) => findings.map(({ name }) => name);
  const outline = (each: Divergence) => [each.kind, ...namesIn(each)].join();
  // If nothing diverges, the last event itself is the obstacle.
  if (found === null) return { position: wanted.event, names: [] };
  if (found.event < positions.length - 1 || outline(found) !== outline(wanted))
    return { position: positions[found.event] as number, names: namesIn(found) };
  // The result is written to a file, so the reader must accept it too.
  try {
    parseTrace(traceText(part.header, part.events), part.name);
    return null;
  } catch (error) {
    if (!(error instanceof TraceFormatError)) throw error;
    // An event changes its log at an index that no longer exists. The header is line 1.
    return { position: positions[error.line - 2] ?? wanted.event, names: ["log"] };
  }
}

/**
 * The causes of the diverging event, transitively. It adds events until the divergence is
 * reproduced. Null if that needs too many.
 */
async function causesOf(
  { events, header }: TraceToCheck,
  last: number,
  obstacleOf: (positions: Positions) => Promise<Obstacle | null>,
): Promise<Positions | null> {
  const kept = new Set<number>();
  let next = last;
  for (let work = 0; next >= 0 && work < MAX_WORK_FOR_CAUSES; work += kept.size) {
    const waiting = [next];
    for (const position of waiting) {
      if (kept.has(position)) continue;
      kept.add(position);
      if (kept.size > MAX_CAUSES) return null;
      waiting.push(...directCauses(events, position, header.variables, { wholeLogs: true }));
      // `directCauses` may have scanned the whole trace, so yield to the event loop.
      await nextTurn();
    }
    const positions = [...kept].sort((a, b) => a - b);
    const obstacle = await obstacleOf(positions);
    if (obstacle === null) return positions;
    const { server } = events[obstacle.position] as TraceEvent;
    const isLeftOut = (at: number) =>
      at < obstacle.position && events[at]?.server === server && !kept.has(at);
    // Add the server's last omitted change of a variable in the findings, or else of any variable.
    const lastChange = (matters: (name: string) => boolean) =>
      events.findLastIndex(
        ({ changed = {} }, at) => isLeftOut(at) && Object.keys(changed).some(matters),
      );
    next = lastChange((name) => obstacle.names.some((it) => it === name));
    if (next < 0) next = lastChange(() => true);
  }
  return null;
}

/**
 * The events that happened before the last one, in Lamport's sense, and that one itself.
 *
 * @param positions all positions from 0 up to the last event
 */
function causalPast({ events }: TraceToCheck, positions: Positions): Positions {
  const servers = new Set([events[positions.length - 1]?.server]);
  const receipts = new Set<string | undefined>();
  const past = positions.toReversed().filter((position) => {
    const { server, received, sent } = events[position] as TraceEvent;
    if (!servers.has(server) && !sent?.some(({ id }) => receipts.has(id))) return false;
    servers.add(server);
    receipts.add(received);
    return true;
  });
  return past.reverse();
}

/** Removes the receipts of messages that are no longer sent. */
function withoutOrphans({ events }: TraceToCheck, positions: Positions): Positions {
  const ids = new Set<string>();
  return positions.filter((position) => {
    const { received, sent = [] } = events[position] as TraceEvent;
    if (received !== undefined && !ids.has(received)) return false;
    for (const { id } of sent) ids.add(id);
    return true;
  });
}

/** Makes a trace from the events at some positions. A note keeps the old number of each event. */
function partOf(trace: TraceToCheck, positions: Positions): TraceToCheck {
  const old = positions.map((position) => trace.events[position] as TraceEvent);
  const events = renumbered(old).map((event, at) =>
    event.seq === old[at]?.seq ? event : { ...event, note: `${event.server} #${old[at]?.seq}` },
  );
  return { ...trace, events };
}

/**
 * Gives the trace one header for all servers. It keeps only the variables that every server logs.
 */
function inOneFile({ name, header: own, events, loggedBy }: TraceToCheck): TraceToCheck {
  const { server: _, execution: __, ...header } = own;
  if (loggedBy === undefined) return { name, header, events };
  const logs = [...loggedBy.values()];
  const variables = VARIABLES.filter((each) => logs.every((logged) => logged.includes(each)));
  const asLogged = events.map(({ changed = {}, ...rest }) => {
    const logged = Object.entries(changed).filter(([each]) => variables.some((it) => it === each));
    return logged.length === 0 ? rest : { ...rest, changed: Object.fromEntries(logged) };
  });
  return { name, header: { ...header, variables }, events: asLogged };
}
