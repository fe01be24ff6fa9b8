import type { Register } from "./cluster.ts";

/** Makes `apply` async, and lets each call wait until `release`. `begun` resolves at the first call. */
export function holdApply(machine: Pick<Register, "apply">) {
  const apply = machine.apply.bind(machine);
  let release = (): void => {};
  let noteBegun = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const begun = new Promise<void>((resolve) => (noteBegun = resolve));
  Object.assign(machine, {
    async apply(command: string) {
      noteBegun();
      await released;
      return apply(command);
    },
  });
  return { begun, release };
}
