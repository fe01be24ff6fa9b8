/** The servers of a search that begins in a proposed state, as after a late start. */
import type { Start } from "../../kernel/certificate.ts";
import type { History } from "./history.ts";
import { State } from "./server.ts";

/** By server, from 0. */
export function listFirstStates(start: Start, { firstLogs }: History): State[] {
  return firstLogs.map((log, at) => {
    const state = new State(log);
    state.commitIndex = start.commitIndex[at] as number;
    state.term = state.shownTerm = start.currentTerm[at] as number;
    state.left = { term: 0, commitIndex: state.commitIndex, before: undefined };
    return state;
  });
}
