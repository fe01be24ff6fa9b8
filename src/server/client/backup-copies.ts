import { readOnce } from "../backup/read-once.ts";
import { BEGIN_BACKUP } from "../codec/client.ts";
import { ClientError, notExecuted } from "./client-error.ts";
import type { ClusterBackup } from "./client-options.ts";

/** Sends one request of a backup to a server. Rejects with a ClientError. */
type AskForPart = (server: string, text: string, deadline?: number) => Promise<string>;

/**
 * The server that gave a backup has stopped, or does not answer. A new backup may succeed.
 *
 * @internal
 */
export class BackupInterrupted extends ClientError {
  constructor(reason: string) {
    const mayHaveBeenExecuted = false;
    const again = "begin the backup again";
    const message = reason.endsWith(again) ? reason : `${reason}: ${again}`;
    super("timeout", message, mayHaveBeenExecuted, reason);
  }
}

/** The backups that one client reads. */
export class BackupCopies {
  readonly #ask: AskForPart;
  /** The number of backups begun, by server. */
  readonly #begun = new Map<string, number>();

  constructor(ask: AskForPart) {
    this.#ask = (...request) =>
      ask(...request).catch((error: unknown) => {
        const isInterrupted = error instanceof ClientError && error.code === "timeout";
        throw isInterrupted ? new BackupInterrupted(error.message) : error;
      });
  }

  /** Begins a backup at one server. Its parts are requested as the caller reads them. */
  async begin(server: string, deadline: number): Promise<ClusterBackup> {
    // A connection carries one backup: the earlier one would get the parts of the later one.
    const number = (this.#begun.get(server) ?? 0) + 1;
    this.#begun.set(server, number);
    const ask = async (text: string): Promise<string> => {
      if (this.#begun.get(server) === number) return await this.#ask(server, text);
      const reason = "this client began another backup: read one to its end before the next";
      throw notExecuted("refused", reason);
    };
    async function* parts(): AsyncGenerator<string> {
      // An empty part is the end.
      for (let text = await ask("next"); text !== ""; text = await ask("next")) yield text;
    }
    const texts = { [Symbol.asyncIterator]: readOnce(parts) };
    return { ...JSON.parse(await this.#ask(server, BEGIN_BACKUP, deadline)), texts };
  }
}
