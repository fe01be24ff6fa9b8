/** Writes the result in SARIF 2.1.0 (OASIS), which code hosts show beside the lines of files. */

import type { Log, Result } from "sarif";
import { replaceMarks } from "../../../src/support/keep-whole.ts";
import type { FileLocation } from "../../read/files/traces.ts";
import type { Explanation } from "../explain/explain.ts";
import { allowedText, proofWarning } from "./allowed.ts";
import { describeMeaning } from "./certification.ts";
import { headlineOf } from "./failure-text.ts";
import { pathInRepository } from "./repository.ts";
import { type CheckResult, hasOther, isAsExpected, notesOf, printable } from "./result.ts";
import { detailRows } from "./row-details.ts";
import { paragraphsOf, reportSections } from "./sections.ts";
import { basisLines } from "./summary.ts";

const HELP =
  "The message says what the server did, why the specification does not have that, and what it should have done. lockstep check --open shows the steps that led there.";

/**
 * The ids are the kinds of divergences and of other failures, and three more. `resultOf` looks them
 * up, so a new kind must be added here.
 */
const RULES = Object.entries({
  notEnabled: "The spec does not allow this action in the server's present state.",
  mismatch: "The spec gives this action a different result than the event reports.",
  violated: "The event is a step of the spec and breaks a property.",
  notSent: "The message that the event receives was sent by nobody before.",
  malformed: "The file is not a trace, or is incomplete.",
  allowed: "A rule is false, and was allowed. The proof does not cover the verdict.",
  coverage:
    "Coverage is required, but an action never occurs, or a rule is always true or always false.",
  stopped: "An error has stopped the check.",
  uncertified: "Nothing failed, but no certificate was found. The Raft may be right or wrong.",
  certificate: "A trace is UNCERTIFIED, and its cause is not accepted.",
}).map(([id, text]) => ({
  id,
  shortDescription: { text },
  fullDescription: { text },
  help: { text: `${text} ${HELP}` },
  defaultConfiguration: { level: levelOf(id) },
}));

/**
 * One result for each divergence, malformed trace, other failure, allowed rule, and trace without a
 * certificate.
 *
 * @param version of this program
 */
export function sarifReport(result: CheckResult, version: string): string {
  const notes = [...basisLines(result), ...notesOf(result)];
  const otherFailures = isAsExpected(result) ? [] : (result.otherFailures ?? []);
  // Code scanning would raise an alert for each result, so an expected one is left out.
  const rows = detailRows(result).filter((row) => row.expected === undefined);
  const isStopped = hasOther(result, "stopped");
  const invocation = {
    executionSuccessful: !isStopped && !result.malformed.some(({ isInternal }) => isInternal),
    toolExecutionNotifications: notes.map((text) => ({
      level: "note" as const,
      ...messageOf(text),
    })),
  };
  const faults = rows
    .flatMap((row) => row.malformed)
    .map((fault) => resultOf("malformed", fault.message, fault));
  const others = otherFailures.map(({ kind, file, message, details }) =>
    resultOf(kind, [`${message}.`, ...details].join("\n"), { file, line: 0 }),
  );
  const allowed = result.allowed.flatMap((each) =>
    each.first
      ? resultOf("allowed", `${allowedText(each)}: ${proofWarning([each])}.`, each.first)
      : [],
  );
  const uncertified = rows
    .flatMap((row) => row.uncertified)
    .map(({ reason, ...location }) =>
      resultOf(
        "uncertified",
        `${printable(reason)}.\nThis means that ${describeMeaning([location])}.`,
        location,
      ),
    );
  const run: Log["runs"][number] = {
    tool: { driver: { name: "lockstep check", version, rules: RULES } },
    invocations: [invocation],
    columnKind: "utf16CodeUnits",
    results: [
      ...rows.flatMap((row) => row.divergences).map(divergenceResult),
      ...faults,
      ...others,
      ...allowed,
      ...uncertified,
    ],
  };
  const $schema = "https://json.schemastore.org/sarif-2.1.0.json";
  return `${JSON.stringify({ version: "2.1.0", $schema, runs: [run] } satisfies Log, replaceMarks, 2)}\n`;
}

/**
 * The verdict comes first, because some hosts show only one line. The causes become a code flow.
 */
function divergenceResult(divergence: Explanation): Result {
  const { kind, did, stateText, event, before } = divergence;
  const text = [
    `${headlineOf(divergence)}.`,
    did,
    ...reportSections(divergence).map(
      (section) => `${section.label}: ${paragraphsOf(section).join(" ")}`,
    ),
    `event: ${event}`,
    ...(stateText === null ? [] : [`before it: ${stateText}`]),
  ].join("\n");
  const steps = [...before, { ...divergence, text: event }];
  const locations = steps.map((it) => ({ location: { ...locationOf(it), ...messageOf(it.text) } }));
  return { ...resultOf(kind, text, divergence), codeFlows: [{ threadFlows: [{ locations }] }] };
}

function levelOf(ruleId: string): "warning" | "error" {
  return ruleId === "allowed" || ruleId === "uncertified" ? "warning" : "error";
}

/** A result of one of RULES, at one place. */
function resultOf(ruleId: string, text: string, location: FileLocation): Result {
  const ruleIndex = RULES.findIndex(({ id }) => id === ruleId);
  return {
    ruleId,
    ruleIndex,
    level: levelOf(ruleId),
    ...messageOf(text),
    locations: [locationOf(location)],
  };
}

/** SARIF reads braces in a message as placeholders, unless they are doubled. */
function messageOf(text: string) {
  return { message: { text: text.replaceAll(/[{}]/g, "$&$&") } };
}

/**
 * A file outside of a repository has a file URI. A line of 0 is the file as a whole. GitHub
 * requires a line, so it gets the first.
 */
function locationOf({ file, line }: FileLocation) {
  const path = pathInRepository(file).split(/[/\\]/).map(encodeURIComponent).join("/");
  // An absolute path becomes a file URI: `/a`, or `C:/a`, whose colon was encoded above.
  const uri = path.replace(/^\//, "file:///").replace(/^([A-Za-z])%3A\//, "file:///$1:/");
  const region = { startLine: Math.max(1, line) };
  return { physicalLocation: { artifactLocation: { uri }, region } };
}
