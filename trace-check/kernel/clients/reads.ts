/** The reads of clients. Each answer is a step of SafeClients, whose guards require evidence. */

import type { ReadAnswer, StatusName } from "../certificate.ts";
import type { Context } from "../entries.ts";
import { natural } from "../read/json.ts";
import { Recent } from "../recent.ts";
import { fieldOf, itemsOf, record, setOf, type Value } from "../spec.ts";
import { leaveUnreadIfLower } from "../state.ts";
import { need, reject } from "../verdict.ts";

const timeOf = fieldOf("time");

export class Reads {
  /** By server and time. */
  readonly #statuses = new Recent<string, Value>();
  readonly #reads = new Recent<string, Value>();
  readonly #context: Context;
  #hasStatus = false;

  constructor(context: Context) {
    this.#context = context;
  }

  forget(): void {
    this.#statuses.forget(() => false);
    this.#reads.forget(() => false);
  }

  /** How many statuses a server has taken. */
  timeAt(server: number): number {
    return itemsOf<number>(this.#context.spec.clock(server))[server - 1] as number;
  }

  /** Takes a step of the certificate that records a server's status. */
  takeStatus(action: "TakeStatus" | "BeginRead", server: number, earlierTermsEnd: number): void {
    const { spec } = this.#context;
    need(earlierTermsEnd <= spec.lastIndex(server), "a status names an entry that its log lacks");
    const after = spec.takeForClients(action, server, [earlierTermsEnd]);
    const status = itemsOf(after.statuses)[0] as Value;
    const name = `${server},${timeOf(status)}`;
    this.#statuses.set(name, status);
    this.#hasStatus = true;
    if (action === "BeginRead") this.#reads.set(name, itemsOf(after.reads)[0] as Value);
  }

  /** A server receives a message, which carries the clock that its sender had. */
  hear(server: number, clock: Value): void {
    const { spec } = this.#context;
    if (!this.#hasStatus) return;
    const own = itemsOf<number>(spec.clock(server));
    if (itemsOf<number>(clock).every((time, peer) => time <= (own[peer] as number))) return;
    const stamp = record({ clock });
    spec.takeForClients("Hear", server, [stamp], { stamps: setOf([stamp]) });
  }

  /**
   * A server answers a read from the state after this index.
   *
   * @param askedAt for each server that got the request: how many statuses it had taken by then
   * @param applied an upper bound for the index that its state machine has applied
   */
  answer(
    server: number,
    index: number,
    askedAt: ReadonlyMap<number, number>,
    applied: number,
    step: ReadAnswer,
  ): void {
    const { spec, entries, reader } = this.#context;
    const { action, read, leader, evidence } = step;
    need(
      action === "AnswerRead" || action === "AnswerReadByEntry",
      "no such action answers a read",
    );
    const find = (all: Recent<string, Value>, [at, time]: StatusName) =>
      all.get(`${at},${time}`) ?? reject("the certificate names a status that no step has taken");
    const args = [
      find(this.#reads, read),
      find(this.#statuses, leader),
      natural(step.index, "an index"),
    ];
    need(
      read[1] > (askedAt.get(read[0]) ?? Number.POSITIVE_INFINITY),
      "a read begins before its request",
    );
    // The guards require only that some statuses exist. So a subset never enables more.
    const statuses = setOf(evidence.map((name) => find(this.#statuses, name)));
    spec.takeForClients(action, server, args, { statuses });
    need(index <= step.index, "the spec serves a read from an earlier state than the trace");
    leaveUnreadIfLower("the index of a read", index, step.index, reader);
    for (let later = Math.min(index, applied) + 1; later <= step.index; later++)
      if (!entries.isEmpty(spec.entry(server, later))) reject(`a read does not see entry ${later}`);
  }
}
