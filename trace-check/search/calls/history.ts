/** The calls that have passed the check. A report shows them as the causes of a failure. */
import type { State } from "../../../src/tla/engine/spec.ts";
import type { TraceAction } from "../../../src/trace/format.ts";
import type { Call, LoggedState } from "../../read/handlers/call.ts";
import type { Server } from "../safe-raft/cluster.ts";
import type { TakenCall } from "../safe-raft/differences.ts";

/** A call that was checked. */
export interface CheckedCall {
  /** Its log has only the entries that changed. */
  readonly call: Call;
  /** Its number among all calls, from 1. `seq` is its number among the calls of its server. */
  readonly number: number;
  readonly seq: number;
  readonly action: TraceAction | undefined;
  /** What the lines before it showed of its server. */
  readonly lastLogged: LoggedState;
  /** The last index of the log before the call. `kept` is how many of those entries it kept. */
  readonly lastIndex: number;
  readonly kept: number;
  readonly after: State;
}

/** An explanation looks at this many calls before the failure. */
const RECENT_CALLS = 200;

/** Keeps the recent calls, and of the older ones each server's last change of its term or vote. */
export class History {
  readonly #keepsAll: boolean;
  #recent: CheckedCall[] = [];
  readonly #lastVoteChanges = new Map<Server, CheckedCall>();

  constructor({ keepsAll }: { keepsAll: boolean }) {
    this.#keepsAll = keepsAll;
  }

  /** The calls that are kept, in their order. */
  get calls(): readonly CheckedCall[] {
    const all = new Set([...this.#lastVoteChanges.values(), ...this.#recent]);
    return [...all].sort((a, b) => a.number - b.number);
  }

  /**
   * Adds a call that has passed. Call it before `server.lastLogged` gets the values of that call.
   */
  add(taken: TakenCall, number: number, action: TraceAction | undefined): CheckedCall {
    const { cluster, call, server, before, kept } = taken;
    const checked: CheckedCall = {
      call: withoutKeptEntries(call, kept),
      number,
      seq: server.calls,
      action,
      lastLogged: server.lastLogged,
      lastIndex: before.lastIndex,
      kept,
      after: cluster.spec.state,
    };
    if (server.term !== before.term || server.vote !== before.vote)
      this.#lastVoteChanges.set(server, checked);
    this.#recent.push(checked);
    if (this.#recent.length > 2 * RECENT_CALLS && !this.#keepsAll)
      this.#recent = this.#recent.slice(RECENT_CALLS);
    return checked;
  }

  /** Forgets this call and all later ones. The end of the trace has shown that it fails. */
  cutAt(failed: CheckedCall): void {
    this.#recent = this.calls.filter(({ number }) => number < failed.number);
    this.#lastVoteChanges.clear();
  }
}

/**
 * A line may repeat the whole log. To save memory, only the entries after the first `kept` stay.
 */
function withoutKeptEntries(call: Call, kept: number): Call {
  const { log } = call.state;
  if (log === undefined || log.from > kept) return call;
  const changed = { from: kept + 1, entries: log.entries.slice(kept + 1 - log.from) };
  return { ...call, state: { ...call.state, log: changed } };
}
