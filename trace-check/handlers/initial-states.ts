/** The states in which the servers of a trace by handler begin, where its first lines tell them. */
import { FormFault } from "../../src/trace/error.ts";
import type { InitialState, TraceHeader } from "../../src/trace/format.ts";
import { checkInitial } from "../../src/trace/initial.ts";
import { atLine } from "../reading/traces.ts";
import type { Call } from "./call.ts";
import { unknownCommand } from "./differences.ts";
import type { WrittenCall } from "./mistakes.ts";

type InitialStates = NonNullable<TraceHeader["initial"]>;

/**
 * The states by server, and the calls without those lines.
 *
 * @param header of the execution, without initial states
 * @throws TraceFormatError for a state that is not all there, or that no execution leads to
 */
export function withoutInitialStates(
  header: TraceHeader,
  calls: readonly WrittenCall[],
): { readonly initial: InitialStates | undefined; readonly calls: readonly WrittenCall[] } {
  const given = calls.filter(({ call }) => call.isInitial);
  if (given.length === 0) return { initial: undefined, calls };
  const initial: Record<string, InitialState> = {};
  const seen = new Set<string>();
  for (const { call, place } of calls) {
    if (call.isInitial) {
      atLine(place.file, place.line, () => {
        initial[call.server] = initialState(call, seen);
        checkInitial(initial, header);
      });
    }
    seen.add(call.server);
  }
  return { initial, calls: calls.filter(({ call }) => !call.isInitial) };
}

function initialState(
  { server, received, sent, state }: Call,
  seen: ReadonlySet<string>,
): InitialState {
  if (seen.has(server)) {
    const remedy = 'Write "restarted":true where a server comes back in the middle of a trace';
    throw new FormFault("initial", `${server} has begun already`, remedy);
  }
  if (received !== null || sent.length > 0) {
    const remedy = "Write a line of its own for the state, and then one for the first call";
    throw new FormFault("initial", "the line has messages as well", remedy);
  }
  const { currentTerm, log } = state;
  if (currentTerm === undefined || log === undefined) {
    const missing = currentTerm === undefined ? "currentTerm" : "log";
    throw new FormFault(`state.${missing}`, "the field is missing", "Write the term and the log");
  }
  const entries = log.entries.map(({ term, command }, place) => ({
    term,
    command: command === undefined ? unknownCommand(log.from + place, term) : command,
  }));
  const names = [
    "votedFor",
    "commitIndex",
    "lastApplied",
    "snapshotIndex",
    "snapshotTerm",
  ] as const;
  const given = names.filter((name) => state[name] !== undefined && state[name] !== 0);
  const optional = Object.fromEntries(given.map((name) => [name, state[name]]));
  return { currentTerm, log: [log.from, entries], ...optional };
}
