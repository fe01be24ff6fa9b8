/** The way from a file to its verdict, in the real source or in a changed copy. */

import * as calls from "../../../trace-check/checks/calls.ts";
import * as wire from "../../../trace-check/checks/wire.ts";
import type { Section } from "../../../trace-check/read/files/sections.ts";
import { runAsync } from "../../../trace-check/read/files/work.ts";
import * as canonical from "../../../trace-check/read/mapping/canonical.ts";
import * as executions from "../../../trace-check/run/executions.ts";
import type { Certification } from "../../../trace-check/search/feed.ts";
import { changedCopy, type Edit, withChanges, withEdits } from "./changed-copy.ts";
import { type Trace, traceOf } from "./traces.ts";

export type Checker = typeof calls & typeof executions & typeof wire & typeof canonical;

export const REAL: Checker = { ...calls, ...executions, ...wire, ...canonical };

const MODULES = ["checks/calls", "checks/wire", "run/executions", "read/mapping/canonical"];

/** Checks a trace while some edits are switched on. `reached` gets those whose places it passes. */
export type ChangedCheck = (
  trace: Trace,
  edits: readonly Edit[],
  reached?: Set<Edit>,
) => Promise<Outcome>;

/** Builds one copy of the checker for all these edits. */
export async function checkerWith(edits: readonly Edit[]): Promise<ChangedCheck> {
  const all = [...new Set(edits)];
  const modules = MODULES.map((name) => `trace-check/${name}.ts`);
  const copy = await changedCopy<Checker>(modules, (file, text) => withEdits(file, text, all));
  return async (trace, chosen, reached) => {
    const changes = chosen.map((edit) => all.indexOf(edit));
    const numbers = reached && new Set<number>();
    const outcome = await withChanges(changes, () => outcomeOf(copy, trace), numbers);
    for (const number of numbers ?? []) reached?.add(all[number] as Edit);
    return outcome;
  };
}

export interface Outcome {
  /** `invalid`: the checker has thrown. `fails`: a rule is broken. Otherwise all rules hold. */
  readonly verdict: "invalid" | "fails" | "uncertified" | "certified";
  /** One for each execution that passes the rules. */
  readonly certifications: readonly Certification[];
}

/** Checks a trace by the rules, and then asks for its certificates. */
export async function outcomeOf(checker: Checker, { files, from }: Trace): Promise<Outcome> {
  const certifications: Certification[] = [];
  try {
    const all = new Map<unknown, Section[]>();
    for (const { name: file, bytes: content } of files)
      for (const section of await checker.groupSectionsOf({ file, content }, { from })) {
        const key = checker.executionKey(section.header.value, { from }) ?? section;
        all.set(key, [...(all.get(key) ?? []), section]);
      }
    for (const sections of all.values()) {
      const certification = await certificationOf(checker, sections, from);
      if (certification === null) return { verdict: "fails", certifications };
      certifications.push(certification);
    }
  } catch {
    return { verdict: "invalid", certifications };
  }
  const isCertified = certifications.every(({ verdict }) => verdict.isCertified);
  return { verdict: isCertified ? "certified" : "uncertified", certifications };
}

/** Null if a rule is broken. */
async function certificationOf(checker: Checker, logged: Section[], from: Trace["from"]) {
  const sections = from ? logged : await runAsync(checker.mapSections(logged));
  if (checker.formatOf(sections, { from }) === "wire") {
    const { accusations, certify } = await runAsync(checker.checkWire(sections, {}));
    if (accusations[0]?.doubt) throw accusations[0].doubt;
    return accusations.length > 0 ? null : await runAsync(certify());
  }
  const pass = { period: Number.POSITIVE_INFINITY, keepsCertificate: true };
  const { checker: calls, certifier } = await runAsync(
    checker.checkCalls(sections, { from }, pass),
  );
  return calls.failure === null && certifier ? certifier.finish(calls) : null;
}

/** The first seeds whose runs are certified. Many others read under a lease, or hide their commands. */
export async function certifiedSeeds(count: number, runOf: (seed: number) => readonly object[]) {
  const seeds: number[] = [];
  for (let seed = 1; seed <= 10 * count && seeds.length < count; seed++)
    if ((await outcomeOf(REAL, traceOf("run", runOf(seed)))).verdict === "certified")
      seeds.push(seed);
  if (seeds.length < count) throw new Error(`Only ${seeds.length} runs are certified.`);
  return seeds;
}
