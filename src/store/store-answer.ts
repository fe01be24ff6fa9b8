/** An answer of the store. */
export type StoreAnswer =
  /** The session's number, which its commands must include. */
  | { readonly status: "registered"; readonly session: number }
  /** Done. `value` is what the key had before the operation; null for none. */
  | { readonly status: "done"; readonly value: string | null }
  /** A compareAndSet that found another value and changed nothing. */
  | { readonly status: "different"; readonly value: string | null }
  /** The session is unknown or has expired. The command was not run. */
  | { readonly status: "noSession" }
  /** The client has confirmed earlier that it received this answer. */
  | { readonly status: "superseded" }
  /** The command has run before, and its answer was dropped. It was not run again. */
  | { readonly status: "answerForgotten" }
  /** More than MAX_UNDER_WAY commands of the session are unanswered; this one was not run. */
  | { readonly status: "tooManyUnderWay" }
  /** The command is invalid, and was not run. */
  | { readonly status: "malformed"; readonly reason: string };
