/**
 * A server may reject an attempt that another server has forwarded, and the network may repeat that
 * attempt. In separate files, the second rejection looks like the rejection of a later attempt.
 */
export class RelayedRejections {
  /** By server: its attempts of one request, less its rejections. */
  readonly #open = new Map<string, number>();

  ask(server: string): void {
    this.#open.set(server, Math.max(0, this.#open.get(server) ?? 0) + 1);
  }

  /**
   * Counts a rejection, and returns whether it may be a copy of the server's last one. The first
   * rejection without an attempt at that server is not a copy: it answers a forwarded attempt.
   */
  takeAndMayRepeat(server: string): boolean {
    const open = this.#open.get(server) ?? 0;
    this.#open.set(server, open - 1);
    return open < 0;
  }
}
