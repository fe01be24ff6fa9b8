/** A state machine in a worker thread, as an embedder would write it. It holds one value. */
import { once } from "node:events";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { AnyStateMachine } from "../../src/index.ts";

const LIBRARY = new URL("../../dist/src/index.js", import.meta.url).href;

const PROGRAM = `
const { port, signal, library } = require("node:worker_threads").workerData;
import(library).then(({ BytesMachine, SessionMachine }) => {
  let machine, state;
  const methods = {
    create(stack, first) {
      const data = (text) => (stack.includes("bytes") ? Buffer.from(text) : text);
      state = first;
      machine = {
        apply: () => data(""),
        query: () => data(""),
        snapshot: () => [data(state)],
        restore: (snapshot) => (state = snapshot.toString()),
      };
      if (stack.includes("bytes")) machine = new BytesMachine(machine);
      if (stack.includes("sessions")) machine = new SessionMachine(machine);
    },
    state: () => state,
    apply: (...args) => machine.apply(...args),
    snapshot: () => [...machine.snapshot()].join(""),
    restore: (text) => machine.restore(text),
  };
  port.on("message", ([method, ...args]) => {
    try {
      port.postMessage({ result: methods[method](...args) });
    } catch (error) {
      port.postMessage({ error });
    }
    Atomics.add(signal, 0, 1);
    Atomics.notify(signal, 0);
  });
});`;

export interface Threaded {
  /** Replaces the thread's state machine by a new one inside these wrappers. */
  holder(stack: string, state: string): Promise<AnyStateMachine>;
  state(): Promise<string>;
  stop(): Promise<void>;
}

/** @param way how the caller waits: by `Atomics.wait`, its event loop does not run meanwhile */
export function threaded(way: "a message" | "Atomics.wait"): Threaded {
  const { port1: own, port2: port } = new MessageChannel();
  const signal = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { port, signal, library: LIBRARY };
  const worker = new Worker(PROGRAM, { eval: true, workerData, transferList: [port] });
  let calls = 0;
  function call(...request: unknown[]): string | Promise<string> {
    own.postMessage(request);
    if (way === "a message") return once(own, "message").then(([answer]) => resultOf(answer));
    Atomics.wait(signal, 0, calls++, 60_000);
    return resultOf(receiveMessageOnPort(own)?.message);
  }
  return {
    async holder(stack, state) {
      await call("create", stack, state);
      return {
        apply: (...args) => call("apply", ...args),
        query: () => "",
        snapshot: () => call("snapshot"),
        restore: (text) => call("restore", text),
      };
    },
    state: async () => call("state"),
    stop: async () => void (await worker.terminate()),
  };
}

function resultOf({ result, error }: { result: string; error?: unknown }): string {
  if (error !== undefined) throw error;
  return result;
}
