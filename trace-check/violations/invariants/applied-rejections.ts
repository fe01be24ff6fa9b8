/** Checks RefusedNeverRuns by the lists of applied commands, so it needs no entry and no index. */
import type { AppliedValue, Call } from "../../read/handlers/call.ts";
import { maySkip } from "../../read/handlers/entries.ts";
import { lineText, type Origin, originOf, Violation, valueText } from "./violation.ts";

interface Command {
  /** How many times it was requested and not rejected. */
  attempts: number;
  rejection?: Origin & { readonly id: string };
  /** Null if it is acknowledged, or runs twice. Equal commands may be those of other clients. */
  firstRun?: Call | null;
}

/** It takes a whole trace, because any later line may have another attempt. */
export class AppliedRejections {
  readonly #commands = new Map<string, Command>();
  /** By server and id. A rejection that another server passes on ends no further attempt. */
  readonly #open = new Map<string, Command>();
  /** Whether an applied command may be that of a client whom no line shows. */
  #hasOtherClients = false;
  /** By server: the line of its last restart. */
  readonly #restarts = new Map<string, number>();

  /** Takes the next line. A receipt must come after its sending. */
  take(call: Call): void {
    const { server, state, isInitial, asked = [], answered = [], applied = [] } = call;
    if (call.isRestart) this.#restarts.set(server, call.line);
    if (isInitial && (state.log?.entries.length || state.snapshotIndex))
      this.#hasOtherClients = true;

    for (const { id, command: json } of asked) {
      this.#open.delete(`${server} ${id}`);
      if (json === null) continue;
      const command = this.#commands.getOrInsertComputed(json, () => ({ attempts: 0 }));
      command.attempts++;
      this.#open.set(`${server} ${id}`, command);
    }

    for (const { id, index } of answered) {
      const command = this.#open.get(`${server} ${id}`);
      this.#open.delete(`${server} ${id}`);
      if (command === undefined) continue;
      if (index === null) {
        command.attempts--;
        command.rejection = { ...originOf(call), id };
      } else command.firstRun = null;
    }

    for (const value of applied) this.#takeApplied(value, call);
  }

  /** A command that has run although each of its attempts was rejected. */
  end(): Violation | null {
    if (this.#hasOtherClients) return null;

    for (const [json, { attempts, rejection, firstRun: call }] of this.#commands) {
      if (attempts > 0 || rejection === undefined || !call) continue;
      const facts = `${rejection.server} told the client of ${rejection.id} that ${valueText(json)} will never run (${lineText(rejection, call)}). ${call.server} applies that command.`;
      return new Violation("RefusedNeverRuns", call, facts, [null, json]);
    }
    return null;
  }

  #takeApplied({ json, entry }: AppliedValue, call: Call): void {
    if (maySkip(entry ?? { command: json })) return;

    const command = this.#commands.get(json) ?? this.#commands.get(entry?.command ?? json);
    if (command === undefined) this.#hasOtherClients = true;
    else if (command.firstRun === undefined) command.firstRun = call;
    else if (command.firstRun && this.#isSameMachine(command.firstRun, call))
      command.firstRun = null;
  }

  #isSameMachine(earlier: Call, { server }: Call): boolean {
    return earlier.server === server && earlier.line >= (this.#restarts.get(server) ?? 0);
  }
}
