import { TraceFormatError } from "../../src/trace/error.ts";
import { accuseCall } from "../diagnosis/accusation.ts";
import { HandlerChecker } from "../live/handler-checker.ts";
import { shrinkCalls } from "../report/explain/calls/minimise.ts";
import type { CallChecker, Failure } from "../search/calls/checker.ts";

/** A short trace that fails in the same way. The checker must have kept all calls. */
export async function minimiseCalls(checker: CallChecker, failure: Failure) {
  // Harm or a rule for messages has confirmed the search. It must do so in the short trace too.
  if (accuseCall(checker, failure).doubt !== null) {
    const short = await shrinkCalls(checker, { ...failure, mayGuess: true });
    if (fails(short.text)) return short;
  }
  return await shrinkCalls(checker, failure);
}

function fails(text: string): boolean {
  const [header, ...lines] = text.trim().split("\n");
  try {
    const checker = new HandlerChecker(JSON.parse(header ?? ""));
    for (const line of lines) checker.read(JSON.parse(line));
    return checker.finish() !== null;
  } catch (error) {
    if (error instanceof TraceFormatError) return false;
    throw error;
  }
}
