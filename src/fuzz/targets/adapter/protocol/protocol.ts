/** The protocol between the simulator and an adapter. docs/reference/adapters.md describes it. */

import { attachMarks, withoutMarks } from "../../../../support/keep-whole.ts";
import { excerpt } from "../../../../support/text.ts";

/** What the simulator asks of one server. If your adapter offers `stop`, give `"stop"` as `Further`. */
export type AdapterRequest<Message = unknown, Disk = unknown, Further extends "stop" = never> = {
  readonly server: string;
} & (
  | {
      readonly do: "start";
      readonly servers: readonly string[];
      /** The last `disk` that this server gave in this run, or null. */
      readonly disk: Disk | null;
      readonly voters?: readonly string[];
      readonly seed?: number;
    }
  | {
      readonly do:
        | "timeout"
        | "heartbeat"
        | "snapshot"
        | "flush"
        | "apply"
        | "tick"
        | "failStorage"
        | Further;
    }
  | { readonly do: "receive"; readonly message: Message }
  | { readonly do: "propose"; readonly command: string; readonly id?: string }
  | { readonly do: "read"; readonly id: string }
  | {
      readonly do: "change";
      readonly voters: readonly string[];
      readonly learners: readonly string[];
      /** With the offer `answersChanges`. */
      readonly id?: string;
    }
  | { readonly do: "handover"; readonly to: string }
);

/** A request to an adapter with any offers. */
export type AnyRequest = AdapterRequest<unknown, unknown, "stop">;

/** What an adapter can do besides the five basic calls. */
export interface AdapterOffers {
  readonly snapshots?: boolean;
  /** When a change of the members takes effect. */
  readonly members?: "append" | "apply";
  readonly handover?: boolean;
  readonly seed?: boolean;
  /** Whether it answers the clients that propose. */
  readonly answers?: boolean;
  /** Whether it serves reads, and what makes them fresh. */
  readonly reads?: "quorum" | "lease";
  readonly writesLater?: boolean;
  readonly appliesLater?: boolean;
  readonly ticks?: boolean;
  /** With `ticks`: the shortest election timeout. The longest may be twice as long. 10 by default. */
  readonly electionTicks?: number;
  /** Whether its storage can be made to fail. */
  readonly storageFails?: boolean;
  /** With `handover`: whether a server that does not lead may be asked too. */
  readonly handoverAnywhere?: boolean;
  /** With `reads`: whether a stable leader serves or rejects each read, so no client must retry. */
  readonly everyRead?: boolean;
  /** With `ticks`: whether it elects a leader although one clock runs at half speed. */
  readonly slowClock?: boolean;
  /** Whether a server can be told to stop. It may then reject its waiting clients. */
  readonly stop?: boolean;
  /** How many fixed voters commit an entry, if not a majority. Each run reads it at its first `start`. */
  readonly commitQuorum?: number;
  /** Whether its pre-votes change no term and no vote, and compare logs. Each `start` says it anew. */
  readonly preVotes?: boolean;
  /** With `preVotes`: whether a leader and its followers reject them. Each `start` says it anew. */
  readonly stickyLeader?: boolean;
  /** With `writesLater`: whether it commits while a minority's disks stall. Each `start` says it anew. */
  readonly stalledDisks?: boolean;
  /** With `members`: whether `change` may have an `id`, which it answers. Each `start` says it anew. */
  readonly answersChanges?: boolean;
  /** Whether a run may have some hundred commands. */
  readonly longSeries?: boolean;
  /** The servers that vote, but neither lead nor apply. Each run reads it at its first `start`. */
  readonly witnesses?: readonly string[];
}

/** An answer to a client: an index, or a rejection. */
export interface ClientAnswer {
  readonly id: string;
  readonly index?: number;
  readonly refused?: boolean;
}

/** What one server did: a line of a handler trace, and what the simulator needs besides. */
export interface AdapterAnswer {
  readonly state?: object;
  readonly sent?: readonly object[];
  readonly applied?: readonly unknown[];
  readonly answered?: readonly ClientAnswer[];
  readonly disk?: unknown;
  readonly pendingWrites?: number;
  readonly pendingApplies?: number;
  readonly coverage?: readonly (number | string)[];
  readonly machine?: unknown;
  /** Only the lab reads it: the data and the replies of a key-value service. */
  readonly service?: unknown;
  readonly timerReset?: boolean;
  /** For the lab: the positions in `sent` of messages that left before their state was saved. */
  readonly sentBeforeSave?: readonly number[];
  readonly error?: string;
  /** After `failStorage`: the server has stopped in this call. That counts as a crash. */
  readonly stopped?: boolean;
  readonly offers?: AdapterOffers;
  /** In the answer to `start`: what the seed has chosen. A counterexample shows it. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** The call in the library's own words, for a counterexample. */
  readonly note?: string;
}

/**
 * A process or a function that holds the servers.
 *
 * It is the only way to the Raft under test. Each call is one event at one server, and its answer
 * says what that server did. For example, `{"do":"timeout","server":"s1"}` is answered with the
 * state of a candidate, and with its RequestVote messages in `sent`. The adapter delivers no
 * message itself.
 */
export interface Adapter {
  /** Sends one line of JSON, and gives the line of the answer. Rejects with an AdapterError. */
  call(call: string): Promise<string>;
  /**
   * Sends several lines at once, which saves the wait for each answer. It may return fewer answers
   * than calls, but at least one. If the last answer is not an error, the other calls were
   * not sent.
   */
  readonly callAll?: (calls: readonly string[]) => Promise<(string | AdapterError)[]>;
  /** Tests `callAll` with copies of a repeatable call. @returns whether batches work */
  tryBatches?(call: string): Promise<boolean>;
  /** Shortens the time for an answer. Null gives it the usual time again. */
  hurry?(seconds: number | null): void;
  /** Ends the process. The next call starts it again. */
  close?(): void;
  /** What it printed since the last call of this method. */
  takeOutput(): Promise<string>;
}

/**
 * The adapter has violated the protocol, or has stopped answering.
 *
 * For example, an answer that is not JSON has no `property`, and gives no verdict on the Raft. A
 * process that exits after its first answer has `NeverExits`, and its run has failed.
 */
export class AdapterError extends Error {
  /** The property that the Raft violates. Null if only the adapter is wrong. */
  readonly property: "NeverExits" | "NeverHangs" | null;

  constructor(message: string, property: AdapterError["property"] = null) {
    super(withoutMarks(message));
    attachMarks(this, message);
    this.name = "AdapterError";
    this.property = property;
  }
}

/** An answer has not come in time. A busy machine can cause this error, and no other. */
export class LateAnswer extends AdapterError {}

/** A time limit or a signal has ended the calls of an adapter. */
export class Interrupted extends Error {}

/** The reverse of `parseJson`, which keeps a large integer exact as a marked string. */
export function writeExactly(value: unknown): string {
  const text = JSON.stringify(value);
  return text.includes("\\u0000") ? text.replace(/"\\u0000#(-?\d{16,})"/g, "$1") : text;
}

/** The error with the call that caused it, and with the adapter's last output. */
export async function withContext(
  error: AdapterError,
  adapter: Adapter,
  call: string,
  where: string,
): Promise<AdapterError> {
  const output = await adapter.takeOutput();
  const last = output === "" ? "" : `\nIts last output:\n${output.replace(/^/gm, "  | ")}`;
  const message = `${error.message}\nThe call, at ${where}: ${excerpt(call)}${last}`;
  // A question stays one.
  if (error.property === null) return Object.assign(error, { message });
  return error instanceof LateAnswer ? new LateAnswer(message) : new AdapterError(message);
}
