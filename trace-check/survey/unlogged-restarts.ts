/** Whether servers seem to restart, in a trace that never logs `restarted`. */

import type { DecodedCall, DecodedWireLine } from "../kernel/read/decode.ts";
import { toList } from "../kernel/read/json.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";

/** A restarted server needs one of these before it knows an entry as committed. */
const REJOINING = ["AppendEntriesRequest", "RequestVoteResponse"];

interface Machine {
  /** Its last applied index. */
  reached: number;
  /** It stands for `reached` in a call without `lastApplied`. */
  commitIndex?: number | undefined;
  /** In a wire trace: its first applied index, and whether it has got one of `REJOINING` since its last. */
  first?: number;
  mayHaveRejoined?: boolean;
  /** The restart after which it has not yet applied anything. */
  pending?: Restart | undefined;
}

type Restart = FileLocation & { readonly server: string };

/** Names a line in a map. */
export const keyOf = ({ file, line }: FileLocation): string => `${line} ${file}`;

/** A correct server applies its log again after a restart. Without the mark, that looks like harm. */
export class UnloggedRestarts implements Unknown {
  /** A restart explains only that a state machine begins again. */
  readonly doubts: Doubted = ["lastApplied", "appliedOrder"];
  readonly #machines = new Map<string, Machine>();
  /** By the line of a seeming restart, and by the first line that applies after it. */
  readonly #restarts = new Map<string, Restart>();
  #areLogged: boolean;

  /** @param areLogged whether the user's mapping says which field marks a restart */
  constructor(areLogged: boolean) {
    this.#areLogged = areLogged;
  }

  /** Whether this line seems to be the first after a restart. */
  isAt(place: FileLocation): boolean {
    return this.#find(place)?.line === place.line;
  }

  /** Takes a canonical line of a handler trace. */
  takeCall(call: DecodedCall, place: FileLocation): void {
    const { server, state, applied, restarted } = call;
    this.#areLogged ||= restarted === true;
    if (this.#areLogged) return;

    const machine = this.#findMachine(server);
    if (beginsAgain(call, machine)) {
      machine.pending = { ...place, server };
      this.#restarts.set(keyOf(place), machine.pending);
    }
    machine.reached = state?.lastApplied ?? machine.reached;
    machine.commitIndex = state?.commitIndex ?? machine.commitIndex;

    if (machine.pending === undefined || !applied?.length) return;
    this.#restarts.set(keyOf(place), machine.pending);
    machine.pending = undefined;
  }

  /** Takes a canonical line of a wire trace. */
  takeWireLine(
    { server, received, applied, restarted }: DecodedWireLine,
    place: FileLocation,
  ): void {
    this.#areLogged ||= restarted === true;
    if (this.#areLogged) return;

    const machine = this.#findMachine(server);
    machine.mayHaveRejoined ||= toList(received).some(({ type }) => REJOINING.includes(type));
    for (const { index, command } of toList(applied)) {
      if (command === undefined) continue;
      if (index === machine.first && index < machine.reached && machine.mayHaveRejoined)
        this.#restarts.set(keyOf(place), { ...place, server });
      machine.first ??= index;
      machine.reached = index;
      machine.mayHaveRejoined = false;
    }
  }

  askAbout(accusation: Accusation): Question | null {
    const restart = this.#find(accusation);
    if (restart === undefined) return null;

    return new Question(restart, {
      cause: "unloggedRestart",
      problem: `${restart.server} begins again as if it had restarted, and no line has "restarted"`,
      withoutOptions: [],
    });
  }

  #find(place: FileLocation): Restart | undefined {
    return this.#areLogged ? undefined : this.#restarts.get(keyOf(place));
  }

  #findMachine(server: string): Machine {
    return this.#machines.getOrInsertComputed(server, () => ({
      reached: Number.NEGATIVE_INFINITY,
    }));
  }
}

/** Whether a call begins with only its snapshot applied, although its server had reached more. */
function beginsAgain({ state, received, applied }: DecodedCall, machine: Machine): boolean {
  const reached = state?.lastApplied === undefined ? (machine.commitIndex ?? 0) : machine.reached;
  const index = state?.lastApplied ?? state?.commitIndex;
  if (index === undefined || state?.role === "Leader") return false;
  // A correct server comes back with its log.
  if (Array.isArray(state?.log) && state.log.flat().length === 0 && !state.snapshotIndex)
    return false;

  const [message] = toList(received);
  if (message?.type === "InstallSnapshotRequest") return false;

  // The first call after a restart may already learn of commits, and apply them.
  const appliedNow = message?.type === "AppendEntriesRequest" ? (applied?.length ?? 0) : 0;
  const before = index - appliedNow;
  return reached > 0 && before < reached && before <= Math.max(0, state?.snapshotIndex ?? 0);
}
