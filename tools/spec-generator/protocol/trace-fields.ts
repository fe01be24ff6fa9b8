/** The text of `spec/generated/TraceFields.tla`: the types of all that an event logs. */

import { type Domain, isLogged } from "../../../src/tla/declared/types.ts";
import { RefusedError } from "../../../src/tla/engine/errors.ts";
import type { VariableFacts, Vocabulary } from "./vocabulary.ts";

const HEAD = `---------------------------- MODULE TraceFields ----------------------------
(***************************************************************************)
(* Written by \`lockstep compile\` from the type invariants: change those.   *)
(*                                                                         *)
(* The types of messages, of events and of the variables that they log.    *)
(***************************************************************************)
EXTENDS TraceDiagnosis

\\* To the compiler, a value of two types has none.
Anything == Nat \\cup STRING

\\* A trace may name a server that is not in the cluster.
Name == STRING

ByPeer             == [Name -> Nat]
EntryShape         == [term : Nat, command : Nat]
ConfigurationShape == [voters : SUBSET Name, newVoters : SUBSET Name, learners : SUBSET Name]
`;

const SHAPES: Readonly<Record<Domain, string>> = {
  natural: "Nat",
  positive: "Nat",
  boolean: "BOOLEAN",
  true: "BOOLEAN",
  false: "BOOLEAN",
  server: "Name",
  vote: "Name",
  servers: "SUBSET Name",
  role: "STRING",
  entries: "Seq(EntryShape)",
  records: "Anything",
};

/** The fields of an event besides its variables. TraceData.tla describes them. */
const OWN_FIELDS = {
  action: "STRING",
  server: "Name",
  command: "Nat",
  index: "Nat",
  readRound: "Nat",
  to: "Name",
  prevLogIndex: "Nat",
  count: "Nat",
  notSent: "BOOLEAN",
  isLast: "BOOLEAN",
  configuration: "Seq(ConfigurationShape)",
  applied: "Seq(Seq([command : Nat]))",
  received: "Seq(MessageShape)",
  sent: "SUBSET MessageShape",
  kept: "SUBSET MessageShape",
};

/** @throws RefusedError if a variable has the name of a field that each event has */
export function traceFields({ messages, variables }: Vocabulary): string {
  const logged = [...variables].filter(([, facts]) => isLogged(facts));
  for (const [name, { module, line }] of logged) {
    if (!Object.hasOwn(OWN_FIELDS, name)) continue;
    throw new RefusedError(
      `Rename the variable ${name} (${module}.tla, line ${line}): each event has a field of that name.`,
    );
  }
  const changes = logged.map(([name, facts]) => [name, `Seq(${writeChange(facts)})`] as const);

  // No trace logs the entries that a snapshot includes.
  const ofMessages = new Map([["included", SHAPES.entries]]);
  for (const form of [...messages.values()].flatMap(({ forms }) => forms)) {
    for (const [name, domain] of Object.entries(form)) {
      const isMixed = ofMessages.has(name) && ofMessages.get(name) !== SHAPES[domain];
      ofMessages.set(name, isMixed ? "Anything" : SHAPES[domain]);
    }
  }

  return [
    HEAD,
    "\\* A message has some of these fields.",
    `MessageShape ==\n  [type : STRING] \\cup\n${writeRecords([...ofMessages])}\n`,
    `EventShape ==\n${writeRecords([...Object.entries(OWN_FIELDS), ...changes])}\n`,
    "LoggedShapes ==",
    ...logged.map(([name, facts]) => `  /\\ ${name} \\in [Server -> ${writeValue(facts)}]`),
    "=".repeat(77),
    "",
  ].join("\n");
}

function writeRecords(fields: readonly (readonly [name: string, set: string])[]): string {
  return `  [${fields.map(([name, set]) => `${name} : ${set}`).join(",\n   ")}]`;
}

function writeValue({ domain, isByPeer }: VariableFacts): string {
  return isByPeer ? `[Server -> ${SHAPES[domain]}]` : SHAPES[domain];
}

/** A change of the log is an index and entries, so its parts have no common type. */
function writeChange({ domain, isByPeer }: VariableFacts): string {
  if (domain === "entries") return "Anything";
  return isByPeer ? "ByPeer" : SHAPES[domain];
}
