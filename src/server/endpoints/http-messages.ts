import { isUtf8 } from "node:buffer";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { isCostlyJson, TOO_MANY_PARTS } from "../../store/costly-json.ts";

/** The response to a request. */
export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Text as it is; anything else as JSON. */
  readonly body: unknown;
}

/** Thrown anywhere in the handling of a request, to answer it with an error. */
export class HttpError extends Error {
  readonly reply: Reply;

  constructor(status: number, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(message);
    this.name = "HttpError";
    this.reply = errorReply(status, message, headers);
  }
}

/** The JSON of a body; undefined if it is invalid. Throws an HttpError if it is costly to parse. */
export function parseJsonBody(body: string): unknown {
  if (isCostlyJson(body)) throw new HttpError(400, `the body is too complex: ${TOO_MANY_PARTS}`);
  try {
    return JSON.parse(body);
  } catch {
    return undefined;
  }
}

/** The response to a request that has failed, and was not executed. */
export function errorReply(
  status: number,
  error: string,
  headers: Readonly<Record<string, string>> = {},
): Reply {
  return { status, headers, body: { error, mayHaveBeenExecuted: false } };
}

/** The response to a request that has failed, but may have been executed. */
export function uncertainReply(status: number, error: string): Reply {
  return { status, headers: {}, body: { error, mayHaveBeenExecuted: true } };
}

/**
 * Sends the reply, unless the client has gone or was answered already.
 *
 * @returns the bytes of the reply's body, also for HEAD, where it is not sent
 */
export function sendReply(response: ServerResponse, { status, headers = {}, body }: Reply): number {
  if (response.headersSent || response.destroyed) return 0;
  const { req: request } = response;
  // The rest of the body would be mistaken for the next request.
  if (!request.complete) response.shouldKeepAlive = false;
  const isText = typeof body === "string";
  const text = isText ? body : `${JSON.stringify(body)}\n`;
  const bytes = Buffer.byteLength(text);
  response.writeHead(status, {
    "content-type": isText ? "text/plain; charset=utf-8" : "application/json",
    "content-length": bytes,
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
    ...headers,
  });
  if (request.method !== "HEAD") response.write(text);
  if (request.complete) response.end();
  else linger(request, () => response.end(() => request.destroy()));
  return bytes;
}

/** How long the rest of a request is read and discarded, so that the client can read the answer. */
const LINGER_MILLISECONDS = 5000;

/**
 * Reads and discards the rest of the input, for a few seconds at most. Closing a connection with
 * unread data resets it, and then the client may lose the answer (RFC 9112, section 9.6).
 */
export function linger(input: Socket | IncomingMessage, done: () => void): void {
  const socket = "socket" in input ? input.socket : input;
  if (socket.readableEnded || socket.destroyed) {
    done();
    return;
  }
  const end = (): void => {
    clearTimeout(timer);
    input.off("end", end).off("close", end);
    done();
  };
  const timer = setTimeout(end, LINGER_MILLISECONDS);
  input.on("data", () => {});
  input.on("end", end).on("close", end);
  input.resume();
}

export interface BodyLimits {
  /** The longest body. */
  readonly maxBodyBytes: number;
  /** The limit of the bytes buffered for all incomplete request bodies together. */
  readonly maxArrivingBytes: number;
}

/**
 * The limit of all incomplete HTTP bodies together. Above it, a request gets 503.
 * @limit requests
 */
export const DEFAULT_ARRIVING_BYTES = 64 * 1024 * 1024;

/** Reads the bodies of requests, with a limit for each body and a limit for all together. */
export class Bodies {
  readonly #limits: BodyLimits;
  #arriving = 0;

  constructor(limits: BodyLimits) {
    this.#limits = limits;
  }

  /**
   * The whole body. It throws an HttpError at once if the declared length is too long, and rejects
   * with one for any later fault. So call it with `await`.
   */
  read(request: IncomingMessage): Promise<string> {
    const { maxBodyBytes } = this.#limits;
    const tooLong = new HttpError(413, `the body is longer than ${maxBodyBytes} bytes`);
    const tooMany = new HttpError(503, "too many bodies are arriving: send it again", {
      "retry-after": "1",
    });
    if (Number(request.headers["content-length"] ?? 0) > maxBodyBytes) throw tooLong;
    return new Promise((resolve, reject) => {
      const pieces: Buffer[] = [];
      let length = 0;
      const release = (): void => {
        this.#arriving -= length;
        length = 0;
        pieces.length = 0;
      };
      let hasFailed = false;
      const fail = (fault: HttpError): void => {
        hasFailed = true;
        release();
        reject(fault);
      };
      request.on("data", (piece: Buffer) => {
        if (hasFailed) return;
        length += piece.length;
        this.#arriving += piece.length;
        if (length > maxBodyBytes) fail(tooLong);
        else if (this.#arriving > this.#limits.maxArrivingBytes) fail(tooMany);
        else pieces.push(piece);
      });
      request.on("end", () => {
        const body = Buffer.concat(pieces);
        release();
        // Invalid UTF-8 is rejected, because decoding would silently change it.
        if (isUtf8(body)) resolve(body.toString("utf8"));
        else reject(new HttpError(400, "the body is not UTF-8"));
      });
      // This also comes after `end`. Then nothing is left to release, and the promise is settled.
      request.on("close", () => {
        release();
        reject(new HttpError(400, "the request was cut off"));
      });
    });
  }
}
