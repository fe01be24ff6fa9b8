/** The options of `lockstep fuzz --maelstrom`. */

import { parseCorrections } from "../../../trace-check/index.ts";
import { FAULTS, type Fault } from "../../fuzz/maelstrom/network.ts";
import { CAN_PAUSE } from "../../fuzz/maelstrom/node-process.ts";
import { badInput } from "../command.ts";
import type { OptionValues } from "../option-table.ts";
import { given, integerOption, oneOf } from "../options.ts";

const DEFAULT_SECONDS = 60;
export const MAELSTROM_FOLDER = "maelstrom-runs";

export const MAELSTROM_OPTIONS = {
  "maelstrom COMMAND": `run this node of Maelstrom's lin-kv in real time: by default for
    ${DEFAULT_SECONDS}s, one cluster at a time, with 3 and 5 servers in turn. All files are kept, in
    ${MAELSTROM_FOLDER} or in --out`,
  "election-timeout MS": "the node's election timeout, which scales the faults (measured)",
  restarts: "also kill and restart nodes; they must store their state",
  "faults LIST": `only these of ${FAULTS.join(",")}`,
  "read FIELD=PATH...": "correct how a field is read, or with TYPE=KIND a type of messages",
};

const NOT_WITH_MAELSTROM = [
  "exec",
  "forget",
  "check-every",
  "list-rules",
  "whole-servers",
  "seed",
  "replay",
  "corpus",
  "engine",
  "strict",
  "harm-moves",
  "open",
];

type Values = OptionValues<typeof MAELSTROM_OPTIONS> & Readonly<Record<string, unknown>>;

/** What the options that all kinds of fuzzing share have given; null if one is absent. */
interface Shared {
  readonly runs: number | null;
  readonly duration: number | null;
  readonly workers: number | null;
  readonly sizes: readonly number[] | null;
  readonly out: string | null;
  readonly initSeconds: number;
}

export type MaelstromOptions = NonNullable<ReturnType<typeof maelstromOptions>>;

/** Refuses options that do not go together. @throws CommandError */
export function checkMaelstrom(values: Values): void {
  if (values.maelstrom === undefined) {
    const [option] = given(values, ["election-timeout", "restarts", "faults", "read"]);
    if (option !== undefined) throw badInput(`--${option} needs --maelstrom.`);
    return;
  }
  if (values.maelstrom.trim() === "")
    throw badInput("--maelstrom is empty: give the command that starts your node.");
  const [option] = given(values, NOT_WITH_MAELSTROM);
  if (option === undefined) return;
  const why = ["seed", "replay", "corpus"].includes(option)
    ? " Its runs do not repeat. To judge one again, give its files to lockstep check."
    : "";
  throw badInput(`--maelstrom does not take --${option}: leave it out.${why}`);
}

/** @returns null without `--maelstrom` @throws CommandError */
export function maelstromOptions(values: Values, shared: Shared) {
  const { maelstrom: command } = values;
  if (command === undefined) return null;
  const corrections = parseCorrections(values.read ?? []);
  if (typeof corrections === "string") throw badInput(`--read ${corrections}.`);
  if (shared.sizes?.some((size) => size < 3))
    throw badInput("--servers: with --maelstrom, give 3 or more. Fewer cannot replace a leader.");
  const named = values.faults?.split(",").map((fault) => oneOf("--faults", fault, FAULTS));
  const faults = new Set<Fault>(named ?? FAULTS);
  if (!CAN_PAUSE) faults.delete("pause");
  if (values.restarts) faults.add("restart");
  return {
    command,
    corrections,
    faults,
    electionTimeout:
      integerOption("--election-timeout", values["election-timeout"], 10, 600_000) ?? null,
    // Either limit may be given alone. With neither, the search ends after the default time.
    runs: shared.runs ?? Number.POSITIVE_INFINITY,
    duration: shared.duration ?? (shared.runs === null ? DEFAULT_SECONDS : null),
    workers: shared.workers ?? 1,
    sizes: shared.sizes ?? [3, 5],
    out: shared.out ?? MAELSTROM_FOLDER,
    initSeconds: shared.initSeconds,
  };
}
