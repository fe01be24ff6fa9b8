import { setTimeout as wait } from "node:timers/promises";
import { MAX_UNDER_WAY } from "../../../store/index.ts";
import type { WorkloadClient, WorkloadOptions } from "./clients.ts";

/** The clients of the workload have the numbers from 1. */
const CLIENT_IN_HISTORY = 0;

export interface BurstOptions extends Pick<WorkloadOptions, "history" | "onExecuted"> {
  /** How many commands come at once. */
  readonly commands: number;
  /** Creates a client with this name. It must allow MAX_UNDER_WAY commands in flight. */
  connect(name: string): WorkloadClient;
  /** How long the run takes. */
  readonly seconds: number;
}

/** Long enough that a server cannot execute in one turn all that it commits in one turn. */
const VALUE = "x".repeat(1500);

/** One command in this many is read back as soon as it is answered. */
const READ_EVERY = 10;

/** Bursts are at least this far apart. A long run spreads MAX_BURSTS over its time. */
const MIN_SECONDS = 4;
const MAX_BURSTS = 20;

/**
 * Sends bursts of commands. Committed entries then wait to be executed while reads arrive,
 * snapshots are taken and servers fail. Each command has its own key, so the concurrency does not
 * make the history hard to check.
 */
export async function runBursts(options: BurstOptions, signal: AbortSignal): Promise<void> {
  const pause = Math.max(MIN_SECONDS, options.seconds / MAX_BURSTS) * 1000;
  for (let burst = 1; ; burst++) {
    await wait(pause / 2, undefined, { signal }).catch(() => {});
    if (signal.aborted) return;
    const running: Promise<void>[] = [];
    for (let left = options.commands; left > 0; left -= MAX_UNDER_WAY) {
      const name = `burst${burst}.${running.length + 1}`;
      running.push(runClient(options, name, Math.min(left, MAX_UNDER_WAY)));
    }
    await Promise.all(running);
    await wait(pause / 2, undefined, { signal }).catch(() => {});
  }
}

async function runClient(
  { connect, history, onExecuted }: BurstOptions,
  name: string,
  commands: number,
): Promise<void> {
  const client = connect(name);
  const put = async (number: number): Promise<void> => {
    const key = `${name}.${number}`;
    const operation = { type: "put", key, value: `${key} ${VALUE}` } as const;
    const entry = history.invoke(CLIENT_IN_HISTORY, operation);
    try {
      const { answer, index } = await client.execute(operation);
      history.answer(entry, answer);
      onExecuted(operation, index);
    } catch {
      history.giveUp(entry);
      return;
    }
    if (number % READ_EVERY !== 0) return;
    await history.read(CLIENT_IN_HISTORY, key, () => client.read(key)).catch(() => {});
  };
  await Promise.all(Array.from({ length: commands }, (_, number) => put(number)));
  client.close();
  for (let number = 0; number < commands; number++) history.closeKey(`${name}.${number}`);
}
