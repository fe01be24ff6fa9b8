/** One-line descriptions of steps and moves. */

import { counted } from "../../../support/counted.ts";
import type { TraceMessage } from "../../../trace/format.ts";
import { ACTION_WORDS, messageNoun, messageSentence } from "../../../trace/protocol/index.ts";
import type { Frame } from "../model/frame.ts";
import { commandWords } from "../model/members.ts";
import type { Choice, Move } from "../model/move.ts";

/** LeaderCompleteness as Leader Completeness, as the paper has it. */
export function spaced(name: string): string {
  return name.replaceAll(/([a-z])([A-Z])/g, "$1 $2").replaceAll(/\bA([A-Z])/g, "A $1");
}

/** A step in the words of its button. */
export function choiceWords(choice: Choice, message: TraceMessage | null): string {
  const { slice, peer, command, round, index } = choice;
  // A parameter that the action lacks is null or 0. A read also has an index, so its round is
  // tested first.
  if (message !== null) return `from ${message.from}: ${messageNoun(message)}`;
  if (slice !== null) {
    const { count, prevLogIndex } = slice;
    const entries = counted(count, "entry", "entries");
    return `to ${slice.peer}, ${count === 0 ? "a heartbeat" : `${entries} after ${prevLogIndex}`}`;
  }
  if (peer !== null) return `to ${peer}`;
  if (command !== null) return commandWords(command);
  if (round !== 0) return `that waits for round ${round} and index ${index}`;
  return index === 0 ? "" : `up to ${index}`;
}

/** What happens in a step, without the names of the specification. */
export function stepSentence({ step, move }: Frame): string {
  if (step === null) return `${moveWords(move, null)}.`;
  const { event, received } = step;
  if (received !== null) return `${messageSentence(received)}.`;
  return `${event.server}: ${ACTION_WORDS[event.action].sentence}`;
}

/** What a move was, for the list of moments and a screen reader. */
export function moveWords(move: Move | null, message: TraceMessage | null): string {
  if (move === null) return "the beginning";
  switch (move.kind) {
    case "step": {
      const { action, server } = move.choice;
      const rest = choiceWords(move.choice, message);
      return `${server} ${action}${rest === "" ? "" : ` ${rest}`}`;
    }
    case "drop":
      return `the message ${move.message} is lost`;
    case "duplicate":
      return `the message ${move.message} is there twice`;
    case "hold":
      return `the message ${move.message} is held back`;
    case "release":
      return `the message ${move.message} goes on`;
    case "crash":
      return `${move.server} goes down`;
    case "partition":
      return `a partition: ${move.groups.map((group) => group.join(" ")).join(" | ")}`;
    case "heal":
      return "the partition heals";
    case "forget": {
      if (move.forgotten === null) return "no rule is forgotten";
      const { rule, where } = move.forgotten;
      return `${rule} is forgotten${where === "code" ? " by the code alone" : ""}`;
    }
  }
}
