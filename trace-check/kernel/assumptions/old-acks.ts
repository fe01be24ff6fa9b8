/**
 * After a late start, a commit may rest on acknowledgements from before its leader's first line. No
 * line confirms those, so the verdict names them. Nothing here rejects a certificate.
 */
import type { Context } from "../entries.ts";
import type { Host } from "../host.ts";
import type { SpecMessage } from "../spec-message.ts";
import type { Assumed } from "../verdict.ts";

/** What one follower has acknowledged in one term: before its leader's first line, and since. */
interface Acknowledged {
  readonly from: number;
  readonly term: number;
  old: number;
  logged: number;
  /** The highest commit between the two. */
  counted: number;
}

export class OldAcks {
  readonly #all: Acknowledged[] = [];
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  receive({ from, term, index }: SpecMessage, leader: Host): void {
    const when = leader.lastLine < 0 ? "old" : "logged";
    const known = this.#all.find((it) => it.from === from && it.term === term);
    if (known !== undefined) known[when] = Math.max(known[when], index);
    else if (when === "old") this.#all.push({ from, term, old: index, logged: 0, counted: 0 });
  }

  /** A leader has committed, within the trace. */
  commit(leader: number): void {
    const { spec } = this.#context;
    const [term, index] = [spec.of("currentTerm", leader), spec.of("commitIndex", leader)];
    for (const it of this.#all)
      if (it.term === term && it.logged < index && index <= it.old) it.counted = index;
  }

  list(): NonNullable<Assumed["acknowledgements"]> {
    const { servers, omitted } = this.#context.reader;
    const names = [...servers.keys()];
    return this.#all
      .filter(({ counted }) => counted > 0)
      .map(({ from, counted }) => [names[from - 1] as string, omitted.expand(counted)]);
  }
}
