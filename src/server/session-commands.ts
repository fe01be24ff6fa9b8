/** What SessionClient sends and SessionMachine answers, as text. */

/** The prefix of a session command. Other commands go to the state machine unchanged. */
const MARK = "§session ";

/** The fields by which the servers recognize a repeated command of a session (§8). */
export interface Numbered {
  readonly session: number;
  readonly secret: string;
  readonly sequence: number;
  /** The client has the answers to all commands before this one. By default that is this command. */
  readonly lowestUnanswered?: number;
}

export type SessionCommand =
  | { readonly type: "register"; readonly secret: string }
  | (Numbered & { readonly type: "numbered"; readonly command: string })
  /** A command that is identified by a key, whichever client sends it. */
  | { readonly type: "keyed"; readonly key: string; readonly command: string };

export type SessionAnswer =
  | { readonly status: "registered"; readonly session: number }
  | { readonly status: "done"; readonly answer: string }
  /** The session is unknown or has expired. The command was not run. */
  | { readonly status: "noSession" }
  | { readonly status: "superseded" }
  /** The command has run before, and its answer was dropped. It was not run again. */
  | { readonly status: "answerForgotten" }
  | { readonly status: "tooManyUnderWay" }
  /** The key was used for another command before. This one was not run. */
  | { readonly status: "otherCommand" };

export function encodeSessionCommand(command: SessionCommand): string {
  return MARK + JSON.stringify(command);
}

/** Null if the text is not a session command. */
export function decodeSessionCommand(text: string): SessionCommand | null {
  if (!text.startsWith(MARK)) return null;
  try {
    const command = JSON.parse(text.slice(MARK.length));
    return hasRequiredFields(command) ? command : null;
  } catch {
    return null;
  }
}

function hasRequiredFields(value: Readonly<Record<string, unknown>> | null): boolean {
  if (value?.type === "register") return typeof value.secret === "string";
  if (typeof value?.command !== "string") return false;
  if (value.type === "keyed") return typeof value.key === "string";
  const { session, secret, sequence, lowestUnanswered = sequence } = value;
  return (
    [session, sequence, lowestUnanswered].every(Number.isSafeInteger) &&
    typeof secret === "string" &&
    Number(lowestUnanswered) <= Number(sequence)
  );
}
