import type { Outcome } from "../running-server.ts";

/** The outcome of a request that was not accepted. */
export type Rejection = Extract<Outcome, { readonly status: "refused" }>;

/** A rejection without a code. Null if there is no reason. */
export function toRejection(reason: string | null): Rejection | null {
  return reason === null ? null : { status: "refused", reason };
}
