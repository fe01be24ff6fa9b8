import { encodeCommand } from "../../../store/index.ts";
import type { NodeServer } from "../../node-server.ts";
import type { Computer } from "../computer.ts";
import type { Operator } from "../operator.ts";

/** So long after its state machine fell behind, a server is not elected, not ready, and not leading. */
const BEHIND_MILLISECONDS = { elected: 1600, ready: 2500, leads: 4500 };

/** Less than an election timeout: each change of the leader is a hand-over here. */
const LEADERLESS_MILLISECONDS = 450;

/** A healthy leader answers at least half of its commands in this time. */
const ANSWER_MILLISECONDS = 400;

/** The entries that may arrive until a leader knows of a full backlog. */
const LATE_ENTRIES = 20;

/** What must hold at any time while the network and all processes work, whatever is called. */
export class Watch {
  /** The servers whose `restore` runs. */
  readonly restoring = new Set<Computer>();
  readonly #operator: Operator;
  readonly #victim: Computer | null;
  readonly #command: string;
  /** For each server, the commit indexes that it has not applied, and when they were seen. */
  readonly #unapplied = new Map<Computer, { index: number; at: number }[]>();
  /** The indexes of this watch's commands. */
  readonly #indexes: number[] = [];
  readonly #commands = { sent: 0, quick: 0 };
  #ledAt: number;

  /**
   * @param victim the server whose state machine is slow or hangs, if there is one
   * @param characters the length of the values to write
   */
  constructor(operator: Operator, victim: Computer | null, characters: number) {
    this.#operator = operator;
    this.#victim = victim;
    this.#command = encodeCommand({
      operation: { type: "put", key: "load", value: "x".repeat(characters) },
    });
    this.#ledAt = operator.world.clock.now;
    for (const { installed } of operator.members) installed.clear();
  }

  /** Sends the leader one command. */
  write(leader: Computer): void {
    const { world } = this.#operator;
    const { process, server, id } = leader;
    if (process === null || server === null) return;
    const [begunAt, isHealthy] = [world.clock.now, leader !== this.#victim];
    if (isHealthy) this.#commands.sent++;
    void world.clock.call(process, async () => {
      const outcome = await server.execute(this.#command);
      if (outcome.status === "executed") this.#indexes.push(outcome.index);
      if (!isHealthy) return;
      if (world.clock.now - begunAt < ANSWER_MILLISECONDS) this.#commands.quick++;
      if (outcome.status === "unknown")
        world.fail("NothingStarves", `${id} is healthy, and drops a command: ${outcome.reason}`);
    });
  }

  look(): void {
    const { world, members } = this.#operator;
    for (const computer of members)
      if (computer.server !== null) this.#lookAt(computer, computer.server);
    if (world.clock.now - this.#ledAt > LEADERLESS_MILLISECONDS) {
      world.fail("NoNeedlessElections", "the operations leave a healthy majority without a leader");
    }
  }

  /** Called when the operations are over. */
  expectProgress(): void {
    const { sent, quick } = this.#commands;
    if (sent < 2 * LATE_ENTRIES || 2 * quick >= sent) return;
    this.#operator.world.fail(
      "NothingStarves",
      `healthy leaders answer only ${quick} of ${sent} commands in time`,
    );
  }

  /** Without one, a server that is behind is the best that clients can get. */
  #hasHealthyVoterBeside(server: NodeServer): boolean {
    const { id: own, members } = server.members();
    return members.some(
      ({ id, role, change }) =>
        role === "voter" && change === undefined && id !== own && id !== this.#victim?.id,
    );
  }

  #lookAt(computer: Computer, server: NodeServer): void {
    const { world, members } = this.#operator;
    const { now } = world.clock;
    const { id, role, notReady, currentTerm, commitIndex, lastApplied, snapshotIndex } =
      server.status();
    if (role === "Leader") this.#ledAt = now;
    const seen = [...(this.#unapplied.get(computer) ?? []), { index: commitIndex, at: now }];
    const done = Math.max(lastApplied, snapshotIndex);
    const unapplied = seen.filter(({ index }) => index > done);
    this.#unapplied.set(computer, unapplied);
    const since = unapplied[0]?.at ?? now;
    const fail = (what: string) => world.fail("SlowMachinesAreNoticed", `${id} ${what}`);
    const behind = `although its state machine is ${now - since} ms behind`;
    if (notReady === undefined && this.restoring.has(computer)) fail("is ready during its restore");
    if (now - since > BEHIND_MILLISECONDS.ready) {
      if (notReady === undefined && this.#hasHealthyVoterBeside(server))
        fail(`is ready, ${behind}`);
      if (world.stream("watch").happens(50) && !showsBacklog(server))
        fail(`has healthy metrics, ${behind}`);
    }
    if (computer === this.#victim && role === "Leader" && members.length > 1) {
      if ((computer.electedAt ?? 0) - since > BEHIND_MILLISECONDS.elected)
        fail(`is elected, ${behind}`);
      if (now - since > BEHIND_MILLISECONDS.leads) fail(`still leads, ${behind}`);
    }
    const entries = this.#indexes.filter((index) => index > done && index <= commitIndex).length;
    const { maxCharacters = Infinity, snapshotBytes = Infinity } = computer.limits ?? {};
    if ((entries - LATE_ENTRIES) * this.#command.length > maxCharacters) {
      world.fail("LogsStayBounded", `${id} keeps ${entries} long commands for its state machine`);
    }
    // The log is in memory too. A leader keeps twice the usual growth for a follower.
    const applied = this.#indexes.filter((index) => index > snapshotIndex && index <= done).length;
    if ((applied - LATE_ENTRIES) * this.#command.length > 2 * snapshotBytes) {
      world.fail("LogsStayBounded", `${id} keeps ${applied} long, applied commands in its log`);
    }
    if (computer !== this.#victim && (computer.installed.get(currentTerm) ?? 0) > 2) {
      world.fail("NothingStarves", `${id} installs one snapshot after another`);
    }
  }
}

function showsBacklog(server: NodeServer): boolean {
  const metric = server.metrics().find(({ name }) => name === "lockstep_backlog_seconds");
  return (metric?.samples[0]?.value ?? 0) > 1;
}
