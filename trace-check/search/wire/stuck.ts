import type { Entry } from "./log-tree.ts";

/** The search cannot explain a line. It is not an Error: a stack trace would only cost time. */
export class Stuck {
  /** The position of the line. */
  readonly position: number;
  readonly reason: string;
  /** An entry that the server must give up here, although it has promised to keep it. */
  readonly promised: Entry | undefined;

  constructor(position: number, reason: string, promised?: Entry) {
    this.position = position;
    this.reason = reason;
    this.promised = promised;
  }
}
