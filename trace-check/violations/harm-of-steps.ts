/** Looks for harm in a step trace, also behind the event at which it leaves the specification. */

import type { TraceEvent } from "../../src/trace/format.ts";
import type { LoadedTrace } from "../read/files/traces.ts";
import type { SeenHarm } from "../verdict/findings.ts";
import { contrastValues } from "./invariants/violation.ts";

/** What the events so far have logged of one server. */
interface Logged {
  term: number | undefined;
  commitIndex: number;
  /** The entries that it has not yet logged as committed. */
  readonly entries: Map<number, { readonly term: number; readonly command?: unknown }>;
}

/** A value that must be the same wherever the trace shows it. */
type Claim = readonly [rule: string, subject: string, value: unknown];

const nameCommand = (index: number) => `The committed command ${index}`;

/** The first event that shows a second leader, a second committed entry, or a stale read. */
export function findHarmInSteps({ trace, locationOf }: LoadedTrace): SeenHarm | null {
  const servers = new Map<string, Logged>();
  const firsts = new Map<string, { readonly json: string; readonly position: number }>();
  const hasCommand = (index: number) => firsts.has(nameCommand(index));
  // Only one file has the events of all servers in the order of time.
  const reads = trace.header.execution === undefined ? new Reads(hasCommand) : null;

  for (const [position, event] of trace.events.entries()) {
    const server = servers.getOrInsertComputed(event.server, () => ({
      term: trace.header.initial?.[event.server]?.currentTerm,
      commitIndex: 0,
      entries: new Map(),
    }));
    follow(server, event);
    const { file, line } = locationOf(position);

    const stale = reads?.describeStale(event, server.commitIndex);
    if (stale) return { file, line, rule: "ReadsAreFresh", text: stale };

    for (const [rule, subject, value] of listClaims(server, event)) {
      const json = JSON.stringify(value ?? null);
      const first = firsts.getOrInsertComputed(subject, () => ({ json, position }));
      if (first.json === json) continue;

      const other = locationOf(first.position);
      const where = other.file === file ? `line ${other.line}` : `${other.file}:${other.line}`;
      const [here, there] = contrastValues(json, first.json);
      const text = `${subject} is ${here} here, and ${there} on ${where}.`;
      return { file, line, rule, text };
    }
  }
  return null;
}

/** A read must see each command that was applied before it began. */
class Reads {
  /** The highest index of an applied command. */
  #applied = 0;
  /** That index at the first of the reads that look the same. */
  readonly #needed = new Map<string, number>();
  readonly #hasCommand: (index: number) => boolean;

  /** @param hasCommand false for an empty entry, which a read need not see */
  constructor(hasCommand: (index: number) => boolean) {
    this.#hasCommand = hasCommand;
  }

  /** Takes the next event. Null unless it answers a read too early. */
  describeStale(event: TraceEvent, commitIndex: number): string | null {
    const { server, action, round, index = 0 } = event;
    if (action === "Apply" && this.#hasCommand(index))
      this.#applied = Math.max(this.#applied, index);
    if (action !== "ReadRequest" && action !== "AnswerRead") return null;

    const needed = this.#needed.getOrInsertComputed(`${server} ${round} ${index}`, () =>
      action === "ReadRequest" ? this.#applied : 0,
    );
    if (action === "ReadRequest" || Math.max(index, commitIndex) >= needed) return null;
    return `${server} answers a read without entry ${needed}, which was applied before the read began.`;
  }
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
    if (command) yield ["OneEntryPerIndex", nameCommand(index), command];
  }

  const { applied = [], index: last = 0 } = event;
  for (const [offset, command] of applied.entries()) {
    const index = last - applied.length + offset + 1;
    if (command) yield ["AppliedInOrder", nameCommand(index), command];
  }
}
