/** The engine that checks traces, by its name, and how its reports are coloured. */

import { availableParallelism } from "node:os";
import {
  createCompiledEngine,
  createFileEngine,
  createTlcEngine,
  crossCheck,
  type Engine,
  locateTlcInstallation,
  PLAIN,
  type Style,
} from "../../../trace-check/index.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import type { CommandIo } from "../command.ts";
import { styled } from "../io.ts";
import type { EngineName } from "../options.ts";
import { makeRunnable } from "../quoted.ts";

/** For about so many bytes, V8 is still optimising the code of a thread. */
const BYTES_OF_WARM_UP = 32 * 1024 * 1024;

/**
 * How many threads should check files of this size. Each thread optimises the same code anew, and
 * that keeps another core busy. So a thread gets two cores, unless the check lasts much longer.
 */
export function chooseWorkers(bytes: number, cores = availableParallelism()): number {
  const warm = Math.floor(bytes / BYTES_OF_WARM_UP);
  return Math.min(cores, Math.max(Math.ceil(cores / 2), warm));
}

/** @param workers how many threads check files at once, if the engine supports that */
export function engineNamed(name: EngineName, workers: number, io: CommandIo): Engine {
  switch (name) {
    case "tlc":
      return tlcEngine(io);
    case "compiled":
      return createFileEngine(workers);
    case "both":
      return crossCheck(tlcEngine(io), createCompiledEngine());
  }
}

/** TLC, which is located or downloaded only when there is something to check. */
function tlcEngine(io: CommandIo): Engine {
  let located: Promise<Engine> | undefined;
  const locate = async () => {
    const installation = locateTlcInstallation(io.env, (line) => io.stderr(`${line}\n`));
    return createTlcEngine(await installation.catch(nameOtherEngine));
  };
  return {
    name: "tlc",
    confirm: async (runs) => {
      located ??= locate();
      return (await (await located).confirm?.(runs)) ?? [];
    },
    check: async (traces) => {
      located ??= locate();
      return await (await located).check(traces);
    },
  };
}

/** Adds the advice that the compiled engine needs neither Java nor TLC. */
function nameOtherEngine(error: unknown): never {
  if (!(error instanceof EnvironmentError)) throw error;
  throw new EnvironmentError(
    `use --engine compiled, which needs neither Java nor TLC. ${error.message}`,
  );
}

export function styleOf(io: CommandIo): Style {
  if (!io.color) return { ...PLAIN, command: makeRunnable };
  return {
    command: makeRunnable,
    bad: (text) => styled(io, "red", text),
    good: (text) => styled(io, "green", text),
    open: (text) => styled(io, "yellow", text),
    strong: (text) => styled(io, "bold", text),
  };
}
