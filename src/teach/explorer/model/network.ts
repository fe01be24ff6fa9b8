/**
 * The network on the stage. The spec has no such state: it lets a sent message arrive at any time,
 * any number of times. This records what happens to each message in one execution.
 */
import type { ServerId } from "../../../core/index.ts";
import type { TraceMessage } from "../../../trace/format.ts";

/** A message on its way. */
export interface Envelope {
  readonly message: TraceMessage;
  readonly copies: number;
  /** Whether it is delayed until the user releases it. */
  readonly isHeld: boolean;
  /** In a recorded trace: nobody receives it. */
  readonly isLost?: boolean;
}

export interface Network {
  /** In the order in which they were sent. */
  readonly inFlight: readonly Envelope[];
  /** Servers that are down: they take no step until they restart. */
  readonly down: ReadonlySet<ServerId>;
  /** The groups of a partition; null if there is none. */
  readonly groups: readonly (readonly ServerId[])[] | null;
}

export const EMPTY_NETWORK: Network = { inFlight: [], down: new Set(), groups: null };

/** Whether a partition keeps two servers apart. */
export function isCut(network: Network, from: ServerId, to: ServerId): boolean {
  const { groups } = network;
  return groups?.some((group) => group.includes(from) && !group.includes(to)) ?? false;
}

export function envelopeOf(network: Network, id: string | null): Envelope | undefined {
  return network.inFlight.find(({ message }) => message.id === id);
}

/**
 * The network after a step. One copy of the received message is gone, and the sent ones are added.
 */
export function afterStep(
  network: Network,
  received: string | null,
  sent: readonly TraceMessage[],
): Network {
  const left = received === null ? network : afterFault(network, "drop", received);
  const added = sent.map((message) => ({ message, copies: 1, isHeld: false }));
  return { ...left, inFlight: [...left.inFlight, ...added] };
}

/** What each fault changes of a message on its way. */
const FAULTS = {
  drop: ({ copies }: Envelope) => ({ copies: copies - 1 }),
  duplicate: ({ copies }: Envelope) => ({ copies: copies + 1 }),
  hold: () => ({ isHeld: true }),
  release: () => ({ isHeld: false }),
};

/** The network after a fault on a message. A message without copies is removed. */
export function afterFault(network: Network, kind: keyof typeof FAULTS, id: string): Network {
  const inFlight = network.inFlight
    .map((each) => (each.message.id === id ? { ...each, ...FAULTS[kind](each) } : each))
    .filter(({ copies }) => copies > 0);
  return { ...network, inFlight };
}

export function withDown(network: Network, server: ServerId, isDown: boolean): Network {
  const down = new Set(network.down);
  if (isDown) down.add(server);
  else down.delete(server);
  return { ...network, down };
}
