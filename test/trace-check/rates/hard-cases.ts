/** What the correct runs must contain, so that a good rate means something. */
import type { Drawn } from "./draw.ts";
import type { Call, State } from "./raft/types.ts";

/** Whether any call fits, together with its server's state before it. */
function hasCall({ calls }: Drawn, fits: (call: Call, before: State) => boolean): boolean {
  const states = new Map<string, State>();
  return calls.some((call) => {
    const before = states.get(call.server) ?? call.state;
    states.set(call.server, call.state);
    return fits(call, before);
  });
}

const omitsLog = ({ format }: Drawn) => format === "no-log" || format === "no-state";
const logsClients = ({ format, on }: Drawn) => format !== "wire" && !on.noClients;

export const HARD_CASES: Readonly<Record<string, (run: Drawn) => boolean>> = {
  "a leader appends an entry that its line does not show": (run) =>
    omitsLog(run) &&
    hasCall(
      run,
      ({ state, sent }, before) =>
        state.role === "Leader" && state.log !== before.log && sent.length === 0,
    ),
  "a crash loses entries": (run) =>
    hasCall(
      run,
      ({ restarted, state }, before) => restarted === true && state.log.length < before.log.length,
    ),
  "a follower replaces entries": (run) =>
    hasCall(run, ({ state }, before) => before.log.some((it, at) => it !== (state.log[at] ?? it))),
  "a snapshot replaces a state machine": (run) =>
    hasCall(
      run,
      ({ received, state }, before) => received !== undefined && state.snapshot !== before.snapshot,
    ),
  "a change of the voters is committed": (run) =>
    hasCall(run, ({ applied }) => applied.some(({ entry }) => entry.voters)),
  "a leader commits when its disk is done": (run) =>
    hasCall(
      run,
      ({ received, state }, before) =>
        !received && state.role === "Leader" && state.commit > before.commit,
    ),
  "a read is served": (run) =>
    logsClients(run) &&
    hasCall(run, ({ answered }) =>
      answered.some(({ request, index }) => index && !request.job.command),
    ),
  "a command is rejected after its entry was lost": (run) =>
    logsClients(run) &&
    hasCall(
      run,
      ({ answered, applied }) =>
        applied.length > 0 && answered.some(({ request, index }) => !index && request.job.command),
    ),
};
