/**
 * Why an event diverges, beyond what a verdict says: which forgotten rule would have made it a
 * step of the spec, and which guard was false. It explains and decides nothing.
 */

import { EvaluationError } from "../../src/engine/errors.ts";
import { failedConjuncts } from "../../src/engine/failed-conjuncts.ts";
import { show } from "../../src/engine/show.ts";
import type { Conjunct, State } from "../../src/engine/spec.ts";
import type { Value } from "../../src/engine/values.ts";
import { ACTION, fileOfModule, MODULE } from "../../src/protocol/index.ts";
import type { Divergence } from "../judging/engine.ts";
import { Events } from "../judging/events.ts";
import { Names } from "../judging/names.ts";
import { type ServerState, serverState } from "../judging/plain-values.ts";
import { TraceWalk } from "../judging/walk.ts";
import type { TraceToCheck } from "../reading/traces.ts";
import { cut } from "./text.ts";

export interface Diagnosis {
  /** The rules of which one, forgotten, makes the event a step of the spec. */
  readonly looksLike: readonly string[];
  /** Where the spec has the guard that was false, as "spec/Raft.tla:490"; null for none. */
  readonly place: string | null;
  /** That guard; of a mismatch, what gives its value to the first variable that is another. */
  readonly conjunct: ExplainedConjunct | null;
  /** Its server before the event, by the spec; null where the spec did not get there. */
  readonly state: ServerState | null;
}

/** A conjunct of an action of the spec that the event does not fit. */
export interface ExplainedConjunct {
  /** Where it stands, as "spec/Raft.tla:490". */
  readonly place: string;
  /** What the spec says there, on one line. */
  readonly text: string;
  /** What it came to: `2 \in 1..1`, or `s = n1, index = 2`; null where the text says it all. */
  readonly values: string | null;
}

const NOTHING: Diagnosis = { looksLike: [], place: null, conjunct: null, state: null };

/** How the spec writes what SANY has another name for. */
const AS_WRITTEN: Readonly<Record<string, string>> = { "\\leq": "<=", "\\geq": ">=", "/=": "#" };

/** A value is told as long as a reader takes it in. */
const MOST_VALUE = 80;

/**
 * Takes the compiled spec to the event, whichever engine judged it, and tries each rule.
 *
 * @param scene where the spec was taken there already
 */
export function diagnose(
  trace: TraceToCheck,
  divergence: Divergence,
  rules: readonly string[],
  scene = sceneAt(trace, divergence.event),
): Diagnosis {
  const { names, walk, before } = scene;
  if (before === null) return NOTHING;
  const state = serverState(before, divergence.server, names);
  if (divergence.kind === "notSent" || divergence.kind === "violated") {
    return { ...NOTHING, state };
  }
  const looksLike = rules.filter((forgotten) => {
    return explains(walkWithout(scene, [forgotten]), before, divergence.event);
  });
  const conjunct =
    divergence.kind === "mismatch"
      ? assigning(walk, divergence)
      : falseGuard(walk, before, divergence.event, names);
  return { looksLike, place: conjunct?.place ?? null, conjunct, state };
}

function explains(walk: TraceWalk, before: State, event: number): boolean {
  try {
    return walk.allows(before, event);
  } catch (error) {
    // Without the rule the spec may read what a message does not have: then it explains nothing.
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}

/** The first guard that was false, with what it came to; null where none was. */
function falseGuard(
  walk: TraceWalk,
  before: State,
  event: number,
  names: Names,
): ExplainedConjunct | null {
  const { failed } = failedConjuncts.during(() => walk.allows(before, event), {
    waivesGuards: false,
  });
  for (const { conjunct, values } of failed) {
    const guard = walk.spec.conjuncts[conjunct];
    if (guard?.kind !== "guard") continue;
    const { place, text } = located(guard);
    return { place, text, values: guardValues(guard, values, names) };
  }
  return null;
}

/**
 * The conjunct of an action that gives a variable its value: the first one in its definition; null
 * where an operator that it applies gives that, which may stand anywhere.
 */
function assigning(walk: TraceWalk, { action, findings }: Divergence): ExplainedConjunct | null {
  const { module, line: start } = ACTION[action];
  const starts = MODULE[module].actions.map((other) => ACTION[other].line);
  const end = Math.min(...starts.filter((line) => line > start));
  const [first] = walk.spec.conjuncts
    .filter(({ kind, name }) => kind === "variable" && name === findings[0]?.name)
    .map(located)
    .filter((each) => each.module === module && each.line >= start && each.line < end)
    .sort((a, b) => a.line - b.line);
  return first === undefined ? null : { place: first.place, text: first.text, values: null };
}

function located({ place, name, text = name }: Conjunct) {
  const [, module = "", line] = /^module (\w+), line (\d+)/.exec(place) ?? [];
  return { module, line: Number(line), place: `${fileOfModule(module)}:${line}`, text };
}

/** What a guard came to, servers by the names that the trace has for them. */
function guardValues(guard: Conjunct, values: readonly Value[], names: Names): string | null {
  const texts = values.map((value) => {
    const text = show(value).replace(
      /"(s\d+)"/g,
      (all, server) => names.serverNamed(server) ?? all,
    );
    return cut(text, MOST_VALUE);
  });
  if (guard.comparison !== undefined && texts.length === 2) {
    return texts.join(` ${AS_WRITTEN[guard.comparison] ?? guard.comparison} `);
  }
  const named = guard.operands?.map((name, place) => `${name} = ${texts[place]}`) ?? [];
  return named.length === 0 ? null : named.join(", ");
}

/** The compiled spec, taken through a trace up to one of its events. */
export interface Scene {
  readonly trace: TraceToCheck;
  /** The place of the event. */
  readonly place: number;
  readonly names: Names;
  readonly events: Events;
  readonly walk: TraceWalk;
  /** The state before the event; null where the spec does not get there. */
  readonly before: State | null;
}

export function sceneAt(trace: TraceToCheck, place: number): Scene {
  const names = new Names(trace.header.servers);
  const events = new Events(trace.events, names);
  const walk = new TraceWalk(trace, names, events);
  let before: State | null = null;
  let reached = 0;
  for (const state of statesOf(walk, place)) if (reached++ === place) before = state;
  return { trace, place, names, events, walk, before };
}

/** A walk through the same trace by a spec that forgets these rules. */
export function walkWithout({ trace, names, events }: Scene, rules: readonly string[]): TraceWalk {
  return new TraceWalk(trace, names, events, { forgotten: rules });
}

/** The initial state, and those after the first events, as far as the spec allows them. */
export function* statesOf(walk: TraceWalk, events: number): Generator<State> {
  let now = walk.initial();
  yield now;
  for (let place = 0; place < events; place++) {
    const step = walk.step(now, place);
    if ("kind" in step) return;
    now = step.after;
    yield now;
  }
}
