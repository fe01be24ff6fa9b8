/**
 * A whole `log` begins after the snapshotIndex of its own line. A logger that writes only the changed
 * fields leaves that index out, and its log then seems to begin at the first entry.
 */
import type { DecodedCall } from "../kernel/decode.ts";
import type { FileLocation } from "../read/files/traces.ts";
import type { Call } from "../read/handlers/call.ts";
import { ALL_VALUES, type Doubted } from "../verdict/doubt.ts";
import type { Accusation, Unknown } from "../verdict/findings.ts";
import { Question } from "../verdict/question.ts";
import { obtain } from "../violations/wire/collections.ts";

export class OmittedSnapshots implements Unknown {
  readonly doubts: Doubted = ALL_VALUES;
  /** By server, the last snapshotIndex beside a whole log. */
  readonly #last = new Map<unknown, number>();
  /** By file and line, the index that is left out. */
  readonly #omitted = new Map<string, Map<number, number>>();

  /** Takes a canonical line of a handler trace. */
  takeCall({ server, state, restarted }: DecodedCall, { file, line }: FileLocation): void {
    if (state?.log === undefined || typeof state.log[0] === "number") return;

    // Some encoders drop a 0. So a restart without the index may really have lost its snapshot.
    const shown = state.snapshotIndex ?? (restarted ? 0 : undefined);
    const last = this.#last.get(server) ?? 0;
    if (shown !== undefined) this.#last.set(server, shown);
    else if (last > 0) obtain(this.#omitted, file, () => new Map()).set(line, last);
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
      field: "state.snapshotIndex",
      problem: `it is missing, so this log begins at the first entry, but an earlier log of this server begins after entry ${index}`,
      remedy: "Write snapshotIndex in each line that has the whole log",
    });
  }

  #findAt({ file, line }: FileLocation): number | undefined {
    return this.#omitted.get(file)?.get(line);
  }
}
