/** The rules for messages, on a handler trace. They compare logged values, so they guess nothing. */
import { TraceFormatError } from "../../src/trace/error.ts";
import type { DecodedCall } from "../kernel/read/decode.ts";
import { toList } from "../kernel/read/json.ts";
import type { ParsedLine, Section } from "../read/files/sections.ts";
import { mapBatches, type Work } from "../read/files/work.ts";
import { extendHeaders } from "../read/late-start.ts";
import { EFFORT, limitEffort } from "../survey/effort.ts";
import { Guessed } from "../verdict/question.ts";
import type { ChecksOptions, Found } from "./checked.ts";
import { checkWire } from "./wire.ts";

/**
 * The rules that are broken beyond doubt, or unless the log has another numbering.
 *
 * @param header what to add to each header
 */
export function* accuseMessages(
  sections: readonly Section[],
  options: ChecksOptions,
  header: { readonly votersChange: boolean; readonly lateStart?: boolean },
): Work<readonly Found[]> {
  const asMessages = extendHeaders(sections, header).map((section) => ({
    ...section,
    *read() {
      yield* mapBatches(section.read(), (lines) => lines.map(keepMessages));
    },
  }));
  try {
    const { accusations } = yield* checkWire(asMessages, limitEffort(options, EFFORT.faults));
    return accusations.filter(({ doubt }) => doubt === null || doubt instanceof Guessed);
  } catch (error) {
    if (error instanceof TraceFormatError) return [];
    throw error;
  }
}

/** In a handler trace, the id of a reply need not be that of its request. */
function keepMessages(parsed: ParsedLine): ParsedLine {
  const { server, restarted, received, sent } = parsed.value as DecodedCall;
  const dropIds = (messages: typeof sent) => toList(messages).map(({ id, ...others }) => others);
  return {
    ...parsed,
    value: { server, restarted, received: dropIds(received), sent: dropIds(sent) },
  };
}
