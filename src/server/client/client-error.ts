/** Why a command or a read was not answered. */
export type ClientErrorCode =
  /** No server answered in time. */
  | "timeout"
  /** The servers reject the request, for the reason in the message. */
  | "refused"
  /** None of the named servers is the intended one, or they run another state machine. */
  | "misdirected"
  /** It was sent, and its outcome cannot be learnt. */
  | "unknown"
  /** The signal that was given with it aborted. */
  | "aborted"
  /** The client was closed before the answer came. */
  | "closed";

/** A command or a read that got no answer, and whether it may have been executed. */
export class ClientError extends Error {
  readonly code: ClientErrorCode;
  /**
   * false: it was not executed and never will be. true: it may have been executed, or may still be,
   * once.
   */
  readonly mayHaveBeenExecuted: boolean;
  /** The message without the sentence on whether the command was executed. */
  readonly reason: string;

  constructor(
    code: ClientErrorCode,
    message: string,
    mayHaveBeenExecuted: boolean,
    reason: string = message,
  ) {
    super(message);
    this.name = "ClientError";
    this.code = code;
    this.mayHaveBeenExecuted = mayHaveBeenExecuted;
    this.reason = reason;
  }
}

/**
 * The error for a request that was not executed, and never will be.
 *
 * @internal
 */
export function notExecuted(code: ClientErrorCode, message: string): ClientError {
  const mayHaveBeenExecuted = false;
  return new ClientError(code, message, mayHaveBeenExecuted);
}

/**
 * The error for a command that may have been executed, or may still be.
 *
 * @internal
 */
export function maybeExecuted(code: ClientErrorCode, message: string): ClientError {
  const mayHaveBeenExecuted = true;
  return new ClientError(code, message, mayHaveBeenExecuted);
}

/**
 * The error for a repeated command whose answer the servers have dropped.
 *
 * @internal
 */
export function answerForgotten(): ClientError {
  const fault = "the command was executed before, and the servers no longer have its answer";
  return maybeExecuted("unknown", fault);
}

/**
 * The error of a call that has failed after any number of attempts.
 *
 * @internal
 */
export function failure(code: ClientErrorCode, reason: string, mayHaveRun: boolean): ClientError {
  return new ClientError(code, addDoubt(reason, mayHaveRun), mayHaveRun, reason);
}

/**
 * The servers reject a write, because the store has no room for it.
 *
 * @internal
 */
export class StoreIsFull extends ClientError {
  constructor(reason: string, mayHaveRun: boolean) {
    super("refused", addDoubt(reason, mayHaveRun), mayHaveRun, reason);
  }
}

function addDoubt(reason: string, mayHaveRun: boolean): string {
  return mayHaveRun ? `${reason}: it may have been executed, and may yet be` : reason;
}
