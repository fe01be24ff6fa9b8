/** The third checker: a cluster without faults must serve a write. */
import { excerpt } from "../../support/text.ts";
import type { Clients } from "./clients.ts";
import type { Stage } from "./scenarios/nemesis.ts";

/** The verdict of one checker on one run. */
export interface AnswerVerdict {
  readonly verdict: "holds" | "violated" | "undecided";
  readonly explanation: string;
}

/** A cluster gets so many election timeouts, and at least so many seconds. */
const PATIENCE = { timeouts: 30, seconds: 20 };
/** If more than this share of timers or replies is late, the machine may be at fault. */
const MAX_LATE_SHARE = 0.1;

/**
 * Sends writes to one server after the other, until one is acknowledged.
 *
 * @param when such as "after the faults"
 */
export async function awaitProgress(
  stage: Stage,
  clients: Clients,
  when: string,
): Promise<AnswerVerdict> {
  const { timers, network, observer, nodes } = stage;
  const { timeout } = network;
  const began = timers.now;
  const before = clients.requests;
  const patience = Math.max(PATIENCE.timeouts * timeout, 1000 * PATIENCE.seconds);
  const step = Math.min(timeout / 4, 200);
  const steps = Math.ceil(patience / step);
  const seconds = () => `${((timers.now - began) / 1000).toFixed(1)} s`;
  observer.replies = { quick: 0, slow: 0 };
  observer.slowAfter = timeout / 4;
  clients.lastError = null;
  const watch = stage.service?.watchProgress();
  let lateSteps = 0;
  // It counts steps and not seconds, so the time in which Lockstep does not run is not counted.
  for (let count = 0; count < steps; count++) {
    stage.write(nodes.names[count % nodes.names.length] ?? "");
    const due = timers.now + step;
    await timers.sleep(step);
    // Both are numbers of requests. So a late answer to an earlier write does not count.
    if (clients.lastWritten > before && !watch?.lacks())
      return { verdict: "holds", explanation: `a write was served ${seconds()} ${when}` };
    if (timers.now - due > timeout / 4) lateSteps++;
  }
  // The nodes run in real time. Excuses are ruled out before they are blamed.
  const isServed = clients.lastWritten > before;
  const lack = (isServed && watch?.lacks()) || "no server acknowledged a write";
  const fact = `${lack} in ${seconds()} ${when}, with all links working`;
  const { quick, slow } = observer.replies;
  if (lateSteps > MAX_LATE_SHARE * steps || slow > MAX_LATE_SHARE * (quick + slow)) {
    const why = "But the nodes or the machine were slow. Try fewer --workers or --servers";
    return { verdict: "undecided", explanation: `${fact}. ${why}` };
  }
  if (timers.now - observer.lastCatchUp < 3 * timeout) {
    const why = "But a leader was still looking for the end of a follower's log";
    return { verdict: "undecided", explanation: `${fact}. ${why}` };
  }
  const excuse = watch?.excuse();
  if (excuse) return { verdict: "undecided", explanation: `${fact}. ${excuse}` };
  const { leader } = observer;
  const details = [
    leader ? `The last leader was ${leader.server}, in term ${leader.term}` : "No leader was seen",
    ...(watch?.details() ?? [
      clients.lastError
        ? `The last answer was ${excerpt(JSON.stringify(clients.lastError))}`
        : "No write got an answer",
    ]),
  ];
  return { verdict: "violated", explanation: [fact, ...details].join(". ") };
}
