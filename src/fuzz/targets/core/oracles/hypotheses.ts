/**
 * The theorem of availability has hypotheses about a server's own steps: number 4 of
 * `spec/extensions/RaftAvailability.tla`, and a part of number 5. The core must keep them in every call, also
 * under faults. A violation has the name of the operator there.
 */
import type { Message, Server, ServerId } from "../../../../core/index.ts";
import type { Violation } from "../../../moves/violation.ts";
import type { StepRecord } from "../step-record.ts";

/** The input of a call of the core: a timer, or a message of this type. */
export type Input = "timeout" | "heartbeat" | Message["type"];

/**
 * A leader's indexes for a peer after its last step. `wentBack` is a history variable of the spec.
 */
interface Peer {
  nextIndex: number;
  matchIndex: number;
  wentBack: boolean;
}

/** Checks the calls of all servers of a cluster whose members do not change. */
export class OwnSteps {
  readonly #names: readonly ServerId[];
  /** By leader, then by peer. */
  readonly #peers: Peer[][] = [];

  constructor(names: readonly ServerId[]) {
    this.#names = names;
  }

  /** Checks one call, with the server as it is afterwards. */
  check(server: Server, input: Input | undefined, steps: readonly StepRecord[]): Violation | null {
    // This needs nextIndex from before the call, which `#checkNextIndex` overwrites.
    const unsent = input === "heartbeat" ? this.#checkSends(server, steps) : null;
    for (const step of steps) {
      const violation = this.#checkNextIndex(server, step);
      if (violation !== null) return violation;
    }
    return unsent ?? checkFairness(server, input, steps);
  }

  /**
   * Checks two hypotheses on a leader's step. StaysBack: after it has lowered `nextIndex`, it does
   * not raise it without an acknowledgement. GoesBack: a rejection of a current request lowers it.
   */
  #checkNextIndex({ id }: Server, step: StepRecord): Violation | null {
    const { action, received, nextIndex, matchIndex } = step;
    if (action === "BecomeLeader") {
      const first = { nextIndex: step.lastIndex + 1, matchIndex: 0, wentBack: false };
      this.#peers[step.serverIndex] = this.#names.map(() => ({ ...first }));
    }
    // A step that is not a leader's step about one peer has the peer -1.
    const peer = step.peer < 0 ? undefined : this.#peers[step.serverIndex]?.[step.peer];
    if (peer === undefined) return null;
    // `next`, `match` and `wentBack` are from before the step, and `nextIndex` and `matchIndex`
    // from after it.
    const { nextIndex: next, matchIndex: match, wentBack } = peer;
    // The theorem has no snapshots. After sending one, the leader restarts from its last index.
    const waits = matchIndex === match && action !== "SendInstallSnapshot";
    peer.nextIndex = nextIndex;
    peer.matchIndex = matchIndex;
    peer.wentBack = waits && (wentBack || nextIndex < next);
    if (wentBack && waits && nextIndex > next) {
      const what = `raises nextIndex for ${this.#names[step.peer]} from ${next} to ${nextIndex}`;
      return hypothesisViolation(
        "StaysBack",
        `${id} ${what}, with no acknowledgement since it went back`,
      );
    }
    if (received?.type !== "AppendEntriesResponse" || received.success) return null;
    const { term, prevLogIndex, lastLogIndex, from } = received;
    // This is RefusesPending of the spec: the rejected request began between matchIndex and
    // nextIndex. A rejection that shows a log shorter than matchIndex is out of date.
    const isPending =
      term === step.currentTerm &&
      match < prevLogIndex &&
      prevLogIndex < next &&
      match <= lastLogIndex;
    if (!isPending || nextIndex < next) return null;
    return hypothesisViolation(
      "GoesBack",
      `${from} rejects index ${prevLogIndex}, and ${id} does not lower nextIndex ${next}`,
    );
  }

  /** At a heartbeat each peer gets a request from nextIndex, with an entry if there is one. */
  #checkSends(leader: Server, steps: readonly StepRecord[]): Violation | null {
    const peers = this.#peers[this.#names.indexOf(leader.id)] ?? [];
    for (const [index, { nextIndex }] of peers.entries()) {
      const to = this.#names[index] as ServerId;
      // The theorem has no snapshots. So a peer that needs one, or is getting one, is not checked.
      if (to === leader.id || nextIndex <= leader.snapshotIndex || leader.getsSnapshot(to))
        continue;
      const request = steps.find(({ peer }) => peer === index)?.sent[0];
      const isSent =
        request?.type === "AppendEntriesRequest" &&
        request.prevLogIndex === nextIndex - 1 &&
        (request.entries.length > 0 || nextIndex > leader.log.lastIndex);
      if (isSent) continue;
      return hypothesisViolation(
        "SendsNext",
        `at a heartbeat ${leader.id} does not send ${to} its log from ${nextIndex}`,
      );
    }
    return null;
  }
}

const RAFT_MESSAGE = /^(RequestVote|AppendEntries)/;

/**
 * Checks fairness: the core must take a fair action at the latest in the next call that can take
 * it.
 */
function checkFairness(
  server: Server,
  input: Input | undefined,
  steps: readonly StepRecord[],
): Violation | null {
  const { id, role, log, peers } = server;
  // `peers` lacks the server itself.
  const isMajority = (count: number) => 2 * count > peers.length + 1;
  if (steps.length === 0 && input !== undefined && RAFT_MESSAGE.test(input)) {
    return hypothesisViolation("StableReceive", `${id} drops a message of the type ${input}`);
  }
  if (input === "timeout" && steps[0]?.action !== "Timeout") {
    return hypothesisViolation("ElectionBegins", `${id} times out, and begins no election`);
  }
  if (role === "Candidate" && isMajority(server.votesGranted.size)) {
    return hypothesisViolation(
      "BecomeLeader",
      `${id} has the votes of a majority, and does not lead`,
    );
  }
  // One Apply is enough, because `maxEntriesPerApply` may leave entries for the next call.
  const mustApply = input === "heartbeat" || input === "AppendEntriesRequest";
  if (
    mustApply &&
    server.lastApplied < server.commitIndex &&
    !steps.some(({ action }) => action === "Apply")
  ) {
    return hypothesisViolation("Applies", `${id} has committed entries that it does not apply`);
  }
  if (input !== "heartbeat") return null;
  // Without this option, the host's own commands must replace the empty entry.
  if (server.appendsNoOp && log.lastTerm !== server.currentTerm) {
    return hypothesisViolation("AppendNoOp", `the leader ${id} has no entry of its term`);
  }
  const held = [log.lastIndex, ...peers.map((peer) => server.matchIndex.get(peer) ?? 0)];
  held.sort((a, b) => b - a);
  // The highest index that a majority holds.
  const index = held[Math.floor(held.length / 2)] ?? 0;
  // A leader commits by counting only an entry of its own term (§5.4.2).
  if (index <= server.commitIndex || log.termAt(index) !== server.currentTerm) return null;
  return hypothesisViolation(
    "Advances",
    `a majority holds index ${index}, and the leader ${id} does not commit it`,
  );
}

function hypothesisViolation(property: string, explanation: string): Violation {
  return {
    property,
    explanation: `${explanation}; this breaks a hypothesis of the theorem of availability`,
  };
}
