/** How the check of the rules has ended. The later checks choose by this what is left to do. */
import type { FromZero } from "../read/handlers/indexing.ts";
import type { CallChecker } from "../search/calls/checker.ts";

export type Stop =
  | StopOfCalls
  /** The rules for messages have read all lines. */
  | { readonly by: "messages" }
  /** The trace begins late, and no assumed past has led to a certificate. */
  | { readonly by: "past" }
  | { readonly by: "invalidInput" };

/** The search has followed the calls, to the first that fails or to the last. */
export interface StopOfCalls {
  readonly by: "calls";
  /** How many it has taken. */
  readonly calls: number;
  /** The indexes that it has read as counting from 0. */
  readonly fromZero: FromZero;
  /** Whether a call has failed that is the first of its server. */
  readonly isAtFirstCall: boolean;
  /** By server: the last line that it has taken. */
  readonly lastLines: ReadonlyMap<string, number>;
  /** Whether any rule is allowed, and whether a call has needed that. */
  readonly allowsRule: boolean;
  readonly needsAllowedRule: boolean;
}

/** Where a search has ended. */
export function describeStop({ calls, indexing, failure, cluster }: CallChecker): StopOfCalls {
  const allowed = cluster.allowed.all;
  return {
    by: "calls",
    calls,
    fromZero: indexing.fromZero,
    isAtFirstCall: failure?.server.calls === 1,
    lastLines: new Map(cluster.servers.map(({ name, lastLine }) => [name, lastLine])),
    allowsRule: allowed.length > 0,
    needsAllowedRule: allowed.some(({ count }) => count > 0),
  };
}
