import { errorText } from "../../support/unknown.ts";
import { BEGIN_AGAIN, BEGIN_BACKUP } from "../codec/client.ts";
import { evenParts, LATEST, NO_BACKUP_BEGUN } from "../codec/index.ts";
import { dropRest } from "../machine/read-snapshot.ts";
import type { Outcome, RunningServer } from "../running-server.ts";

/** The size of a part. It fits into a frame even at three bytes a character, with room to spare. */
const PART_CHARACTERS = 512 * 1024;

/**
 * The most backups that clients read at the same time. Each may hold a copy of the state.
 * @limit requests
 */
const MAX_BACKUPS = 4;

/**
 * At the limit of backups, one ends if its client has asked for no part for this long.
 * @limit requests
 */
const BACKUP_IDLE_MILLISECONDS = 60_000;

/** Counts the backups of all clients of a server. */
export interface BackupsInProgress {
  count: number;
}

/**
 * Sends a backup to one client, part by part on request. A request with an empty text captures the
 * state. LATEST only confirms an index. Any other request gets the next part. An empty part marks the
 * end.
 */
export class BackupParts {
  readonly #server: RunningServer;
  readonly #inProgress: BackupsInProgress;
  #parts: AsyncIterator<string> | null = null;
  /** The state machine's pieces behind `#parts`. */
  #pieces: Iterable<string> = [];
  /** Whether `#parts` is counted in `#inProgress`: it has not been read to its end. */
  #isCounted = false;
  #askedAt = 0;
  /** The reason to reject a request for a part while `#parts` is null. */
  #whyNone = NO_BACKUP_BEGUN;
  /** Aborts when the client has gone, so that its backup delays no other. */
  readonly #gone = new AbortController();

  constructor(server: RunningServer, inProgress: BackupsInProgress) {
    this.#server = server;
    this.#inProgress = inProgress;
  }

  /** Called about once a second. Ends a backup that is not being read, if no other could begin. */
  sweep(): void {
    if (this.#inProgress.count < MAX_BACKUPS) return;
    if (this.#isCounted && performance.now() - this.#askedAt > BACKUP_IDLE_MILLISECONDS) {
      this.#abandon();
      this.#whyNone = `no part was read for ${BACKUP_IDLE_MILLISECONDS / 1000} s: ${BEGIN_AGAIN}`;
    }
  }

  /** The client has gone. */
  close(): void {
    this.#gone.abort();
    this.#abandon();
  }

  /**
   * Answers one request of a backup: its beginning, a confirmation of the latest index, or its next
   * part. An empty part is the end.
   */
  async answer(request: string): Promise<Outcome> {
    try {
      if (request === BEGIN_BACKUP) return await this.#begin();
      if (request === LATEST && this.#server.confirmLatest !== undefined) {
        return await this.#server.confirmLatest();
      }
      const parts = this.#parts;
      if (parts === null) return { status: "refused", reason: this.#whyNone };
      this.#askedAt = performance.now();
      const { value = "", done } = await parts.next().catch((error: unknown) => {
        // A further request must not find the end, and take the backup for complete.
        if (parts === this.#parts) this.#abandon();
        throw error;
      });
      // A new backup may have replaced this one during the `await`, and stays counted.
      if (done === true && parts === this.#parts) this.#uncount();
      return { status: "executed", index: 0, answer: value };
    } catch (error) {
      return { status: "refused", reason: errorText(error) };
    }
  }

  async #begin(): Promise<Outcome> {
    if (this.#server.backup === undefined) {
      return { status: "refused", reason: "this server gives no backups" };
    }
    this.#abandon();
    if (this.#inProgress.count >= MAX_BACKUPS) {
      return { status: "refused", reason: `${MAX_BACKUPS} backups are in progress: try again` };
    }
    // Counted while the state is captured too, or any number of captures could pass the limit.
    this.#inProgress.count++;
    const { signal } = this.#gone;
    const { index, term, hasRealSnapshots, texts } = await this.#server
      .backup({ signal })
      .finally(() => {
        this.#inProgress.count--;
      });
    if (signal.aborted) {
      dropRest(texts);
      return { status: "refused", reason: "the client has gone" };
    }
    // Another request of this client may have begun a backup during the `await`.
    this.#abandon();
    this.#inProgress.count++;
    this.#isCounted = true;
    this.#askedAt = performance.now();
    const { clusterId } = this.#server.status();
    const reading = texts[Symbol.iterator]();
    this.#pieces = { [Symbol.iterator]: () => reading };
    this.#parts = evenParts(this.#pieces, PART_CHARACTERS);
    return {
      status: "executed",
      index,
      answer: JSON.stringify({ clusterId, index, term, hasRealSnapshots }),
    };
  }

  #abandon(): void {
    dropRest(this.#pieces);
    this.#pieces = [];
    this.#parts = null;
    this.#uncount();
  }

  #uncount(): void {
    if (this.#isCounted) this.#inProgress.count--;
    this.#isCounted = false;
  }
}
