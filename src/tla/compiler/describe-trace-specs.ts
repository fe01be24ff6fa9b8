/** What the trace specs evaluate, for the search for edits that a pass would ignore. */
import { readFileSync } from "node:fs";
import type { Check } from "../edits/unchecked.ts";
import { readModules } from "../setup/read-modules.ts";
import { specFile } from "../setup/spec-folders.ts";
import { parseConfiguration } from "./configuration.ts";

/** The specs of step traces and of handler traces. The checker may call each of their definitions. */
export function describeTraceSpecs(folders: readonly string[]): Check[] {
  const describe = (root: string, config: string, ...behavior: string[]): Check => ({
    overrides: parseConfiguration(readFileSync(specFile(config, folders), "utf8")).overrides,
    subject: `${root}.tla`,
    root,
    modules: readModules(root, folders),
    behavior: ["TraceInit", "TraceNext", ...behavior],
    claims: [],
    evaluates: ({ module }) => module === root,
  });
  // Its actions are generated from CompleteNext, and may not have been generated yet.
  const steps = describe("TraceRaft", "TraceRaft.cfg", "CompleteNext");
  // By default it evaluates its own forms of the properties, which read only what a step changed.
  const incremental = [
    { name: "WholeTypes", module: null, target: "IncrementalTypes" },
    { name: "WholeOthers", module: null, target: "IncrementalOthers" },
  ];
  return [
    { ...steps, overrides: [...(steps.overrides ?? []), ...incremental] },
    describe("TraceSafeRaft", "SafeSteps.cfg"),
  ];
}
