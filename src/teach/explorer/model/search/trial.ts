/**
 * A cluster of the implementation without the specification. It is fast, and the simulator's
 * oracles check it. A result is replayed in spec and code afterwards.
 */
import {
  createServer,
  type Entry,
  type Message,
  type Rules,
  raftRules,
  restart,
  type Server,
  type ServerId,
  type Step,
  takeOutput,
} from "../../../../core/index.ts";
import { serverIndexOf } from "../../../../fuzz/moves/cluster.ts";
import { forgetRule } from "../../../../fuzz/moves/forgotten-rules.ts";
import { Verdict } from "../../../../fuzz/moves/violation.ts";
import { takeStep } from "../../../../fuzz/replay/take-step.ts";
import { Disk } from "../../../../fuzz/targets/core/disk.ts";
import { Invariants } from "../../../../fuzz/targets/core/oracles/invariants.ts";
import { recordStep } from "../../../../fuzz/targets/core/step-record.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import type { Choice } from "../move.ts";
import type { Start } from "./start.ts";

/** Whether the search is looking for a violation of this property. */
export type IsWanted = (property: string) => boolean;

export class Trial {
  readonly start: Start;
  readonly running: Server[];
  /** Servers that are down, and take no step until they restart. */
  readonly down = new Set<ServerId>();
  /** How often the forgotten rule made a difference. */
  mistakes = 0;
  /** How often a leader counted a wrong acknowledgement or confirmation. */
  falseMatches = 0;
  /**
   * Whether a server has thrown an error, which can happen without the rule. The walk then ends.
   */
  hasThrown = false;
  /** All servers share this object. `#forget` changes it in place, and so changes their rules. */
  readonly #rules: Rules = { ...raftRules };
  readonly #disks: readonly Disk[];
  readonly #invariants: Invariants;
  readonly #verdict: Verdict;
  readonly #observer: (server: Server, step: Step) => void;
  /**
   * True during a step. The scheduler also asks rules between steps, and those answers are no
   * mistakes.
   */
  #isTaking = false;
  #otherViolationsAtStart = 0;

  /** Takes the steps of the start; then the rule is forgotten. */
  constructor(start: Start, rule: string, isWanted: IsWanted) {
    this.start = start;
    const { servers } = start;
    this.#verdict = new Verdict((property) => !isWanted(property));
    this.#disks = servers.map(
      () => new Disk(({ lastIncludedIndex }) => this.#committed(lastIncludedIndex)),
    );
    const logs = this.#disks.map(({ log }) => log);
    this.#invariants = new Invariants(servers, logs, this.#verdict);
    this.#observer = (server, step) => this.#observe(server, step);
    this.running = servers.map((id) =>
      createServer({ id, servers, rules: this.#rules, observer: this.#observer }),
    );
    for (const { choice, message, forgotten } of start.steps) {
      this.#forget(forgotten);
      this.take(choice, message);
    }
    // What happened before the start does not count for this trial.
    this.#forget(rule);
    this.mistakes = 0;
    this.falseMatches = 0;
    this.#otherViolationsAtStart = this.#verdict.ignoredCount;
    for (const server of start.down) this.down.add(server);
  }

  /** The wanted property that is violated; null for none. */
  get violated(): string | null {
    return this.#verdict.violation?.property ?? null;
  }

  /** How often a property was violated that is not wanted. */
  get otherViolations(): number {
    return this.#verdict.ignoredCount - this.#otherViolationsAtStart;
  }

  server(id: ServerId): Server {
    const server = this.running[serverIndexOf(id)];
    if (server === undefined) throw new RangeError(`there is no server ${id}`);
    return server;
  }

  /** Takes a step. @returns the sent messages; null if the step is not possible */
  take(choice: Choice, message: TraceMessage | null): readonly Message[] | null {
    const { server: id, action } = choice;
    const isBlocked = this.down.has(id) && action !== "Restart";
    if (this.hasThrown || isBlocked || !namesOnlyKnownServers(choice, this.start.servers))
      return null;
    this.#isTaking = true;
    try {
      // `takeStep` returns null if it took the step, and otherwise the reason why not.
      if (action === "Restart") this.#restart(id);
      else if (takeStep(this.server(id), { ...choice, received: message }) !== null) return null;
      return takeOutput(this.server(id)).messages;
    } catch (error) {
      // Without its rule, the core may read an entry that does not exist. That only ends this
      // trial.
      if (!(error instanceof RangeError || error instanceof TypeError)) throw error;
      this.hasThrown = true;
      return null;
    } finally {
      this.#isTaking = false;
    }
  }

  #restart(id: ServerId): void {
    const serverIndex = serverIndexOf(id);
    const { servers } = this.start;
    const stored = this.#disks[serverIndex]?.read();
    if (stored === undefined) return;
    const options = { id, servers, rules: this.#rules, observer: this.#observer };
    this.running[serverIndex] = restart(options, stored);
    this.down.delete(id);
  }

  #observe(server: Server, step: Step): void {
    const serverIndex = serverIndexOf(server.id);
    const record = recordStep(serverIndex, server, step, null);
    this.#disks[serverIndex]?.write(record);
    this.#invariants.check(record);
    if (this.#hasFalseMatch(server, step, record.peer)) this.falseMatches++;
  }

  #hasFalseMatch(leader: Server, { action }: Step, peer: number): boolean {
    if (action === "HandleAppendEntriesResponse") return this.#countsWrongEntry(leader, peer);
    return action === "HandleConfirmLeadershipResponse" && this.#countsFutureRound(leader, peer);
  }

  /** Whether a leader counts a confirmation of a round that it has not begun. */
  #countsFutureRound(leader: Server, peer: number): boolean {
    const id = this.running[peer]?.id ?? leader.id;
    return (leader.confirmedRound.get(id) ?? 0) > leader.round;
  }

  /**
   * Whether the leader of the newest term believes that a peer has an entry of this term, but the
   * peer has a different one. The leader's entry may not exist yet. No property is violated while
   * the peer is in a smaller term, but a violation is near.
   */
  #countsWrongEntry(leader: Server, peer: number): boolean {
    const other = this.running[peer];
    const match = other === undefined ? 0 : (leader.matchIndex.get(other.id) ?? 0);
    if (match === 0 || this.running.some(({ currentTerm }) => currentTerm > leader.currentTerm)) {
      return false;
    }
    const own = this.#disks[serverIndexOf(leader.id)]?.log[match - 1];
    const peerEntry = this.#disks[peer]?.log[match - 1];
    if (own !== undefined && own.term !== leader.currentTerm) return false;
    return own?.term !== peerEntry?.term;
  }

  /** The entries that a snapshot up to this index stands for. */
  #committed(lastIndex: number): readonly Entry[] {
    return this.#invariants.committed.slice(0, lastIndex).map(({ entry }) => entry);
  }

  /**
   * Forgets one rule. The replacement counts how often its answer differs from that of the real
   * rule.
   */
  #forget(rule: string | null): void {
    const forgetful = rule === null ? null : forgetRule(rule);
    // Restores the rule that was forgotten before. The servers share the object, so it changes in
    // place.
    Object.assign(this.#rules, raftRules);
    if (rule === null || forgetful === null) return;
    // The spec's rule `TakesCommands` is the method `takesCommands`.
    const key = rule.charAt(0).toLowerCase() + rule.slice(1);
    const own: unknown = Reflect.get(forgetful, key);
    const correct: unknown = Reflect.get(raftRules, key);
    if (typeof own !== "function" || typeof correct !== "function") return;
    const counting = (...operands: readonly unknown[]): unknown => {
      const answer: unknown = Reflect.apply(own, forgetful, operands);
      if (this.#isTaking && differs(answer, () => Reflect.apply(correct, raftRules, operands))) {
        this.mistakes++;
      }
      return answer;
    };
    Reflect.set(this.#rules, key, counting);
  }
}

function namesOnlyKnownServers(
  { server, slice, peer }: Choice,
  servers: readonly ServerId[],
): boolean {
  return [server, slice?.peer ?? server, peer ?? server].every((id) => servers.includes(id));
}

/**
 * Whether an answer is not the real rule's. Lists are compared only by their lengths. If the real
 * rule reads an entry that does not exist, the answers differ.
 */
function differs(answer: unknown, correct: () => unknown): boolean {
  try {
    const expected = correct();
    if (Array.isArray(answer) && Array.isArray(expected)) return answer.length !== expected.length;
    return answer !== expected;
  } catch (error) {
    if (error instanceof RangeError) return true;
    throw error;
  }
}
