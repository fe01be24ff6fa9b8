/**
 * What the user can do on the stage. A list of moves and the number of servers define an execution.
 * That fits in a link.
 */

import type { Action, ServerId } from "../../../core/index.ts";
import type { ReplayStep, Slice } from "../../../fuzz/replay/take-step.ts";
import type { TraceMessage } from "../../../trace/format.ts";
import { ACTION, EVENT_FIELDS } from "../../../trace/protocol/index.ts";

/** An action of the spec with its parameters. It names its message by id. */
export interface Choice extends Omit<ReplayStep, "received"> {
  /** The id of the message that a Handle... action handles. */
  readonly received: string | null;
}

/** A step that names its message by content, because ids differ between executions. */
export interface Planned {
  readonly choice: Choice;
  readonly message: TraceMessage | null;
}

/** Who forgets a rule: the spec and the code, or the code alone, which then diverges. */
export interface Forgotten {
  readonly rule: string;
  readonly where: "both" | "code";
}

/** The rule that the spec forgets; null for none. */
export function forgottenBySpec(forgotten: Forgotten | null): string | null {
  return forgotten?.where === "both" ? forgotten.rule : null;
}

export type Move =
  | { readonly kind: "step"; readonly choice: Choice }
  | { readonly kind: "drop" | "duplicate" | "hold" | "release"; readonly message: string }
  | { readonly kind: "crash"; readonly server: ServerId }
  | { readonly kind: "partition"; readonly groups: readonly (readonly ServerId[])[] }
  | { readonly kind: "heal" }
  | { readonly kind: "forget"; readonly forgotten: Forgotten | null };

/** A choice. A parameter that its action does not have is null, or 0 if it is a number. */
export function choice(action: Action, server: ServerId, rest: Partial<Choice> = {}): Choice {
  const none = { received: null, command: null, index: 0, round: 0, slice: null, peer: null };
  return { action, server, ...none, ...rest };
}

/** Readers for each kind of parameter that an action may have. */
interface Readers {
  received(): string;
  command(): string;
  index(): number;
  read(): Pick<Choice, "round" | "index">;
  slice(): Slice;
  peer(): ServerId;
}

/**
 * Reads the parameters that an action has. The order matters: a read also has an index, and a slice
 * also has a peer, which the spec calls `p`.
 */
export function parametersBy(action: Action, readers: Readers): Partial<Choice> {
  const { received, command, round, index } = EVENT_FIELDS[action];
  const { parameters } = ACTION[action];
  if (received !== undefined) return { received: readers.received() };
  if (command !== undefined) return { command: readers.command() };
  if (round !== undefined) return readers.read();
  if (index !== undefined) return { index: readers.index() };
  if (parameters.includes("count")) return { slice: readers.slice() };
  return parameters.includes("p") ? { peer: readers.peer() } : {};
}
