/** Looks for harm in a step trace, also behind the event at which it leaves the specification. */
import type { TraceEvent } from "../../src/trace/format.ts";
import type { LoadedTrace } from "../read/files/traces.ts";
import type { SeenHarm } from "../verdict/findings.ts";
import { valueText } from "./invariants/violation.ts";
import { obtain } from "./wire/collections.ts";

/** What the events so far have logged of one server. */
interface Logged {
  term: number | undefined;
  commitIndex: number;
  /** The entries that it has not yet logged as committed. */
  readonly entries: Map<number, { readonly term: number; readonly command?: unknown }>;
}

/** A value that must be the same wherever the trace shows it. */
type Claim = readonly [rule: string, subject: string, value: unknown];

/** The first event that shows a second leader of a term, or a second committed entry at an index. */
export function findHarmInSteps({ trace, locationOf }: LoadedTrace): SeenHarm | null {
  const servers = new Map<string, Logged>();
  const firsts = new Map<string, { readonly json: string; readonly position: number }>();

  for (const [position, event] of trace.events.entries()) {
    const server = obtain(servers, event.server, () => ({
      term: trace.header.initial?.[event.server]?.currentTerm,
      commitIndex: 0,
      entries: new Map(),
    }));
    follow(server, event);

    for (const [rule, subject, value] of listClaims(server, event)) {
      const json = JSON.stringify(value ?? null);
      const first = obtain(firsts, subject, () => ({ json, position }));
      if (first.json === json) continue;

      const { file, line } = locationOf(position);
      const other = locationOf(first.position);
      const where = other.file === file ? `line ${other.line}` : `${other.file}:${other.line}`;
      const text = `${subject} is ${valueText(json)} here, and ${valueText(first.json)} on ${where}.`;
      return { file, line, rule, text };
    }
  }
  return null;
}

function follow(server: Logged, { action, changed = {} }: TraceEvent): void {
  const { entries } = server;
  server.term = changed.currentTerm ?? server.term;
  server.commitIndex = changed.commitIndex ?? (action === "Restart" ? 0 : server.commitIndex);
  if (changed.log === undefined) return;

  const [from, added] = changed.log;
  const replacesAll = action === "Restart" || action === "HandleInstallSnapshotRequest";
  for (const index of entries.keys()) if (replacesAll || index >= from) entries.delete(index);
  for (const [offset, entry] of added.entries()) entries.set(from + offset, entry);
}

function* listClaims(server: Logged, event: TraceEvent): Generator<Claim> {
  if (event.action === "BecomeLeader" && server.term !== undefined)
    yield ["OneLeaderPerTerm", `The leader of term ${server.term}`, event.server];

  // The map has the indexes in rising order.
  for (const [index, { term, command }] of server.entries) {
    if (index > server.commitIndex) break;
    server.entries.delete(index);
    yield ["OneEntryPerIndex", `The term of the committed entry ${index}`, term];
    if (command) yield ["OneEntryPerIndex", `The committed command ${index}`, command];
  }

  const { applied = [], index: last = 0 } = event;
  for (const [offset, command] of applied.entries()) {
    const index = last - applied.length + offset + 1;
    if (command) yield ["AppliedInOrder", `The committed command ${index}`, command];
  }
}
