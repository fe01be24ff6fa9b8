/** What the checker gets, and what it returns. Both can be posted to and from a worker. */
import type { ShownStep, TextError } from "../../tla/model-check/texts/check-texts.ts";

export interface Attempt {
  /** The `id` of one of `EXERCISES`. */
  readonly id: string;
  /** The editable part of the exercise's module, or the number, the choice or the whole module. */
  readonly answer: string;
  /** The texts of docs/book/specs by file name, such as `Commits.tla`. No `.cfg` is read. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * - `unsafe`: the design violates its invariant.
 * - `too-strict`, `too-weak`: the answer forbids what it must allow, or allows what it must forbid.
 * - `forbidden`: it uses what the question rules out, such as what no server can know.
 * - `edited`: more than the answer has changed.
 * - `different`: it answers another question, or it is the wrong number or choice.
 */
export type Fault = "unsafe" | "too-strict" | "too-weak" | "forbidden" | "edited" | "different";

interface Explained {
  readonly message: string;
  /** Plain sentences. For a right answer, they say what was checked and what was not. */
  readonly details: readonly string[];
  /** Its last state shows what the message says. It may be empty. */
  readonly trace: readonly ShownStep[];
}

export type AnswerVerdict =
  | (Explained & { readonly result: "right" })
  | (Explained & { readonly result: "wrong"; readonly kind: Fault })
  | TextError;

/** The verdict on a right answer. */
export function right(details: readonly string[], trace: readonly ShownStep[] = []): AnswerVerdict {
  return { result: "right", message: "Your answer is right.", details, trace };
}

/** The verdict on a wrong answer. */
export function wrong(
  kind: Fault,
  message: string,
  details: readonly string[] = [],
  trace: readonly ShownStep[] = [],
): AnswerVerdict {
  return { result: "wrong", kind, message, details, trace };
}

/** An error that has no line: the answer was not checked. */
export function unchecked(kind: TextError["kind"], message: string, advice: string): TextError {
  return { result: "error", kind, message, advice, place: null, trace: [] };
}
