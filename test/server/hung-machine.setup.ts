import { afterEach } from "vitest";
import type { LocalCluster, Register } from "./cluster.ts";

export let cluster: LocalCluster;
afterEach(() => cluster.remove());

/** Makes it the cluster of this test. */
export function useCluster(own: LocalCluster): void {
  cluster = own;
}

/** Makes the calls of a method wait until `end` is called. */
export function hang(machine: Register, method: "apply" | "snapshot") {
  const real = machine[method].bind(machine) as (command: string) => unknown;
  const state = { hasBegun: false, end: (_error?: Error): void => {} };
  const ended = new Promise<void>((resolve, reject) => {
    state.end = (error) => (error === undefined ? resolve() : reject(error));
  });
  const call = (command: string) => {
    state.hasBegun = true;
    return ended.then(() => real(command));
  };
  Object.assign(machine, { [method]: call });
  return state;
}
