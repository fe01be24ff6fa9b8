/** The variables of the environment that steer a chaos test. docs/chaos.md explains each. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readTape } from "../../chaos/read-tape.ts";
import type { Replay } from "../../chaos/schedule.ts";
import { chooseBudget, fitBudget, Seeds } from "../../chaos/seeds.ts";
import type { Settings } from "../../chaos/settings.ts";
import { statsOf } from "../../support/folders.ts";
import { reasonOf } from "../../support/system-error.ts";
import { decodeText } from "../../support/typed-text.ts";
import { badInput, type CommandIo } from "../command.ts";
import { parseDuration } from "../options.ts";

/** A library may take many seconds to shut down on a busy machine. */
const STEP_SECONDS = 60;
const SHRINK_SECONDS = 8;

/** @throws CommandError, ClientMistake */
export function readVariables(env: CommandIo["env"], settings: Settings) {
  const readSeconds = (name: string) => parseDuration(name, env[name] || undefined) ?? undefined;
  const { LOCKSTEP_SEEDS, LOCKSTEP_FOR, LOCKSTEP_REPLAY, LOCKSTEP_SHRINK, LOCKSTEP_TRACES } = env;
  if (LOCKSTEP_REPLAY && (LOCKSTEP_SEEDS || LOCKSTEP_FOR))
    throw badInput(
      "LOCKSTEP_REPLAY plays no seeds. Set it without LOCKSTEP_SEEDS and LOCKSTEP_FOR.",
    );

  const replays = LOCKSTEP_REPLAY ? readReplays(LOCKSTEP_REPLAY, settings) : undefined;
  const runs = replays?.length ?? settings.runs;
  const budget = chooseBudget(runs, LOCKSTEP_SEEDS, readSeconds("LOCKSTEP_FOR"), settings.clock);
  return {
    seeds: new Seeds(fitBudget(budget, settings.secondsLeft)),
    replays,
    stepSeconds: readSeconds("LOCKSTEP_STEP_SECONDS") ?? STEP_SECONDS,
    shrinkSeconds: LOCKSTEP_SHRINK === "0" ? 0 : (readSeconds("LOCKSTEP_SHRINK") ?? SHRINK_SECONDS),
    traces: LOCKSTEP_TRACES || "traces",
    keepsAll: Boolean(LOCKSTEP_TRACES),
  };
}

/** One file, or all that a folder has. */
function readReplays(path: string, settings: Settings): readonly Replay[] {
  const files = statsOf(path)?.isDirectory()
    ? globSync("*.replay", { cwd: path })
        .toSorted()
        .map((name) => join(path, name))
    : [path];
  if (files.length === 0)
    throw badInput(`LOCKSTEP_REPLAY: ${path} has no file that ends in .replay.`);
  return files.map((file) => ({ file, tape: readTape(readText(file), file, settings) }));
}

function readText(file: string): string {
  try {
    return decodeText(readFileSync(file));
  } catch (error) {
    throw badInput(`LOCKSTEP_REPLAY: ${file} cannot be read (${reasonOf(error)}). Check the path.`);
  }
}
