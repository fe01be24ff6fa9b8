/** Finds a leader whose messages grow with its log, because it sends what a follower already has. */
import { withNormalizedNames } from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type { AdvisedViolation } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord, Packet } from "../../../fuzz/targets/adapter/world/move-record.ts";

/** A request may repeat this many entries that the follower has acknowledged. */
export const MOST_REPEATED = 8;

interface Progress {
  /** The highest matchIndex in the follower's responses. */
  readonly acknowledged: number;
  /** After a rejection or a late response, a correct leader may go back until it gets further. */
  readonly mayGoBack: boolean;
}

export class RepeatsChecker {
  /** By term and follower: what the leader of that term has heard. */
  readonly #progress = new Map<string, Progress>();

  check({ host, received, sent = [] }: MoveRecord): AdvisedViolation | null {
    if (!host.leads) return null;
    const { term } = host.state;
    // The response is noted first, since the requests of this move may already react to it.
    if (received?.type === "AppendEntriesResponse") this.#noteResponse(term, received);
    for (const packet of sent) {
      const progress = this.#progress.get(`${term} ${packet.to}`);
      if (progress === undefined || progress.mayGoBack) continue;
      const repeated = repeatedIn(packet, progress.acknowledged);
      if (repeated === null) continue;
      return {
        property: "SendsWhatIsMissing",
        explanation: `${packet.to} has acknowledged the log up to entry ${progress.acknowledged}, but ${host.id} sent it ${repeated}. Such messages grow with the log.`,
        advice:
          "Send the entries from {nextIndex} on, and raise it when the follower acknowledges them. Send the snapshot only if it covers {nextIndex} (chapter 6b; §5.3).",
      };
    }
    return null;
  }

  #noteResponse(term: number, { from, content }: Packet): void {
    // `withNormalizedNames` gives the names in lower case, however the language spells them.
    const { term: itsTerm, success, matchindex } = withNormalizedNames(content);
    const key = `${term} ${from}`;
    const acknowledged = this.#progress.get(key)?.acknowledged ?? 0;
    // Only a success of this term acknowledges entries. One that repeats the index changes nothing.
    const index = success === true && itsTerm === term ? matchindex : null;
    if (typeof index !== "number" || index < acknowledged)
      this.#progress.set(key, { acknowledged, mayGoBack: true });
    else if (index > acknowledged)
      this.#progress.set(key, { acknowledged: index, mayGoBack: false });
  }
}

/**
 * What a request repeats, in words: a snapshot of acknowledged entries only, or more than
 * MOST_REPEATED such entries. Otherwise null.
 */
function repeatedIn({ content }: Packet, acknowledged: number): string | null {
  const { prevlogindex, entries, lastincludedindex: covered } = withNormalizedNames(content);
  if (typeof covered === "number" && covered <= acknowledged)
    return `a snapshot up to entry ${covered}`;
  if (typeof prevlogindex !== "number" || !Array.isArray(entries)) return null;
  const count = Math.min(entries.length, acknowledged - prevlogindex);
  return count > MOST_REPEATED ? `${count} of these entries again` : null;
}
