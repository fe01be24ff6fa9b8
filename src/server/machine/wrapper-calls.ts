/**
 * Counts the snapshots that wrappers begin, in all threads of the process. A program may put an
 * object of its own around a wrapper, such as one that logs, or one that calls a worker thread. Only
 * these counts tell that object's text from a user's with the same mark.
 */
import { BroadcastChannel, type MessagePort, receiveMessageOnPort } from "node:worker_threads";

const WRAPPERS = ["SessionMachine", "BytesMachine"] as const;

export type Wrapper = (typeof WRAPPERS)[number];

/** Other copies of this package use it too, so its name and its messages must stay. */
const CHANNEL_NAME = "lockstep-raft: snapshot of a wrapper";

const counts: Record<Wrapper, number> = { SessionMachine: 0, BytesMachine: 0 };

let channel: BroadcastChannel | undefined;

/** For the method `snapshot` of a wrapper. Other threads can read this before they get the text. */
export function noteSnapshotOfWrapper(wrapper: Wrapper): void {
  count(wrapper);
  openChannel().postMessage(wrapper);
}

/** Returns a function that lists the wrappers that have begun a snapshot since this call. */
export function watchWrappers(): () => Wrapper[] {
  countWaiting();
  const before = { ...counts };
  return () => {
    countWaiting();
    return WRAPPERS.filter((wrapper) => counts[wrapper] !== before[wrapper]);
  };
}

/** A caller that waits by `Atomics.wait` has the text before the event loop delivers anything. */
function countWaiting(): void {
  // Node accepts a BroadcastChannel here, though its types do not say so.
  const port = openChannel() as unknown as MessagePort;
  for (let next = receiveMessageOnPort(port); next; next = receiveMessageOnPort(port)) {
    count(next.message);
  }
}

function openChannel(): BroadcastChannel {
  if (channel === undefined) {
    channel = new BroadcastChannel(CHANNEL_NAME).unref();
    channel.onmessage = ({ data }) => count(data);
  }
  return channel;
}

function count(message: unknown): void {
  const wrapper = WRAPPERS.find((name) => name === message);
  if (wrapper !== undefined) counts[wrapper]++;
}
