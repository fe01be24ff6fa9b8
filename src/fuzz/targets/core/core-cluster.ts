/** Our own core under the scheduler of the search. */

import type { Message, Server } from "../../../core/index.ts";
import { Random, scatter } from "../../../support/random.ts";
import type { Reached } from "../../engine/corpus.ts";
import type { FaultCounts } from "../../moves/faults.ts";
import { isOfCore } from "../../moves/kinds.ts";
import type { Move } from "../../moves/move.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { Plan } from "../../moves/planner.ts";
import type { ScheduledCluster, ServerView } from "../../moves/scheduler/cluster.ts";
import { Scheduler } from "../../moves/scheduler/scheduler.ts";
import type { Host } from "./host.ts";
import { stallWrite } from "./stalled-write.ts";
import type { World } from "./world.ts";

/** In thousandths. The scenario elects a leader, so most runs must recover without its help. */
const STALLED_WRITE_RATE = 250;

/**
 * Makes the moves of a plan, up to the end of the faults.
 *
 * @param record gets each move before it is made, so it also gets a move that never ends
 */
export function makePlannedMoves(
  world: World,
  plan: Plan,
  record: (move: Move) => void,
  isStopped: () => boolean,
): { readonly faults: FaultCounts; readonly reached: Reached } {
  const cluster = new CoreCluster(world, plan, record);
  const { scheduler } = cluster;
  const isRunning = () => world.violation === null && !isStopped();
  for (const move of plan.start.moves) if (isRunning()) cluster.repeat(move);
  // The schedule has its own `answer` moves. The answers that it has not delivered are lost.
  world.takeAnswered();
  scheduler.addMoves(plan.newMoves);
  while (isRunning() && scheduler.round()) cluster.answerClients();

  // The scheduler does not see these last moves, so no later run begins with them.
  const random = new Random(scatter(plan.choices, 1));
  if (plan.newMoves > 0 && random.happens(STALLED_WRITE_RATE)) {
    stallWrite(world, random, plan.start.parameters.clients, (move) => {
      if (!isRunning()) return;
      record(move);
      world.apply(move);
    });
  }
  return scheduler;
}

class CoreCluster implements ScheduledCluster<Message> {
  readonly has = isOfCore;
  readonly electionTicks = 0;
  readonly hasLateWrites: boolean;
  readonly hasLateApplies: boolean;
  readonly scheduler: Scheduler<Message>;
  readonly #world: World;
  readonly #parameters: SimulationParameters;
  readonly #random: Random;
  readonly #record: (move: Move) => void;

  constructor(world: World, { start, choices }: Plan, record: (move: Move) => void) {
    const { parameters } = start;
    this.#world = world;
    this.#parameters = parameters;
    // Another seed than the scheduler's, so that the two do not draw the same numbers.
    this.#random = new Random(~choices);
    this.#record = record;
    this.hasLateWrites = parameters.persistDelay > 0;
    this.hasLateApplies = parameters.executionDelay > 0;
    this.scheduler = new Scheduler(this, parameters, choices);
  }

  view(server: number): ServerView {
    return viewOf(this.#world.hosts[server] as Host);
  }

  /**
   * Makes a move of the scheduler in our own core, whose names for a write and an apply are
   * `persist` and `execute`.
   */
  makeMove(move: Move): boolean {
    const random = this.#random;
    if (move.type === "flush") return this.repeat({ type: "persist", server: move.server });
    if (move.type === "apply")
      return this.repeat({
        type: "execute",
        server: move.server,
        entries: random.pick([1, 2, 100]),
      });
    if (move.type !== "crash")
      return this.repeat("held" in move ? { ...move, held: this.hasLateWrites } : move);
    const pending = this.#world.hosts[move.server]?.pending.length ?? 0;
    return this.repeat({ ...move, survive: random.below(pending + 1) });
  }

  deliver(message: Message): boolean {
    const move = this.#world.messages?.deliveryOf(message, this.hasLateWrites);
    return move !== undefined && this.repeat(move);
  }

  fieldsOf(message: Message): object {
    return message;
  }

  answerClients(): void {
    for (const client of this.#world.takeAnswered()) {
      if (this.#random.happens(this.#parameters.answerLossRate)) this.scheduler.faults.answerLost++;
      else this.repeat({ type: "answer", client });
    }
  }

  /** Makes a move unchanged, and reports it to the scheduler. */
  repeat(move: Move): boolean {
    const world = this.#world;
    let received: Message | undefined;
    let server = "server" in move ? move.server : 0;
    if (move.type === "deliver") {
      received = world.messages?.find(move.from, move.to, move.message, move.age) ?? undefined;
      server = move.to;
    }
    // The message was looked up first, because the move may send others and so change its age.
    this.#record(move);
    const isMade = world.apply(move);
    this.scheduler.observe({
      server,
      move,
      received,
      sent: world.takeSent(),
    });
    return isMade;
  }
}

function viewOf({ server, disk, pending, executed, isBehind }: Host): ServerView {
  return {
    isUp: server !== null,
    role: server?.role ?? "Follower",
    term: server?.currentTerm ?? disk.head.currentTerm,
    lastIndex: server?.log.lastIndex ?? disk.log.length,
    commitIndex: server?.commitIndex ?? 0,
    applied: executed,
    snapshotIndex: server?.snapshotIndex ?? 0,
    // One move persists all pending steps.
    pendingWrites: Math.min(1, pending.length),
    pendingApplies: isBehind ? 1 : 0,
    voters: server === null ? [] : nextVotersOf(server),
    learners: server?.configuration.learners ?? [],
    membership: server === null ? "voter" : membershipOf(server),
    change: server === null ? "none" : changeOf(server),
    unappliedChanges:
      server?.log.configurations.filter(({ index }) => index > executed).length ?? 0,
  };
}

/** In a joint configuration, an old voter may be a learner already. */
function nextVotersOf({ configuration: { voters, newVoters } }: Server): readonly string[] {
  return newVoters.length > 0 ? newVoters : voters;
}

function membershipOf(server: Server): ServerView["membership"] {
  const { id } = server;
  const { voters, learners } = server.configuration;
  if (nextVotersOf(server).includes(id)) return "voter";
  if (voters.includes(id)) return "leaving";
  return learners.includes(id) ? "learner" : "outside";
}

function changeOf({ log, commitIndex, configuration }: Server): ServerView["change"] {
  if (configuration.newVoters.length > 0) return "joint";
  return (log.configurations.at(-1)?.index ?? 0) > commitIndex ? "appended" : "none";
}
