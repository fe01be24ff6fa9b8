/** How an event of a trace logs the parameters of its action. */
import {
  ACTION,
  ACTIONS,
  type ActionName,
  type MessageName,
  type ParameterName,
} from "./generated.ts";

/** The fields of an event that depend on its action, and what they may be. */
export interface EventFields {
  /** The id of the message that the action handles. */
  readonly received?: "id";
  readonly command?: "command";
  readonly configuration?: "configuration";
  readonly index?: "natural" | "positive";
  readonly round?: "positive";
}

const FIELDS: Readonly<Record<ParameterName, EventFields>> = {
  m: { received: "id" },
  command: { command: "command" },
  index: { index: "positive" },
  // A read is identified by the index and the round that it waits for.
  read: { index: "natural", round: "positive" },
  next: { command: "command", configuration: "configuration" },
  // These are taken from the message that is sent to the peer.
  p: {},
  prevLogIndex: {},
  count: {},
};

/** The results that an event logs besides its parameters, because no logged variable has them. */
const RESULTS: Readonly<Partial<Record<ActionName, ParameterName>>> = { ReadRequest: "read" };

/** The fields that events of an action have, besides those that every event may have. */
export function fieldsOfEvent(action: string, parameters: readonly string[]): EventFields {
  const result = Object.entries(RESULTS).find(([name]) => name === action)?.[1];
  const logged = [...parameters, ...(result === undefined ? [] : [result])];
  return Object.assign(
    {},
    ...logged.map((parameter) => {
      const fields = Object.entries(FIELDS).find(([name]) => name === parameter)?.[1];
      if (fields !== undefined) return fields;
      throw new RangeError(
        `src/trace/protocol/events.ts does not say how an event logs ${parameter}.`,
      );
    }),
  );
}

export const EVENT_FIELDS = Object.fromEntries(
  ACTIONS.map((action) => [action, fieldsOfEvent(action, ACTION[action].parameters)]),
) as Readonly<Record<ActionName, EventFields>>;

/**
 * The type of the one message that an action sends to its peer; null for an action without a peer.
 * That message gives the action's parameters.
 */
export function messageToPeer(action: ActionName): MessageName | null {
  const { parameters, sends } = ACTION[action];
  return parameters.includes("p") ? (sends[0] ?? null) : null;
}
