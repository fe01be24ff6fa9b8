/**
 * What a step function may append to a leader's log. The spec lets a leader append any command at any
 * time. But nobody has asked for a command that the core takes from its log, or for members that it
 * makes up. So each entry must come from an argument of the host, and so must each snapshot.
 */
import type { ts } from "ts-morph";
import type * as V from "../prover/values.ts";
import type { Call, Contracts } from "./contracts.ts";
import { layoutsOf } from "./core-layout.ts";
import { HOST_CALLS } from "./host-contract.ts";
import { bool, FALSE } from "./logic.ts";
import { demand } from "./machine.ts";
import type { Spec } from "./spec.ts";
import { UNDEFINED } from "./values.ts";

/** The position of the parameter with the wanted members, or -1. */
function membersIn({ parameters }: ts.SignatureDeclaration): number {
  return parameters.findIndex(({ type }) => type?.getText() === "Members");
}

/**
 * Whether a function may append commands of clients. The `@ensures` of `propose` says which ones,
 * and so it also covers the step functions that `propose` gives commands to.
 */
function takesCommands(node: ts.SignatureDeclaration): boolean {
  const name = node.name?.getText() ?? "";
  if (Object.hasOwn(HOST_CALLS, name)) return name === "propose";
  return node.parameters.some(({ type }) => /\bCommand\b/.test(type?.getText() ?? ""));
}

/** A step function `top` calls another one, and may give it only what it has got itself. */
export function demandPassedOn(top: Call, { node, args }: Call): void {
  if (takesCommands(node)) {
    demand("only propose appends a client's command", bool(takesCommands(top.node)));
  }
  if (membersIn(node) < 0) return;
  const isSame = args[membersIn(node)] === top.args[membersIn(top.node)];
  demand("only the host chooses the members", bool(isSame));
}

/** A step function `top` takes an action. `values` are the action's arguments in the spec. */
export function demandAskedFor(
  { spec, contracts }: { spec: Spec; contracts: Contracts },
  top: Call,
  action: string,
  { server, values }: { server: V.Value; values: readonly V.Value[] },
): void {
  // The spec has no state machine, so it would take any text for the data of a snapshot.
  if (action === "CompactLog") demand("only the host makes a snapshot", FALSE);
  if (action !== "ClientRequest" && action !== "ChangeConfiguration") return;
  const position = membersIn(top.node);
  const type = top.node.parameters[position]?.type;
  if (type !== undefined) {
    const { layout } = layoutsOf(contracts.program).of(type);
    const members = contracts.view(layout, top.args[position] ?? UNDEFINED, "members");
    demand("LeadsToMembers", spec.holds("LeadsToMembers", [...values, members]));
  } else if (action === "ChangeConfiguration") {
    // The spec allows only one configuration after that of a joint phase.
    demand("only the host chooses the members", spec.holds("IsInJointPhase", [server]));
    demand("KeepsLeft", spec.holds("KeepsLeft", [server, ...values]));
  } else if (!takesCommands(top.node)) demand("only propose appends a client's command", FALSE);
}
