/** Chooses the moves of one run. */

import type { Reached } from "../../engine/corpus.ts";
import { serverIndexOf } from "../cluster.ts";
import type { FaultCounts } from "../faults.ts";
import type { Envelope } from "../network.ts";
import { actAtRandom, workingLeader } from "./choosing.ts";
import type { MadeMove, Minority, ScheduledCluster } from "./cluster.ts";
import { act, ask, endPartition } from "./decisions.ts";
import type { SchedulerParameters } from "./fault-profile.ts";
import { drawScenario } from "./fault-scenarios.ts";
import { flow } from "./flow.ts";
import { hashOf } from "./hash.ts";
import { releaseLate } from "./late-messages.ts";
import { Reactions } from "./reactions.ts";
import { RunState } from "./run-state.ts";

/** A cluster in which no move is possible must not keep a run from ending. */
const MAX_ROUNDS_PER_MOVE = 10;
/** During a fault scenario, the rate of other decisions is multiplied by this. */
const CALM_IN_A_SCENARIO = 0.15;
/** A stretch of faults may be this much longer, if its fault scenario needs that. */
const MOVES_TO_END_A_SCENARIO = 150;
/** After a schedule, only this many of the last messages can still be in flight. */
const STILL_IN_FLIGHT = 12;
/** In decisions. */
const MAX_HANDICAP = 80;

/**
 * A run goes in rounds. In each, messages arrive and pending work is done. A decision, such as a
 * timeout or a crash, comes when nothing else is left to do, and now and then earlier.
 * Decisions are chosen one by one, or they follow a fault scenario.
 *
 * The moves of a round do not depend on each other's results, so an adapter gets them in one write.
 */
export class Scheduler<Message extends Envelope> {
  readonly #run: RunState;
  /** The servers whose class changed in the last round. */
  #changed: number[] = [];
  readonly #reactions: Reactions;
  /** The number of moves of the run at which this stretch of faults ends. */
  #moveLimit = 0;
  #roundsLeft = 0;

  constructor(cluster: ScheduledCluster<Message>, parameters: SchedulerParameters, seed: number) {
    this.#run = new RunState(cluster, parameters, seed);
    this.#reactions = new Reactions(this.#run);
  }

  get faults(): FaultCounts {
    return this.#run.faults;
  }

  get reached(): Reached {
    return this.#run.features.reached;
  }

  /** Call it after every move, also after those of a schedule with which the run begins. */
  observe(made: MadeMove<Message>): void {
    const { server, move, received, sent = [], coverage = [] } = made;
    const features = this.#run.features;
    const tracked = received && this.#run.mail.trackedOf(received);
    // The first start of a server has no move. Features are noted with this count, so it comes
    // first.
    if (move !== null) features.moves++;
    // `inputOf` must see the link before `noteArrival` records this message on it.
    if (tracked !== undefined) {
      features.noteInput(server, this.#run.mail.inputOf(tracked, features.viewOf(server).term));
      this.#run.mail.noteArrival(tracked);
    } else if (move !== null) {
      const isRepeatedRead = move.type === "read" && move.again;
      features.noteInput(server, hashOf(isRepeatedRead ? "readAgain" : move.type));
      if (move.type === "change") this.#run.faults.memberChange++;
      if (move.type === "stop") this.#run.faults.crash++;
      if (move.type === "crash" || move.type === "restart" || move.type === "handover")
        this.#run.faults[move.type]++;
    }
    // The mark passes from a read to its messages, and from those to their replies.
    const followsRead = tracked?.followsRead ?? move?.type === "read";
    for (const message of sent)
      this.#run.mail.send(message, this.#run.cluster.fieldsOf(message), followsRead);
    for (const name of coverage) features.noteCoverage(name);
    // `noteState` replaces this view.
    const before = features.viewOf(server);
    if (features.noteState(made, this.#run.cluster.view(server))) this.#changed.push(server);
    this.#reactions.note(server, before, tracked !== undefined);
  }

  /**
   * Makes or queues the moves of one round, which may have none.
   *
   * @returns false once this stretch of faults is over. `addMoves` begins the next
   */
  round(): boolean {
    const isInScenario = this.#run.scenario.length > 0;
    if (this.#run.ending !== null || this.#roundsLeft-- <= 0) return false;
    if (this.#run.features.moves >= this.#moveLimit + (isInScenario ? MOVES_TO_END_A_SCENARIO : 0))
      return false;
    const random = this.#run.random;
    const calm = isInScenario ? CALM_IN_A_SCENARIO : 1;
    const interruptRate = calm * this.#run.profile.interruptRate;
    const changed = this.#changed;
    this.#changed = [];
    this.#run.busy.clear();
    for (const move of this.#run.agenda.splice(0)) this.#run.makeMove(move);
    // A move that must wait again is back on the agenda. No new decision may overtake it.
    if (this.#run.agenda.length > 0) return true;
    this.#reactions.act();
    const { chained } = this.#run;
    if (chained !== null && random.happens(500)) actAtRandom(this.#run, chained);
    else if (random.happens(interruptRate)) actAtRandom(this.#run);
    for (const server of new Set(changed)) releaseLate(this.#run, server);
    const hasFlow = flow(this.#run);
    // Taken before the commands of the load, which would make a server busy.
    const isQuiet = !hasFlow && this.#run.busy.size === 0;
    if (random.happens(this.#run.profile.loadRate)) {
      for (const leader of this.#run.leaders()) ask(this.#run, leader);
    }
    // Only a quiet round leads to the next step of a scenario, or else to a new decision.
    if (!isQuiet) return true;
    if (this.#followScenario()) return true;
    do actAtRandom(this.#run);
    while (random.happens(interruptRate));
    return true;
  }

  /** Takes the next step of a scenario, or may begin one. @returns whether there was a step */
  #followScenario(): boolean {
    const run = this.#run;
    const beginsScenario =
      run.scenario.length === 0 && run.random.happens(run.profile.scenarioRate);
    const leader = beginsScenario ? workingLeader(run) : undefined;
    if (leader !== undefined) {
      run.scenario = drawScenario(run, leader);
      run.chained = null;
    }
    const step = run.scenario.shift();
    step?.();
    return step !== undefined;
  }

  /**
   * Continues after a schedule or a phase without faults, with a new fault profile. The next rounds
   * add about `count` moves.
   */
  addMoves(count: number): void {
    // Taken first, because `changeProfile` ends the scenario. The faults of an unfinished scenario
    // would last very long, so they are ended below.
    const wasInScenario = this.#run.scenario.length > 0 || this.#run.ending !== null;
    this.#run.changeProfile();
    const { hasScenarios } = this.#run.profile;
    if (wasInScenario || hasScenarios) endPartition(this.#run);
    this.#moveLimit = this.#run.features.moves + (hasScenarios ? 2 * count : count);
    this.#roundsLeft = MAX_ROUNDS_PER_MOVE * count;
    const mail = this.#run.mail;
    // Moves that the scheduler did not choose leave all their messages in `inFlight`, and all their
    // changes in `#changed`. Only the latest are still of interest.
    const recent = mail.inFlight.slice(-STILL_IN_FLIGHT).filter(({ hasArrived }) => !hasArrived);
    for (const tracked of mail.inFlight) if (!recent.includes(tracked)) mail.keep(tracked);
    mail.inFlight = recent;
    this.#changed = this.#changed.slice(-1);
    this.#reactions.forget();
    this.#run.agenda.length = 0;
    for (const server of this.#run.servers) {
      const { isUp, pendingWrites, pendingApplies } = this.#run.view(server);
      const staysDown = !isUp && !hasScenarios && this.#run.random.happens(500);
      this.#run.downtimeEnds[server] = staysDown ? this.#run.endOfFault() : 0;
      if (hasScenarios || wasInScenario) {
        this.#run.writesResume[server] = 0;
        this.#run.appliesResume[server] = 0;
        continue;
      }
      if (pendingWrites > 0 && this.#run.random.happens(300))
        this.#run.writesResume[server] = this.#run.endOfFault();
      if (pendingApplies > 0 && this.#run.random.happens(300))
        this.#run.appliesResume[server] = this.#run.endOfFault();
    }
    const { handicap } = this.#run.profile;
    if (handicap !== null && count > 0) act(this.#run, handicap, this.#run.focus, MAX_HANDICAP);
  }

  /** Whether the faults should end now, so that progress is checked from a transient state. */
  endsEarly(): boolean {
    return this.#changed.length > 0 && this.#run.random.happens(this.#run.profile.endingRate);
  }

  /**
   * Chooses which servers stay down when the faults end. It takes one of the `untried` minorities,
   * unless a fault scenario asks for an ending that only another one of `all` gives.
   */
  chooseDown(untried: readonly Minority[], all: readonly Minority[]): Minority {
    const { random, ending } = this.#run;
    const fitsScenario = (down: Minority) => {
      if (ending === "with all servers") return down.length === 0;
      return ending !== null && down.some((id) => this.#run.leaders().includes(serverIndexOf(id)));
    };
    const preferred =
      [untried, all].find((each) => each.some(fitsScenario))?.filter(fitsScenario) ?? untried;
    return random.pick(preferred);
  }
}
