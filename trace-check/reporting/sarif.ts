import type { Log, Message, ReportingDescriptor, Result } from "sarif";
import type { Explanation } from "../explaining/explain.ts";
import { pathInRepository } from "./repository.ts";
import { basisLines, type CheckResult, notesOf } from "./result.ts";
import { paragraphsOf, reportSections } from "./sections.ts";
import { HEADLINES } from "./text.ts";

const HELP =
  "The message says what the server did, why the specification does not have that, and what it should " +
  "have done. lockstep check --open shows the steps that led there.";

const RULES: readonly ReportingDescriptor[] = [
  rule("notEnabled", "The spec does not allow the action where the event takes it."),
  rule("mismatch", "The action does something else in the spec than the event says."),
  rule("violated", "The event is a step of the spec and breaks a property."),
  rule("notSent", "The message that the event receives was sent by nobody before."),
  rule("malformed", "The file is not a trace, or is incomplete."),
];

/**
 * The result in the Static Analysis Results Interchange Format, version 2.1.0 (OASIS), which code
 * hosts show beside the lines of files.
 *
 * @param version of this program
 */
export function sarifReport(result: CheckResult, version: string): string {
  const log: Log = {
    version: "2.1.0",
    $schema: "https://json.schemastore.org/sarif-2.1.0.json",
    runs: [
      {
        tool: { driver: { name: "lockstep check", version, rules: [...RULES] } },
        invocations: [
          {
            executionSuccessful: !result.malformed.some(({ isInternal }) => isInternal),
            toolExecutionNotifications: [...basisLines(result), ...notesOf(result)].map((text) => ({
              level: "note",
              message: messageOf(text),
            })),
          },
        ],
        columnKind: "utf16CodeUnits",
        results: [
          ...result.divergences.map(divergenceResult),
          ...result.malformed.map(({ file, line, message }) =>
            resultOf("malformed", message, file, line),
          ),
        ],
      },
    ],
  };
  return `${JSON.stringify(log, null, 2)}\n`;
}

function rule(id: string, text: string): ReportingDescriptor {
  return {
    id,
    shortDescription: { text },
    fullDescription: { text },
    help: { text: `${text} ${HELP}` },
    defaultConfiguration: { level: "error" },
  };
}

/** The divergence, with the events that led to it as the steps of a code flow. */
function divergenceResult(divergence: Explanation): Result {
  const steps = [
    ...divergence.before,
    { file: divergence.file, line: divergence.line, text: divergence.event },
  ];
  const locations = steps.map(({ file, line, text }) => ({
    location: { ...locationOf(file, line), message: messageOf(text) },
  }));
  return {
    ...resultOf(divergence.kind, textOf(divergence), divergence.file, divergence.line),
    codeFlows: [{ threadFlows: [{ locations }] }],
  };
}

function resultOf(ruleId: string, text: string, file: string, line: number): Result {
  const ruleIndex = RULES.findIndex(({ id }) => id === ruleId);
  const locations = [locationOf(file, line)];
  return { ruleId, ruleIndex, level: "error", message: messageOf(text), locations };
}

/** In a message, braces stand for its arguments unless they are doubled. */
function messageOf(text: string): Message {
  return { text: text.replaceAll(/[{}]/g, "$&$&") };
}

/** A line for each thing there is to say, the verdict first: hosts may show no more than that. */
function textOf(divergence: Explanation): string {
  const { server, seq, action, kind, did, stateText, event } = divergence;
  return [
    `${server} #${seq} ${action}: ${HEADLINES[kind]}.`,
    did,
    ...reportSections(divergence).map((told) => `${told.label}: ${paragraphsOf(told).join(" ")}`),
    `event: ${event}`,
    ...(stateText === null ? [] : [`before it: ${stateText}`]),
  ].join("\n");
}

/** A line of 0 is the file as a whole: it has no region. */
function locationOf(file: string, line: number) {
  return {
    physicalLocation: {
      artifactLocation: { uri: uriOf(file) },
      ...(line > 0 ? { region: { startLine: line } } : {}),
    },
  };
}

/** The path from the repository's root as a relative reference; one outside of it as a file URI. */
function uriOf(file: string): string {
  const path = pathInRepository(file)
    .replaceAll("\\", "/")
    .split("/")
    .map(encodeURIComponent)
    .join("/");
  if (path.startsWith("/")) return `file://${path}`;
  return /^[A-Za-z]%3A\//.test(path) ? `file:///${path.replace("%3A", ":")}` : path;
}
