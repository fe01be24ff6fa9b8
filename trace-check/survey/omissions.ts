/** What the logger of a whole trace may have forgotten: restarts, a handler, an encoding, or a shift. */
import type { DecodedCall, DecodedWireLine } from "../kernel/decode.ts";
import type { Section } from "../read/files/sections.ts";
import { receive, type Work } from "../read/files/work.ts";
import { isWireHeader } from "../read/wire/format.ts";
import type { Unknown } from "../verdict/findings.ts";
import { LowIndexes } from "./low-indexes.ts";
import { LowLastApplied } from "./low-last-applied.ts";
import { OmittedSnapshots } from "./omitted-snapshots.ts";
import { RequestForms } from "./requests.ts";
import { UnloggedHandlers } from "./unlogged-handlers.ts";
import { UnloggedRestarts } from "./unlogged-restarts.ts";

export interface Omissions {
  readonly restarts: UnloggedRestarts;
  readonly handlers: UnloggedHandlers;
  readonly requests: RequestForms;
  readonly applied: LowIndexes;
  readonly answered: LowIndexes;
  readonly lastApplied: LowLastApplied;
  readonly snapshots: OmittedSnapshots;
  readonly unknowns: readonly Unknown[];
}

/** Reads all valid lines, because one line is enough to show that the logger has not forgotten. */
export function* surveyOmissions(
  sections: readonly Section[],
  { isSimulated = false }: { readonly isSimulated?: boolean | undefined },
): Work<Omissions> {
  const [first] = sections;
  const isWire = isWireHeader(first?.header.value);
  const stated = [...(first?.mapping?.stated ?? [])];
  const restarts = new UnloggedRestarts(
    isSimulated || stated.some(({ field }) => field === "restarted"),
  );
  const handlers = new UnloggedHandlers();
  const requests = new RequestForms();
  const applied = new LowIndexes("applied", first?.mapping, isWire);
  const answered = new LowIndexes("answered", first?.mapping, isWire);
  const lastApplied = new LowLastApplied(first?.mapping);
  const snapshots = new OmittedSnapshots();
  const parts = { lastApplied, snapshots, restarts, handlers, requests, applied, answered };

  for (const { file, read } of sections) {
    for (const batch of read(() => {})) {
      for (const { value, line } of yield* receive(batch)) {
        const place = { file, line };
        applied.take(value as DecodedCall | DecodedWireLine, place);
        if (isWire) {
          restarts.takeWireLine(value as DecodedWireLine, place);
          handlers.takeWireLine(value as DecodedWireLine, place);
        } else {
          restarts.takeCall(value as DecodedCall, place);
          if (!isSimulated) handlers.takeCall(value as DecodedCall, place);
          answered.take(value as DecodedCall, place);
          lastApplied.takeCall(value as DecodedCall, place);
          if (!isSimulated) snapshots.takeCall(value as DecodedCall, place);
          requests.takeCall(value as DecodedCall, place);
        }
      }
    }
  }
  return { ...parts, unknowns: Object.values(parts) };
}
