/** A state machine in a worker thread or a child process, as an embedder would write it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { AnyStateMachine } from "../../src/index.ts";

const LIBRARY = new URL("../../dist/src/index.js", import.meta.url).href;

/** It holds one value. A stack with "ahead" serialises after each command, before it is asked. */
const PROGRAM = `
const { port, signal } = require("node:worker_threads").workerData ?? {};
const library = import(${JSON.stringify(LIBRARY)});
let machine, state, isAhead, ready;
const serialised = () => [...machine.snapshot()].join("");
const methods = {
  async create(stack, first) {
    const { BytesMachine, SessionMachine } = await library;
    const data = (text) => (stack.includes("bytes") ? Buffer.from(text) : text);
    [state, isAhead, ready] = [first, stack.includes("ahead"), null];
    machine = {
      apply: (command) => ((state = command.toString()), data("")),
      query: () => data(""),
      snapshot: () => [data(state)],
      restore: (snapshot) => (state = snapshot.toString()),
    };
    if (stack.includes("bytes")) machine = new BytesMachine(machine);
    if (stack.includes("sessions")) machine = new SessionMachine(machine);
  },
  state: () => state,
  apply(...args) {
    const answer = machine.apply(...args);
    if (isAhead) ready = serialised();
    return answer;
  },
  snapshot: () => ready ?? serialised(),
  restore: (text) => ((ready = null), machine.restore(text)),
};
(port ?? process).on("message", async ([method, ...args]) => {
  const call = async () => ({ result: await methods[method](...args) });
  const answer = await call().catch((error) => ({ error }));
  if (!port) return process.send(answer);
  port.postMessage(answer);
  Atomics.add(signal, 0, 1);
  Atomics.notify(signal, 0);
});`;

export interface Threaded {
  /** Replaces the state machine by a new one inside these wrappers. It does not declare them. */
  holder(stack: string, state: string): Promise<AnyStateMachine>;
  state(): Promise<string>;
  stop(): Promise<void>;
}

/** With `Atomics.wait`, the caller's event loop does not run meanwhile. */
export const PLACES = ["a thread", "a thread with Atomics.wait", "a child process"] as const;

export function threaded(place: (typeof PLACES)[number]): Threaded {
  const { call, stop } = place === "a child process" ? inChild() : inThread(place !== "a thread");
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
    stop,
  };
}

interface Remote {
  call(...request: unknown[]): string | Promise<string>;
  stop(): Promise<void>;
}

function inThread(isBlocking: boolean): Remote {
  const { port1: own, port2: port } = new MessageChannel();
  const signal = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { port, signal };
  const worker = new Worker(PROGRAM, { eval: true, workerData, transferList: [port] });
  let calls = 0;
  return {
    call(...request) {
      own.postMessage(request);
      if (!isBlocking) return once(own, "message").then(([answer]) => resultOf(answer));
      // The notification of the previous call may come late, and end the wait too early.
      while (Atomics.wait(signal, 0, calls, 60_000) === "ok");
      calls++;
      return resultOf(receiveMessageOnPort(own)?.message);
    },
    stop: async () => void (await worker.terminate()),
  };
}

function inChild(): Remote {
  const child = spawn(process.execPath, ["-e", PROGRAM], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    serialization: "advanced",
  });
  return {
    call(...request) {
      child.send(request);
      return once(child, "message").then(([answer]) => resultOf(answer));
    },
    async stop() {
      child.kill();
      await once(child, "exit");
    },
  };
}

function resultOf({ result, error }: { result: string; error?: unknown }): string {
  if (error !== undefined) throw error;
  return result;
}
