/**
 * Writes a behavior as a model with just those states. Each step must be one of the spec's own
 * next-state relation. So the engine that the user has chosen decides, and not the random search.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { equal } from "../../../engine/compare.ts";
import type { WrittenValue } from "../../../engine/load.ts";
import { difference } from "../../../engine/set-operators.ts";
import { isSubset } from "../../../engine/sets.ts";
import { show } from "../../../engine/show.ts";
import type { State } from "../../../engine/spec.ts";
import { SetValue, type Value } from "../../../engine/values.ts";
import { findSchedule } from "../../counterexample.ts";
import type { Model } from "../../manifest.ts";
import type { LoadedCluster } from "./cluster.ts";

const MODULE = "MCRandomCalmFound";

/** A string, or else a name that is no field of a record. */
const STRING_OR_NAME = /"(?:\\.|[^"\\])*"|\b[A-Za-z_]\w*\b(?! \|->)/g;

export interface Found {
  readonly name: string;
  /** From the first one on. */
  readonly states: readonly State[];
  /** If not, the first state is that of an early sign, which the chosen engine has reached. */
  readonly beginsAtInit: boolean;
  /** The invariants and properties to check. */
  readonly checked: readonly string[];
}

/** @param scratch the folder for the module and its `.cfg` */
export function writeFoundModel(cluster: LoadedCluster, found: Found, scratch: string): Model {
  const { name, states, beginsAtInit, checked } = found;
  const [first = {}, ...later] = states;
  const schedule = findSchedule(new Map(Object.entries(first))) ?? [];
  const variables = cluster.spec.variables.filter((each) => each !== "randomMove");

  // A model value such as c1 may have no name in the module, so each gets a constant.
  const values = cluster.modelValues.all.map((value) => value.name);
  const write = (value: Value) =>
    show(value).replace(STRING_OR_NAME, (word) => (values.includes(word) ? `Found_${word}` : word));
  const writeChange = (variable: string, before: Value, after: Value) => {
    if (equal(before, after)) return `${variable}' = ${variable}`;
    return before instanceof SetValue && after instanceof SetValue && isSubset(before, after)
      ? `${variable}' = ${variable} \\cup ${write(difference(after, before))}`
      : `${variable}' = ${write(after)}`;
  };
  const writeStep = (after: State, at: number) => [
    `     \\/ /\\ randomMove = ${at}`,
    ...variables
      .filter((it) => !schedule.includes(it))
      .map((it) => `        /\\ ${writeChange(it, states[at]?.[it] as Value, after[it] as Value)}`),
  ];

  const lines = [
    `---- MODULE ${MODULE} ----`,
    `EXTENDS ${cluster.modules.join(", ")}, TLC`,
    ...values.map((word) => `CONSTANT Found_${word}`),
    "RandomCalmFoundInit ==",
    `  /\\ ${beginsAtInit ? "RandomCalmInit" : "randomMove = 0"}`,
    ...variables.map((it) => `  /\\ ${it} = ${write(first[it] as Value)}`),
    "RandomCalmFoundNext ==",
    `  /\\ randomMove' = randomMove + 1 /\\ UNCHANGED <<${schedule.join(", ")}>>`,
    "  /\\ RandomCalmAnyStep",
    "  /\\ \\/ FALSE",
    ...later.flatMap(writeStep),
    "====\n",
  ];
  writeFileSync(join(scratch, `${MODULE}.tla`), lines.join("\n"));
  const config = [
    ...describeConfiguration(cluster, checked),
    ...values.map((word) => `CONSTANT Found_${word} = ${word}\n`),
  ];
  writeFileSync(join(scratch, `${MODULE}.cfg`), config.join("\n"));

  return {
    name,
    module: MODULE,
    config: `${MODULE}.cfg`,
    folder: scratch,
    shows: "A behavior that the random search has found.",
    kind: "safety",
    bounds: `the ${later.length} steps that were found, to confirm them`,
    expected: "pass",
    size: "smoke",
    seconds: 1,
    workers: 1,
    isForEdits: true,
    sharesEdits: true,
    actionsCountedBy: "First",
  };
}

function describeConfiguration({ configuration }: LoadedCluster, checked: readonly string[]) {
  const { constants, overrides, invariants, properties } = configuration;
  return [
    "INIT RandomCalmFoundInit NEXT RandomCalmFoundNext CHECK_DEADLOCK FALSE",
    ...[...constants].map(([key, value]) => {
      const [, module = "", name] = /^(\[\w+\])?(.*)/.exec(key) ?? [];
      return `CONSTANT ${name} = ${module}${showWritten(value)}`;
    }),
    ...overrides.map(
      ({ name, module, target }) => `CONSTANT ${name} <- ${module ? `[${module}]` : ""}${target}`,
    ),
    ...invariants.filter((it) => checked.includes(it)).map((it) => `INVARIANT ${it}`),
    ...properties.filter((it) => checked.includes(it)).map((it) => `PROPERTY ${it}`),
  ];
}

function showWritten(value: WrittenValue): string {
  if (typeof value !== "object") return show(value);
  return "set" in value ? `{${value.set.map(showWritten).join(", ")}}` : value.modelValue;
}
