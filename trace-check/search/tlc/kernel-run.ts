/**
 * Records what the kernel does with the compiled spec, so that TLC can repeat it. TLC takes each
 * step, and must have each value that the kernel has compared with a line. A verdict that TLC
 * confirms therefore does not rest on our compiler.
 */

import { fieldOf, type Observer, record, tuple, type Value } from "../../kernel/spec.ts";
import type { SafeRun } from "../steps/engine.ts";

interface Step {
  readonly action: string;
  readonly server: number;
  readonly args: readonly Value[];
  /** The position of the step that sent its message, from 1. 0 if it uses none. */
  readonly uses: number;
}

const clockOf = fieldOf<Value>("clock");
const serverOf = fieldOf("server");
const timeOf = fieldOf("time");

export class KernelRun implements Observer {
  readonly #steps: Step[] = [];
  readonly #sentAt = new Map<Value | undefined, number>();
  /** By server: the values that TLC checks already, since that server's last step. */
  readonly #checked = new Map<number, Set<string>>();
  #size = 0;
  #header: Value = false;

  begin(size: number, dialect: Value, start: Value): void {
    this.#size = size;
    this.#header = record({ dialect, start });
  }

  step(action: string, server: number, all: readonly Value[], sent: Value | undefined): void {
    const uses = this.#sentAt.get(all[0]) ?? 0;
    this.#steps.push({
      action,
      server,
      args: forTlc(action, uses === 0 ? all : all.slice(1)),
      uses,
    });
    this.#checked.delete(server);
    if (sent === undefined) return;
    this.#sentAt.set(sent, this.#steps.length);
    this.read("sent", server, 0, sent);
  }

  read(variable: string, server: number, index: number, value: Value): void {
    const checked = this.#checked.getOrInsertComputed(server, () => new Set());
    if (checked.has(`${variable} ${index}`)) return;
    checked.add(`${variable} ${index}`);
    this.#steps.push({ action: "HasValue", server, args: [variable, index, value], uses: 0 });
  }

  /** The steps for spec/traces/TraceSafeRaft.tla. TLC must allow all of them. */
  run(name: string): SafeRun {
    const lastUse = new Map(this.#steps.map(({ uses }, position) => [uses, position]));
    const steps = this.#steps.map(({ action, server, args, uses }, position) => {
      const isLast = uses > 0 && lastUse.get(uses) === position;
      // In the order of STEP_FIELDS.
      return [action, server, tuple(args), uses, isLast, lastUse.has(position + 1), tuple([])];
    });
    return {
      name,
      servers: this.#size,
      header: this.#header,
      steps,
      allowed: steps.length,
      waived: [],
    };
  }
}

/** TLC looks up stamps, reads and statuses in its own complete sets. */
function forTlc(action: string, args: readonly Value[]): readonly Value[] {
  const [first, second, index] = args as [Value, Value, Value];
  if (action === "Hear") return [clockOf(first)];
  if (!action.startsWith("AnswerRead")) return args;
  return [serverOf(first), timeOf(first), serverOf(second), timeOf(second), index];
}
