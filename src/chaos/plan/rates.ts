/** How often each fault happens. Each run draws its own rates, because one mix would hide some bugs. */
import type { Random } from "../../support/random.ts";

/** Each number is a chance in percent. */
export interface Rates {
  /** Only a long term has late messages of that same term. */
  readonly sparesLeader: boolean;
  /** Of a command before a wait. Short logs keep old entries uncommitted, and long ones need snapshots. */
  readonly propose: number;
  /** Of each offered step before a wait. */
  readonly offer: number;
  /** Of a restart just after a new term. The server may just have voted. */
  readonly bounce: number;
  /** Of cutting off a new leader at its first request. That leaves entries to be replaced. */
  readonly ambush: number;
  /** Of cutting off a new candidate, so that a rival gets the same term. */
  readonly contest: number;
  readonly loss: number;
  readonly copy: number;
  /** A late message stalls an ordered link, so such links have few. */
  readonly late: number;
  /** Of a failure in the first write after a message. Later writes fail more often. */
  readonly failedWrite: number;
  /** Of a slow write, during which the server's other threads go on. */
  readonly slowWrite: number;
  /** Of a crash between two writes, at a server whose entries are being replaced. */
  readonly tear: number;
  /** Of a loss of power in place of an orderly stop. */
  readonly unplug: number;
  /** Of a scenario in place of a phase. Single faults almost never add up to one. */
  readonly scenario: number;
}

/** Draws the rates of one run. */
export function chooseRates(random: Random, isOrdered: boolean): Rates {
  return {
    sparesLeader: happens(random, 20),
    propose: random.pick([5, 15, 40]),
    offer: random.pick([2, 5, 15]),
    bounce: random.pick([0, 10, 40]),
    ambush: random.pick([0, 30, 60]),
    contest: random.pick([0, 20, 50]),
    loss: random.pick([0, 0, 3, 10]),
    copy: random.pick([3, 10, 20]),
    late: random.pick(isOrdered ? [0, 1, 3] : [0, 3, 10, 20]),
    failedWrite: random.pick([0, 1, 1, 4]),
    slowWrite: random.pick([0, 2, 10]),
    tear: random.pick([0, 80]),
    unplug: random.pick([30, 90]),
    scenario: random.pick([0, 25, 60]),
  };
}

/** True with this chance. */
export function happens(random: Random, percent: number): boolean {
  return random.happens(10 * percent);
}
