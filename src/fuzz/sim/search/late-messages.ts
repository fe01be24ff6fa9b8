/** Old messages matter most just after a change, so that is when they arrive. */
import type { RunState } from "./run-state.ts";

/** In thousandths: what a rarity of 1 adds to the chance that a held message arrives. */
const RELEASE_RATE = 250;

/** Old messages reach a server that has entered a new state. One that was held back comes if it is rare there. */
export function releaseLate(run: RunState, server: number): void {
  const { isUp, term } = run.view(server);
  if (!isUp) return;
  const { random, features, mail, style } = run;
  const trackedMessages = mail.samplesFor(server);
  const rarities = trackedMessages.map((tracked) =>
    features.rarity(server, mail.inputOf(tracked, term)),
  );
  trackedMessages.forEach((tracked, index) => {
    const rate = tracked.hasArrived ? 0 : RELEASE_RATE * (rarities[index] ?? 0);
    if (random.happens(rate)) run.deliverLate(tracked);
  });
  if (trackedMessages.length > 0 && random.happens(style.lateRate))
    run.deliver(random.pick(trackedMessages));
}

/** The messages that a server sent in earlier terms arrive, now that it leads. Their replies look current. */
export function releaseEarlierTerms(run: RunState, leader: number): void {
  const { term } = run.view(leader);
  for (const server of run.servers) {
    for (const tracked of run.mail.samplesFor(server)) {
      if (tracked.from === leader && tracked.term < term && run.random.happens(run.style.lateRate))
        run.deliverLate(tracked);
    }
  }
}
