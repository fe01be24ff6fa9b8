/** Takes out of a call what cannot be compared. The invariant check then goes by the rest. */
import type { Call, LoggedEntry, LoggedMessage } from "../../read/handlers/call.ts";

/** For comparing the entries with each other, if applied commands have another form. */
export function withoutApplied(call: Call): Call {
  return { ...call, applied: undefined };
}

/** For comparing the applied commands with each other, in such a trace. */
export function withoutContents(call: Call): Call {
  const toTerms = (entries: readonly LoggedEntry[]) => entries.map(({ term }) => ({ term }));
  const strip = (message: LoggedMessage) => ({
    ...message,
    entries: message.entries && toTerms(message.entries),
  });
  const { log } = call.state;
  return {
    ...call,
    received: call.received && strip(call.received),
    sent: call.sent.map(strip),
    state: { ...call.state, log: log && { ...log, entries: toTerms(log.entries) } },
    asked: undefined,
    answered: undefined,
  };
}

/** Follows the servers of which some earlier lines are missing. */
export class MissingPast {
  /** Whether any line is missing. A request may then be the retry of one that no line has. */
  isAny = false;
  /** The servers whose state machines are at an unknown index. */
  readonly #unplaced = new Set<string>();

  readonly #keepsRequests: boolean;

  /** With `keepsRequests`, the first logged attempt of a request counts as its first. */
  constructor({ keepsRequests = false } = {}) {
    this.#keepsRequests = keepsRequests;
  }

  /** Lines of this server are missing before its next one. */
  add(server: string): void {
    this.isAny = true;
    this.#unplaced.add(server);
  }

  /** The call without the values that only the missing lines could give a meaning. */
  keepKnown(call: Call): Call {
    if (!this.isAny) return call;

    const isUnplaced = this.#unplaced.has(call.server);
    if (call.state.lastApplied !== undefined) this.#unplaced.delete(call.server);
    const placed = isUnplaced ? { ...call, applied: undefined } : call;
    if (this.#keepsRequests) return placed;

    return {
      ...placed,
      // A read begins with its first attempt, and a command is rejected only if all attempts are.
      asked: call.asked?.filter(({ command }) => command !== null),
      answered: call.answered?.filter(({ index }) => index !== null),
    };
  }
}
