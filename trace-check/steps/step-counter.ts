/** Counts what a report says of a step trace, besides its verdict. */
import { EMPTY_TUPLE, field, fieldName } from "../../src/tla/engine/runtime.ts";
import { FunctionValue, type SetValue, type Value } from "../../src/tla/engine/values.ts";
import { noActions, type TraceHeader, VARIABLES } from "../../src/trace/format.ts";
import { VARIABLE } from "../../src/trace/protocol/index.ts";
import { type Basis, emptyBasis } from "../read/basis.ts";
import { UnreadValues } from "../read/lenient/unread-values.ts";
import { AT, type DecodedEvent } from "../read/steps/event-records.ts";
import { emptyRuleCounts } from "../search/steps/coverage.ts";

/** The variables that spec/traces/TraceRaft.tla compares only in one role, after the step. */
const ONLY_IN_ROLE = VARIABLES.flatMap((name) => {
  const { role } = VARIABLE[name];
  return role === null ? [] : { kind: `changed.${name}`, role, position: AT[name] };
});

const TERM = fieldName("term");

/**
 * Counts the coverage and the basis of a trace, and the values that the spec does not compare.
 *
 * @param rules the rules whose results are counted
 */
export function stepCounter(header: TraceHeader, rules: readonly string[] | null) {
  const counts = { events: 0, coverage: noActions(), basis: emptyBasis(header) };
  const skipped = new UnreadValues();
  // If a trace does not log the role, none is known, and the variables of roles count as unread.
  const roles = new Map<string, Value>();
  const count = (event: DecodedEvent) => {
    const { server, action, fields } = event;
    counts.events++;
    counts.coverage[action]++;
    addEvent(counts.basis, event);
    if (action === "Restart") roles.delete(server);
    const newRole = logged(fields[AT.role]);
    if (newRole !== undefined) roles.set(server, newRole);
    for (let number = 0; number < ONLY_IN_ROLE.length; number++) {
      const { kind, role, position } = ONLY_IN_ROLE[number] as (typeof ONLY_IN_ROLE)[number];
      if (fields[position] !== EMPTY_TUPLE && roles.get(server) !== role)
        skipped.addCount(kind, valuesIn(logged(fields[position])));
    }
  };
  /**
   * What a valid trace adds to the result. It names its actions, so it is its own certificate.
   *
   * @param decoded the values that the decoder of each file has counted
   */
  const certified = (decoded: readonly UnreadValues[]) => ({
    certifiedTraces: 1,
    values: decoded.reduce((sum, { values }) => sum + values, 0),
    unread: [...decoded, skipped].flatMap(({ unread }) => unread),
  });
  const all = Object.assign(counts, { rules: rules && emptyRuleCounts(rules) });
  return { counts: all, count, certified };
}

function addEvent(basis: Basis, { server, action, fields, sent }: DecodedEvent): void {
  if (!basis.servers.includes(server)) basis.servers.push(server);
  // A trace may leave out currentTerm. A sent message then shows the term.
  const termOfMessage = sent.length > 0 ? field(sent[0] as Value, TERM) : 0;
  const term = (logged(fields[AT.currentTerm]) ?? termOfMessage) as number;
  basis.highestTerm = Math.max(basis.highestTerm, term);
  if (action === "BecomeLeader") basis.leaders++;
  else if (action === "Restart") basis.restarts++;
  else if (action === "AdvanceCommitIndex")
    basis.committed = Math.max(basis.committed, fields[AT.index] as number);
}

/** The value in an optional field of a record. */
function logged(optional: Value | undefined): Value | undefined {
  return optional === EMPTY_TUPLE ? undefined : (optional as FunctionValue).values[0];
}

/** How many values a line has for a variable. An empty list or object counts as one. */
function valuesIn(value: Value | undefined): number {
  if (typeof value !== "object") return 1;
  return Math.max(1, value instanceof FunctionValue ? value.domain.size : (value as SetValue).size);
}
