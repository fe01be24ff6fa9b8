/** What the canonical lines of an execution tell, and what they leave open. */

import { FormatError } from "../../src/trace/error.ts";
import type { DecodedCall, DecodedWireLine } from "../kernel/read/decode.ts";
import type { Mapping } from "../kernel/read/mapping.ts";
import type { Execution } from "../read/execution.ts";
import { receive, type Work } from "../read/files/work.ts";
import type { Call, HandlerHeader } from "../read/handlers/call.ts";
import { Indexing } from "../read/handlers/indexing.ts";
import { CallReader } from "../read/handlers/read-call.ts";
import type { Unknown } from "../verdict/findings.ts";
import { CommandForms } from "./commands.ts";
import { InitialSlips } from "./initial-slip.ts";
import { Numbering, type Settled } from "./numbering.ts";
import { ServerCount } from "./server-count.ts";
import { ShownEntries } from "./shown-entries.ts";
import { Start } from "./start.ts";
import { WireStart } from "./wire-start.ts";

/** The survey reads this many lines of a file. It reads on while a server or an answer is missing. */
const FIRST_LINES = 2000;

export class LineSurvey {
  readonly commands = new CommandForms();
  readonly slips = new InitialSlips();
  readonly servers: ServerCount;
  readonly start: Start;
  readonly wireStart: WireStart;
  readonly header: HandlerHeader & { readonly isByHandler?: boolean };
  /** `surveyOmissions` fills it, from all lines. */
  readonly shown = new ShownEntries();
  readonly numbering: Numbering;

  constructor(header: LineSurvey["header"], mapping?: Mapping) {
    this.header = header;
    this.servers = new ServerCount(header.servers);
    this.start = new Start(header);
    this.wireStart = new WireStart(header);
    this.numbering = new Numbering(header, this.shown, mapping);
  }

  get unknowns(): readonly Unknown[] {
    return [this.start, this.wireStart, this.slips, this.commands];
  }

  /** The lines of each server must come in their order. */
  takeCall(call: Call, indexing: Indexing): void {
    this.servers.take(call);
    this.start.take(call);
    this.slips.take(call, indexing);
    this.commands.takeCall(call);
  }
}

/**
 * Surveys the first lines of each file. It skips invalid lines, which the check reports.
 *
 * @throws TraceFormatError if there are too many servers
 */
export function* surveyLines(
  { format, header, sections }: Execution,
  adopted?: Settled,
): Work<LineSurvey> {
  const isWire = format === "wire";
  const survey = new LineSurvey(header, sections[0]?.mapping);
  survey.numbering.settled = adopted ?? {};
  const indexing = new Indexing(header.firstIndex, adopted?.fromZero);

  const { commands, start } = survey;
  const awaited = isWire || sections.length > 1 ? [] : header.servers;
  const hasEnough = (count: number) =>
    count >= FIRST_LINES &&
    !survey.servers.isGrowing &&
    (commands.isSettled || !commands.differ) &&
    awaited.every((server) => start.hasSeen(server));

  for (const { file, read } of sections) {
    const reader = new CallReader(file, indexing);
    const take = (value: unknown, line: number) => {
      survey.wireStart.take(value as DecodedWireLine, { file, line });
      survey.numbering.takeSigns(value as DecodedCall, { file, line });
      if (isWire) commands.takeWireLine(value, { file, line });
      else survey.takeCall(reader.read(value, line), indexing);
    };

    let count = 0;
    for (const batch of read(() => {})) {
      const lines = yield* receive(batch);
      for (const { value, line } of lines) unlessInvalid(() => take(value, line));
      count += lines.length;
      if (hasEnough(count)) break;
    }
  }
  return survey;
}

/** Skips a line that cannot be read. */
export function unlessInvalid(read: () => void): void {
  try {
    read();
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
  }
}
