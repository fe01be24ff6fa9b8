import type { Start } from "../../kernel/certificate.ts";
import type { OmittedRuns } from "../../kernel/missing/omitted.ts";
import type { Section } from "../../read/files/sections.ts";
import type { FileLocation } from "../../read/files/traces.ts";
import type { Cluster } from "../safe-raft/cluster.ts";

/** What comes before the first call of a trace that begins late. `../past/` makes it up. */
export interface AssumedPast {
  readonly start: Start;
  readonly omitted: OmittedRuns;
  readonly voters: readonly string[];
  /** The sections as the search reads them. The kernel gets the lines as they are. */
  adapt(sections: readonly Section[]): readonly Section[];
  /** Takes the steps up to the first logged call. */
  play(cluster: Cluster): LateSteps;
}

/** The steps of the servers whose lines begin later than others. */
export interface LateSteps {
  /** Takes the steps that have waited for this logged call. */
  follow(call: FileLocation & { readonly server: string }): void;
  /** The server whose calls must come before the first one of this server, if any. */
  findAwaited(server: string): string | undefined;
}
