/**
 * A whole `log` begins after the snapshotIndex of its own line. A logger that writes only the changed
 * fields leaves that index out, and its log then seems to begin at the first entry.
 */

import type { DecodedCall } from "../kernel/read/decode.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Call } from "../read/handlers/call.ts";
import { ALL_VALUES, type Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";

export class OmittedSnapshots implements Unknown {
  readonly doubts: Doubted = ALL_VALUES;
  /** By server, the snapshotIndex of its last whole log, and whether its log has no entry. */
  readonly #last = new Map<unknown, { index: number; isEmpty: boolean }>();
  #firstIndex = 1;
  /** By file and line, the index that is left out. */
  readonly #omitted = new Map<string, Map<number, number>>();

  /** Takes a canonical line of a handler trace. */
  takeCall({ server, state, restarted }: DecodedCall, { file, line }: FileLocation): void {
    const { log, snapshotIndex } = state ?? {};
    const last = this.#last.getOrInsertComputed(server, () => ({ index: -1, isEmpty: true }));
    if (snapshotIndex === -1) this.#firstIndex = 0;
    if (log !== undefined) last.isEmpty = log.length === 0;

    // A snapshot leaves an empty log as it is, so such a logger writes only the index.
    const isWhole = log === undefined ? last.isEmpty : typeof log[0] !== "number";
    if (!isWhole) return;
    last.index = snapshotIndex ?? last.index;
    if (log === undefined || snapshotIndex !== undefined) return;

    // Some encoders drop a 0. So a restart without the index may really have lost its snapshot.
    if (restarted) last.index = -1;
    if (last.index >= this.#firstIndex)
      this.#omitted.getOrInsertComputed(file, () => new Map()).set(line, last.index);
  }

  /** The call with the index that it leaves out. Harm must show in that reading. */
  complete(call: Call): Call {
    const snapshotIndex = this.#findAt(call);
    if (snapshotIndex === undefined || call.state.log === undefined) return call;
    const log = { ...call.state.log, from: snapshotIndex + 1 };
    return { ...call, state: { ...call.state, snapshotIndex, log } };
  }

  askAbout(accusation: Accusation): Question | null {
    const index = this.#findAt(accusation);
    if (index === undefined) return null;
    return new Question(accusation, {
      cause: "missingSnapshotIndex",
      field: "state.snapshotIndex",
      problem: `it is missing, so this log begins at the first entry, but this server has a snapshot up to entry ${index}`,
    });
  }

  #findAt({ file, line }: FileLocation): number | undefined {
    return this.#omitted.get(file)?.get(line);
  }
}
