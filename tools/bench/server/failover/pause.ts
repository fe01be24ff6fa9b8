import { setTimeout as wait } from "node:timers/promises";

/** Three servers, and a client that knows them all. */
export interface ClusterWriter {
  /** Writes once to the leader, however long that takes. */
  put(value: string): Promise<void>;
  /** The index of the leader, once there is one. */
  leader(): Promise<number>;
  /** Whether a server that was started again follows the leader. */
  isBack(server: number): Promise<boolean>;
  close(): void;
}

/** How long writes run before the fault. */
const BEFORE_MILLISECONDS = 200;
/** How long they run after it: several election timeouts. */
const AFTER_MILLISECONDS = 2500;

/** Makes one write after the other. @returns the longest time without one after `act`, in milliseconds */
export async function pauseAfter(cluster: ClusterWriter, act: () => void): Promise<number> {
  let isOver = false;
  let lastAt = performance.now();
  let longest = 0;
  const write = async (): Promise<void> => {
    for (let count = 0; !isOver; count++) {
      await cluster.put(String(count));
      const now = performance.now();
      longest = Math.max(longest, now - lastAt);
      lastAt = now;
    }
  };
  const writing = write();
  await wait(BEFORE_MILLISECONDS);
  longest = 0;
  act();
  await wait(AFTER_MILLISECONDS);
  isOver = true;
  await writing;
  return longest;
}
