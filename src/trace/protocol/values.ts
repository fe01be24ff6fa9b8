/** What the spec's domains are in TypeScript. */
import { type LoggedVariable, VARIABLE, VARIABLES, type VariableName } from "./generated.ts";

/** The roles of a server. */
export const ROLES = ["Follower", "Candidate", "Leader"] as const;
/** The role of a server. */
export type Role = (typeof ROLES)[number];

/** An entry of a log: its command is null in a leader's empty one, the spec's `NoOp`. */
export interface Entry {
  readonly term: number;
  readonly command: string | null;
}

/** The type of each domain of the generated tables. */
export interface Domains {
  readonly natural: number;
  readonly positive: number;
  readonly boolean: boolean;
  readonly true: true;
  readonly false: false;
  readonly server: string;
  readonly vote: string | null;
  readonly servers: readonly string[];
  readonly role: Role;
  readonly entries: readonly Entry[];
}

/** The name of a set of values that a field or a variable may have. */
export type Domain = keyof Domains;

/** The value of a variable on one server. */
export type VariableValue<Name extends LoggedVariable> =
  (typeof VARIABLE)[Name]["isByPeer"] extends true
    ? Readonly<Record<string, number>>
    : Domains[(typeof VARIABLE)[Name]["domain"]];

/** The role that a variable belongs to, and whose beginning resets it; null for none. */
export const ROLE_OF = Object.fromEntries(
  VARIABLES.map((name) => [name, VARIABLE[name].role]),
) as Readonly<Record<VariableName, Role | null>>;
