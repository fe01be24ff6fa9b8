/** Notices writes to a server that do not come from the core. */
import type { Entries, Server } from "../../../core/index.ts";
import { HOST_CLEARS, HOST_WRITES } from "../../../prove/code-proof/host-contract.ts";

const FREE = new Set(HOST_WRITES);
const FREE_IN_OUTPUT = new Set(HOST_WRITES.map((path) => path.split(".")[1]));

type See = (name: string, value: unknown) => void;

/** Visits a value, and the size and the elements of a collection. It goes no deeper. */
function visitValue(name: string, value: unknown, see: See): void {
  // The value itself shows a replaced collection. Its size and elements show a change in place.
  see(name, value);
  if (typeof value !== "object") return;
  if (value instanceof Map) {
    see(name, value.size);
    for (const [key, each] of value) {
      see(name, key);
      see(name, each);
    }
  } else if (Array.isArray(value) || value instanceof Set) {
    see(name, Array.isArray(value) ? value.length : value.size);
    for (const each of value) see(name, each);
  }
}

/** Visits what the host must not write. Of the log's entries it sees only how many there are. */
function visit(server: Server, see: See): void {
  const { output, log, configuration } = server;
  for (const name in server) {
    if (!FREE.has(name)) visitValue(name, server[name as keyof Server], see);
  }
  for (const name in output) {
    if (!FREE_IN_OUTPUT.has(name)) visitValue(name, output[name as keyof typeof output], see);
  }
  see("log", log.lastIndex);
  see("log", log.snapshotIndex);
  visitValue("log", log.configurations, see);
  visitValue("configuration", configuration.voters, see);
  visitValue("configuration", configuration.newVoters, see);
  visitValue("configuration", configuration.learners, see);
}

/** The fields of a server at one moment. */
export class Fields {
  readonly #values: unknown[] = [];
  #isLogWritten = false;

  /** It would take too long to compare all entries at each call, so their writers are watched. */
  watchLog(log: Server["log"]): void {
    this.#watch(log, ["append", "truncateAfter", "compactTo", "replaceBySnapshot"]);
  }

  /** A host may keep the container that it has made, and write past the log. */
  watchEntries(entries: Entries): void {
    this.#watch(entries, ["push", "truncate", "dropFirst"]);
  }

  /** Wraps these methods, so that a call of one counts as a write of the log. */
  #watch<Owner extends object>(owner: Owner, methods: readonly (keyof Owner)[]): void {
    for (const name of methods) {
      const real = owner[name] as (...args: unknown[]) => unknown;
      const value = (...args: unknown[]) => {
        this.#isLogWritten = true;
        return real.apply(owner, args);
      };
      Object.defineProperty(owner, name, { value, configurable: true });
    }
  }

  /** Remembers the values in the order of `visit`. `changed` compares them by that position. */
  keep(server: Server): void {
    this.#isLogWritten = false;
    let count = 0;
    visit(server, (_, value) => {
      this.#values[count++] = value;
    });
  }

  /** The first field that has changed since `keep`, and that a host must not change; else null. */
  changed(server: Server): string | null {
    let count = 0;
    let first: string | null = this.#isLogWritten ? "log" : null;
    visit(server, (name, value) => {
      // A host may set a field of HOST_CLEARS to null, but to no other value.
      if (value === this.#values[count++] || (value === null && HOST_CLEARS.includes(name))) return;
      first ??= name;
    });
    return first;
  }
}
