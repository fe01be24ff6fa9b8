import { withArticle } from "../support/counted.ts";
import type { TraceEvent, TraceHeader, TraceMessage } from "./format.ts";
import type { LintWarning } from "./lint-warning.ts";

interface Sent {
  readonly line: number;
  readonly type: TraceMessage["type"];
  readonly to: string;
}

interface Received {
  readonly line: number;
  readonly id: string;
}

/** Matches the sent and the received messages of one file. */
export class SentMessages {
  /** False for the file of a single server, which has only one end of each message. */
  readonly #isWhole: boolean;
  readonly #sent = new Map<string, Sent>();
  /** Receipts of ids that no earlier line has sent. A later line may still send them. */
  readonly #receivedWhileUnsent: Received[] = [];
  readonly #misdelivered: (Received & { readonly problem: string })[] = [];
  #hasReceived = false;

  constructor(header: TraceHeader) {
    this.#isWhole = header.server === undefined;
  }

  take(event: TraceEvent, line: number): void {
    if (!this.#isWhole) return;
    if (event.received !== undefined) this.#receive(event, event.received, line);
    for (const { id, type, to } of event.sent ?? []) this.#sent.set(id, { line, type, to });
  }

  found(): readonly LintWarning[] {
    const early = this.#receivedWhileUnsent.filter(({ id }) => this.#sent.has(id));
    const never = this.#receivedWhileUnsent.filter(({ id }) => !this.#sent.has(id));
    return [
      ...firstWithCount(early, ({ id }) => ({
        rule: "receivedBeforeSent",
        problem: `${id} is received before it is sent, on line ${this.#sent.get(id)?.line}`,
        remedy:
          "Write the events of all servers in the order of their steps, a message's sending before its receipt; or a file a server, which are put in order",
      })),
      ...firstWithCount(never, ({ id }) => ({
        rule: "neverSent",
        problem: `${id} is received, and no event sends it`,
        remedy: "Log every message in the event that sends it, and receive it under the same id",
      })),
      ...firstWithCount(this.#misdelivered, ({ problem }) => ({
        rule: "wrongReceiver",
        problem,
        remedy: "Receive a message by its own id, at the server it was sent to, in its own action",
      })),
      ...firstWithCount(this.#hasReceived ? [] : [...this.#sent.values()], () => ({
        rule: "nothingReceived",
        problem: "messages are sent, and none is ever received",
        remedy:
          "A message may be lost, but hardly every one: log the Handle... actions, with the id in received",
      })),
    ];
  }

  #receive({ server, action }: TraceEvent, id: string, line: number): void {
    this.#hasReceived = true;
    const sent = this.#sent.get(id);
    if (sent === undefined) {
      this.#receivedWhileUnsent.push({ line, id });
    } else if (sent.to !== server || action !== `Handle${sent.type}`) {
      const problem = `${id} is ${withArticle(sent.type)} to ${sent.to}, and ${server} takes it in ${withArticle(action)}`;
      this.#misdelivered.push({ line, id, problem });
    }
  }
}

/** One warning for all that was found: that of the first, with their number. */
function firstWithCount<Found extends { readonly line: number }>(
  found: readonly Found[],
  describe: (first: Found) => Omit<LintWarning, "line" | "count">,
): readonly LintWarning[] {
  const [first] = found;
  return first === undefined ? [] : [{ ...describe(first), line: first.line, count: found.length }];
}
