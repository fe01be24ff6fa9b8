/** The servers of a search that begins in a proposed state, as after a late start. */
import type { Start } from "../../kernel/certificate.ts";
import type { History } from "./history.ts";
import { State } from "./server.ts";

/** By server, from 0. */
export function listFirstStates(start: Start, { firstLogs }: History): State[] {
  return firstLogs.map((log, at) => {
    const state = new State(log);
    state.commitIndex = start.commitIndex[at] as number;
    state.left = { term: 0, commitIndex: state.commitIndex, before: undefined };
    if (start.leader !== at + 1) return state;

    // As in the spec, it takes up its role by the action Resume.
    const term = start.firstTerm;
    const firstOwnIndex = log.term === term ? log.index : log.index + 1;
    return Object.assign(state, {
      term,
      campaigned: term,
      shownTerm: term,
      lastLed: { term, log },
      firstOwnIndex,
    });
  });
}
