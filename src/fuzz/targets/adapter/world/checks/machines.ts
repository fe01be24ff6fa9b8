import { isDeepStrictEqual } from "node:util";
import { contrast } from "../../../../../support/contrast.ts";
import { excerpt } from "../../../../../support/text.ts";
import type { Violation } from "../../../../moves/violation.ts";
import { writeExactly } from "../../protocol/protocol.ts";
import type { AdapterHost } from "../host.ts";

const MAX_MACHINE_LENGTH = 300;

/**
 * Compares the servers' state machines. This finds wrong contents of a snapshot, which the checker
 * cannot see.
 *
 * For example, s1 shows `"machine":{"x":1}` after entry 4. If s2 installs a snapshot up to entry 4
 * and shows `{}`, the run fails by `StateMachinesAgree`.
 */
export class StateMachines {
  /** By applied index: the first server that showed its state machine there. */
  readonly #first = new Map<number, { readonly id: string; readonly machine: unknown }>();

  compare({ id, applied }: AdapterHost, machine: unknown): Violation | null {
    const first = this.#first.get(applied);
    if (first === undefined) {
      this.#first.set(applied, { id, machine });
      return null;
    }
    if (isDeepStrictEqual(first.machine, machine)) return null;
    const texts = contrast(writeExactly(machine), writeExactly(first.machine), MAX_MACHINE_LENGTH);
    const [actual, expected] = texts.map((text) => excerpt(text));
    const explanation = `after entry ${applied} the state machine of ${id} is ${actual}, but that of ${first.id} was ${expected}`;
    return { property: "StateMachinesAgree", explanation };
  }
}
