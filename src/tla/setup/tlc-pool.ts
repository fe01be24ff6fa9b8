/**
 * Runs TLC on many small models in a few warm JVMs. Starting a JVM takes longer than such a search.
 */
import { join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { JvmPool, type Listener } from "./jvm-pool.ts";

/** One run, as `TlcLoop.java` takes it. */
export interface TlcInvocation {
  /** The folder of the model's module. */
  readonly folder: string;
  /** The search path for other modules. */
  readonly library: string;
  /** TLC's arguments. */
  readonly arguments: readonly string[];
}

interface TlcPoolOptions {
  readonly java: string;
  readonly jar: string;
  /** Java's flags. By default, those for short searches. */
  readonly flags?: readonly string[];
  /** Folders with the Java classes that implement operators of modules. */
  readonly classes?: readonly string[];
  /** A run that takes longer ends without a result. */
  readonly timeoutMilliseconds?: number | undefined;
}

/** Flags for a fast start. In a short search, an optimising compiler costs more than it saves. */
export const SHORT_SEARCH_FLAGS = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];

/** A pool of warm JVMs that run TLC. `close` ends them. */
export class TlcPool {
  readonly #jvms: JvmPool;
  #runs = 0;

  constructor({ jar, classes = [], ...options }: TlcPoolOptions) {
    const { flags = SHORT_SEARCH_FLAGS, java, timeoutMilliseconds } = options;
    const classPath = [jar, ...classes];
    const program = join(packageFolder(), "src", "tla", "setup", "TlcLoop.java");
    this.#jvms = new JvmPool({ java, flags, classPath, program, timeoutMilliseconds });
  }

  /**
   * Runs TLC to its end.
   *
   * @returns `{ code }`, where the code is null if TLC was killed. Returns null if the pool cannot
   * run: a JRE has no compiler, and another version of TLC has other static fields.
   */
  run(invocation: TlcInvocation, listener: Listener): ReturnType<JvmPool["run"]> {
    const { folder, library, arguments: args } = invocation;
    // TLC names its folder of states after the current second, and fails if that folder exists.
    const states = `states-${++this.#runs}`;
    return this.#jvms.run(
      (scratch) => [folder, library, "-metadir", join(scratch, states), ...args].join("\t"),
      listener,
    );
  }

  close(): Promise<void> {
    return this.#jvms.close();
  }
}
