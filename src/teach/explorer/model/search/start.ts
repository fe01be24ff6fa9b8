/** Where a search begins: the steps that led there, and what may still arrive. */

import type { ServerId } from "../../../../core/index.ts";
import type { TraceMessage } from "../../../../trace/format.ts";
import type { Planned } from "../move.ts";
import { isCut } from "../network.ts";
import { stepsOf } from "../path.ts";
import { frameOf, type Session } from "../session.ts";

export interface Start {
  /** A result continues from this session. */
  readonly session: Session;
  readonly servers: readonly ServerId[];
  /** Each with the rule that was forgotten when it was taken. */
  readonly steps: readonly (Planned & { readonly forgotten: string | null })[];
  /** The messages in flight that are not held back. */
  readonly inFlight: readonly TraceMessage[];
  readonly down: ReadonlySet<ServerId>;
  /** Whether a partition keeps two servers apart. */
  readonly isCut: (from: ServerId, to: ServerId) => boolean;
}

/** The start at the current position of a session. */
export function startAt(session: Session): Start {
  const { path, position, spec } = session;
  const { network } = frameOf(session);
  const steps = stepsOf(path, 1, position).flatMap((step) => {
    const message = step.received;
    const { move, forgotten } = path.at(step.position);
    if (move?.kind !== "step") return [];
    return { choice: move.choice, message, forgotten: forgotten?.rule ?? null };
  });
  const { down, inFlight } = network;
  return {
    session,
    servers: spec.servers,
    steps,
    inFlight: inFlight.filter(({ isHeld }) => !isHeld).map(({ message }) => message),
    down,
    isCut: (from, to) => isCut(network, from, to),
  };
}
