/**
 * The usual line of a step trace, as tables that are derived from the protocol. It is what
 * `JSON.stringify` makes of the recorder's event: no spaces, and the fields in the format's order.
 */
import { ACTIONS, VARIABLES } from "../../../src/trace/format.ts";
import {
  type Domain,
  EVENT_FIELDS,
  MESSAGES,
  MODULE,
  messageToPeer,
  ROLES,
  VARIABLE,
} from "../../../src/trace/protocol/index.ts";
import { AT, FORMS } from "../steps/event-records.ts";
import { literal, words } from "./cursor.ts";

/** Where the record of an event has its parameters. Its `round` is the variable. */
const PARAMETER_POSITIONS: Readonly<Record<string, number>> = {
  command: AT.command,
  configuration: AT.configuration,
  index: AT.index,
  round: AT.readRound,
};

const actions = ACTIONS.map((action) => ({
  action,
  changesMembers: MODULE.RaftMembership.actions.some((each) => each === action),
  toPeer: messageToPeer(action),
  parameters: Object.entries(EVENT_FIELDS[action]).map(([name, kind]) => ({
    key: literal(`,"${name}":`),
    kind: kind as Domain | "id" | "command" | "configuration",
    position: PARAMETER_POSITIONS[name] ?? AT.received,
  })),
}));

const messages = MESSAGES.map((type) => ({
  type,
  forms: (FORMS.get(type) ?? []).map(({ blank, fields, shape }) => ({
    blank,
    shape,
    fields: fields.map(({ name, domain, position }) => ({
      key: literal(`,"${name}":`),
      domain,
      position,
      isSender: name === "from",
    })),
  })),
}));

const variables = VARIABLES.map((name, number) => ({
  name,
  domain: VARIABLE[name].domain,
  isByPeer: VARIABLE[name].isByPeer,
  position: AT[name],
  /** For sets of variables. */
  bit: 1 << number,
}));

export type ActionSyntax = (typeof actions)[number];
export type FormSyntax = (typeof messages)[number]["forms"][number];
export type VariableSyntax = (typeof variables)[number];

// Each word begins after the opening quote of its string.
export const ACTION_WORDS = words(actions.map((each) => [`${each.action}"`, each]));
export const MESSAGE_WORDS = words(messages.map((each) => [`${each.type}"`, each]));
export const VARIABLE_WORDS = words(variables.map((each) => [`${each.name}":`, each]));
export const ROLE_WORDS = words(ROLES.map((role) => [`${role}"`, role]));

/** The set of some variables, as bits. */
export function bitsOf(names: Iterable<string>): number {
  const all = new Set(names);
  return variables.reduce((bits, { name, bit }) => (all.has(name) ? bits | bit : bits), 0);
}

export const TEXT = {
  server: literal('{"server":"'),
  seq: literal('","seq":'),
  action: literal(',"action":"'),
  applied: literal(',"applied":['),
  sent: literal(',"sent":['),
  changed: literal(',"changed":{'),
  id: literal('{"id":"'),
  type: literal('","type":"'),
  term: literal('{"term":'),
  command: literal(',"command":'),
  voters: literal('{"voters":'),
  newVoters: literal(',"newVoters":'),
  learners: literal(',"learners":'),
  null: literal("null"),
  true: literal("true"),
  false: literal("false"),
};

export const BYTE = {
  quote: 0x22,
  comma: 0x2c,
  colon: 0x3a,
  openList: 0x5b,
  closeList: 0x5d,
  openObject: 0x7b,
  closeObject: 0x7d,
  return: 0x0d,
  newline: 0x0a,
} as const;
