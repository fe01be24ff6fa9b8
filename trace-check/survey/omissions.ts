/** What the logger of a whole trace may have forgotten: restarts, a handler, an encoding, a batch or a shift. */
import type { DecodedCall, DecodedWireLine } from "../kernel/read/decode.ts";
import type { Execution } from "../read/execution.ts";
import { type ResultOf, receive } from "../read/files/work.ts";
import { Indexing } from "../read/handlers/indexing.ts";
import { CallReader } from "../read/handlers/read-call.ts";
import { Batches } from "./batches.ts";
import { Cuts } from "./joined-runs.ts";
import { type LineSurvey, unlessInvalid } from "./lines.ts";
import { LogTails } from "./log-tails.ts";
import { OmittedSnapshots } from "./omitted-snapshots.ts";
import { RequestForms } from "./requests.ts";
import { UnloggedHandlers } from "./unlogged-handlers.ts";
import { UnloggedRestarts } from "./unlogged-restarts.ts";

export type Omissions = ResultOf<typeof surveyOmissions>;

/** Reads all valid lines, because one line is enough to show that the logger has not forgotten. */
export function* surveyOmissions(
  { header, sections }: Execution,
  { numbering, shown, start }: LineSurvey,
  { isSimulated = false }: { readonly isSimulated?: boolean | undefined },
) {
  const stated = [...(sections[0]?.mapping?.stated ?? [])];
  const restarts = new UnloggedRestarts(
    isSimulated || stated.some(({ field }) => field === "restarted"),
  );
  const handlers = new UnloggedHandlers();
  const requests = new RequestForms();
  const snapshots = new OmittedSnapshots();
  const tails = new LogTails(header, start.seemsLate);
  const batches = new Batches(header, shown);
  const indexing = new Indexing(header.firstIndex, numbering.settled.fromZero);
  const files = sections.map((section) => new Cuts(section));

  for (const cuts of files) {
    const { file, read } = cuts.section;
    const reader = new CallReader(file, indexing);
    const takeCall = (value: DecodedCall, line: number) => {
      const place = { file, line };
      restarts.takeCall(value, place);
      if (!isSimulated) handlers.takeCall(value, place);
      if (!isSimulated) snapshots.takeCall(value, place);
      requests.takeCall(value, place);

      const logged = reader.read(value, line);
      if (!isSimulated) tails.take(logged);
      const call = indexing.fromOne(logged);
      shown.takeCall(call);
      batches.take(call);
    };
    const takeWireLine = (value: DecodedWireLine, line: number) => {
      restarts.takeWireLine(value, { file, line });
      handlers.takeWireLine(value, { file, line });
      shown.takeWireLine(value);
    };

    for (const batch of read(() => {})) {
      for (const { value, line } of yield* receive(batch)) {
        numbering.takeSigns(value as DecodedCall, { file, line });
        numbering.takeClaims(value as DecodedCall, { file, line });
        cuts.take(value as DecodedCall, line);
        if (header.isByHandler) unlessInvalid(() => takeCall(value as DecodedCall, line));
        else takeWireLine(value as DecodedWireLine, line);
      }
    }
  }

  const open = batches.findOpen();
  const low = numbering.listLowFields();
  const parts = { snapshots, tails, restarts, handlers, requests };
  const unknowns = [...(open ? [open] : []), ...Object.values(parts), ...low.values()];
  return { ...parts, batches: open, low, files, unknowns };
}
