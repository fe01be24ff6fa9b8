/**
 * Counts the servers of a handler trace before the search. The search begins anew for each server
 * that the header does not list, so it would need minutes to reach the limit.
 */
import { atLine } from "../read/files/traces.ts";
import type { Call } from "../read/handlers/call.ts";
import { requireFewServers } from "../read/mapping/canonical.ts";

/** With more unlisted servers, a reading of all lines costs little beside the search. */
const FEW_UNLISTED = 20;

export class ServerCount {
  readonly #names: Set<string>;
  readonly #listed: number;

  constructor(listed: readonly string[]) {
    this.#names = new Set(listed);
    this.#listed = listed.length;
  }

  /** Whether the survey should count to the last line. */
  get isGrowing(): boolean {
    return this.#names.size > this.#listed + FEW_UNLISTED;
  }

  /** @throws TraceFormatError at the first server too many */
  take({ file, line, server, received, sent }: Call): void {
    this.#names.add(server);
    if (received) this.#names.add(received.from);
    for (const { to } of sent) this.#names.add(to);
    atLine(file, line, () => requireFewServers(this.#names.size));
  }
}
