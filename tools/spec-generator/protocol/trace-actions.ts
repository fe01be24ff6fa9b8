/** The text of `spec/generated/TraceActions.tla`: the lists of actions, messages and variables for traces. */

import { isLogged } from "../../../src/tla/declared/types.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import { DO } from "./steps.ts";
import type { VariableFacts, Vocabulary } from "./vocabulary.ts";

const HEAD = `---------------------------- MODULE TraceActions ---------------------------
(***************************************************************************)
(* Written by \`lockstep compile\`: change the modules below, not this.      *)
(*                                                                         *)
(* The actions by the names that events have, with the parameters that     *)
(* events tell, and the variables that they log.                           *)
(***************************************************************************)
EXTENDS TraceOperators
`;

/** The field of an event that gives each parameter of an action. */
const EVENT_FIELDS: Readonly<Record<string, string>> = {
  m: "e.received[1]",
  command: "e.command",
  index: "e.index",
  p: "e.to",
  prevLogIndex: "e.prevLogIndex",
  count: "e.count",
  read: "read",
  next: "e.configuration[1]",
};

/** No follower sends these. It may send a request of a new type, such as one for a read. */
const ISSUED_REQUESTS = [
  "RequestVoteRequest",
  "AppendEntriesRequest",
  "InstallSnapshotRequest",
  "ConfirmLeadershipRequest",
];

export function traceActions(vocabulary: Vocabulary): string {
  const requests = [...vocabulary.messages.keys()].filter((type) => ISSUED_REQUESTS.includes(type));
  return [
    HEAD,
    "\\* For RequestTypes.",
    `AllRequestTypes ==\n  {${requests.join(",\n   ")}}`,
    "",
    ...messageTypes(vocabulary),
    "",
    "\\* The first state of what no trace begins with.",
    `OthersInit == ${vocabulary.inits.join(" /\\ ")}`,
    "",
    "\\* The step of s that the event e names.",
    "Take(e, s) ==",
    ...steps(vocabulary),
    "",
    "\\* <<name, expected by the spec, logged>> of all that the event can tell.",
    ...comparisons([...vocabulary.variables]),
    "",
    `${"=".repeat(77)}`,
    "",
  ].join("\n");
}

/**
 * Checks each message by the type invariant of its module. Raft's comes last, because it has the
 * most types.
 */
function messageTypes({ messages }: Vocabulary): readonly string[] {
  const byInvariant = new Map<string, string[]>();
  for (const [type, { invariant }] of messages) {
    byInvariant.getOrInsertComputed(invariant, () => []).push(type);
  }
  const [raft, ...others] = byInvariant;
  return [
    "AnyMessageTypeOK(m) ==",
    ...others.map(([invariant, types]) => {
      const isOne = types.map((type) => `m.type = ${type}`).join("\n     \\/ ");
      return `  IF ${types.length > 1 ? "\\/ " : ""}${isOne}\n  THEN ${invariant}(m) ELSE`;
    }),
    `  ${raft?.[0] ?? ""}(m)`,
  ];
}

/**
 * The arms of Take's CASE. An event does not give the whole `read`, so that step chooses one. Only
 * an action with the parameter `next` changes `configurations`.
 */
function steps({ actions }: Vocabulary): readonly string[] {
  return [...actions].map(([name, { parameters }], index) => {
    const begin = `  ${index === 0 ? "CASE" : "  []"} e.action = "${name}" ->\n         `;
    const operands = ["s", ...parameters.map((each) => eventFieldOf(each, name))];
    const step = `${DO}${name}(${operands.join(", ")})`;
    const choice = parameters.includes("read")
      ? "\\E read \\in MostDemanding(ReadsNamed(e, s)) : "
      : "";
    const history = parameters.includes("next")
      ? "configurations' = ConfigurationsAfter(s, e.command, e.configuration[1])"
      : "UNCHANGED configurations";
    return `${begin}/\\ ${choice}${step}\n         /\\ ${history}`;
  });
}

function eventFieldOf(parameter: string, action: string): string {
  const field = EVENT_FIELDS[parameter];
  if (field !== undefined) return field;
  throw new RefusedError(
    `No field of an event gives ${parameter}, a parameter of ${action}: add it to EVENT_FIELDS in tools/spec-generator/protocol/trace-actions.ts.`,
  );
}

/**
 * The definition of Comparisons. A variable that belongs to a role is compared only if the server
 * has that role after the step.
 */
function comparisons(variables: readonly (readonly [string, VariableFacts])[]): readonly string[] {
  const logged = variables.filter(([, facts]) => isLogged(facts));
  const of = (role: string | null): readonly string[] =>
    logged.filter(([, facts]) => facts.role === role).map(([name, facts]) => compared(name, facts));
  const roles = new Set(logged.flatMap(([, { role }]) => role ?? []));
  return [
    "Comparisons(e, s) ==",
    "  LET logged == LoggedVariables(trace, s)",
    '  IN  << <<"sent", SentToKnown(e, s), e.sent>> >>',
    ...of(null).map((each) => `      \\o ${each}`),
    "      \\o CompareRead(e, s)",
    "      \\o CompareApplied(e, s)",
    ...[...roles].map((role, index) => {
      const begin = index === 0 ? "      \\o IF" : "         ELSE IF";
      return `${begin} role'[s] = ${role}\n         THEN ${of(role).join("\n              \\o ")}`;
    }),
    "         ELSE <<>>",
  ];
}

function compared(name: string, { domain, isByPeer }: VariableFacts): string {
  if (domain === "entries") return "CompareLog(e, s, logged)";
  const values = `logged, "${name}", e.${name}, ${name}[s], ${name}'[s]`;
  return isByPeer ? `CompareForPeers(${values}, KnownPeers(s)')` : `CompareChange(${values})`;
}
