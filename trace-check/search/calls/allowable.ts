/** The names that `--allow` takes. */

import { suggestion } from "../../../src/support/suggest.ts";
import { RULES } from "../../../src/trace/protocol/index.ts";
import { compile } from "../../kernel/spec.ts";
import { LACKS } from "../../read/wire/observed.ts";
import { ACCEPTABLE_CAUSES } from "../../verdict/contract.ts";
import { KNOWN_FAULTS } from "../../verdict/known-faults.ts";
import { OUTCOME_PROPERTIES } from "../../violations/invariants/violation.ts";
import { DISK_RULES } from "../../violations/wire/disks/rules.ts";
import { rulesOf } from "../safe-raft/allowed.ts";
import { DESIGN_NAMES, HANDLERS, omitHandler } from "./cases.ts";

/**
 * A report names a step that is not enabled by a rule of the paper's spec, if one fits. Otherwise
 * it uses one of these names.
 */
const PROPERTIES = [
  "LeaderVotedForItself",
  "FollowersIssueNoRequests",
  "LeaderAppendOnly",
  "LogMatching",
  "MayGoOn",
  "MayGoBack",
  "BeginsJointPhase",
  "EndsJointPhase",
];

let names: readonly string[] | undefined;

/** The rules of SafeRaft and SafeClients, and the other names that reports give them. */
export function allowableRules(): readonly string[] {
  // The rules are the same in a cluster of any size.
  const size = 1;
  const guards = () => [compile("SafeSteps", size), compile("SafeClients", size)].flatMap(rulesOf);
  names ??= [...new Set([...guards(), ...RULES, ...PROPERTIES])].sort();
  return names;
}

/** The rules, the safe designs, the assumptions, and the causes of a missing certificate. */
export function allowableNames(): readonly string[] {
  return [...allowableRules(), ...Object.keys(DISK_RULES), ...DESIGN_NAMES, ...ACCEPTABLE_CAUSES];
}

/** Whether it names a rule, a rule in one handler, a safe design, or what a certificate lacks. */
export function isAllowable(name: string): boolean {
  return (
    [...Object.keys(DISK_RULES), ...DESIGN_NAMES, ...ACCEPTABLE_CAUSES].includes(name) ||
    allowableRules().includes(omitHandler(`${name}`))
  );
}

/**
 * What is wrong with a list of rules to allow, and what to do; null if nothing is.
 *
 * @param more the other names that the command takes
 */
export function faultInAllowed(
  rules: readonly string[],
  more: readonly string[] = [],
): readonly [string, string] | null {
  // What a chaos test may lack is no rule of a step. The fuzzer has one of those names for a demand.
  const others = [...more, ...LACKS];
  const rule = rules.find((each) => !isAllowable(each) && !others.includes(each));
  if (rule === undefined) return null;
  if (rule === "applied" || Object.hasOwn(OUTCOME_PROPERTIES, rule)) {
    const problem = `${rule} is a property of the outcome, and cannot be allowed`;
    return [problem, "Correct the program or its logging"];
  }
  if (Object.hasOwn(KNOWN_FAULTS, rule)) {
    const problem = `${rule} is a known bug, and cannot be allowed`;
    return [problem, `Write the line "* ${rule}" into a file, and give that to check --expect`];
  }
  const orDemand = more.length > 0 ? ", or of a liveness check" : "";
  const remedy = `${rule}`.includes("@")
    ? `Write a rule before the @, and after it one of ${HANDLERS.join(", ")}`
    : `Use the name of a rule that a report calls false, or of a design or an assumption that it advises${orDemand}`;
  return [
    `${JSON.stringify(rule)} is not a rule${suggestion(rule, [...allowableNames(), ...others])}`,
    remedy,
  ];
}

/** For the option `allow` of a library function. @throws TypeError */
export function requireAllowable(rules: readonly string[]): void {
  const fault = Array.isArray(rules)
    ? faultInAllowed(rules)
    : ["it is not a list", "Give a list of rules"];
  if (fault !== null) throw new TypeError(`allow: ${fault.join(". ")}.`);
}
