/** Old messages matter most just after a change, so that is when they arrive. */
import type { RunState } from "./run-state.ts";

/** In thousandths: how often a held-back message of each kind arrives then. */
const RELEASE_RATE = 60;

/** Old messages reach a server that has entered a new state. */
export function releaseLate(run: RunState, server: number): void {
  const { random, mail, profile } = run;
  if (!run.view(server).isUp) return;
  // First come messages that never arrived. Then one more may come, which may be a duplicate.
  for (const tracked of mail.samplesFor(server, RELEASE_RATE)) {
    if (!tracked.hasArrived) run.deliverLate(tracked);
  }
  const samples = random.happens(profile.lateRate) ? mail.samplesFor(server) : [];
  if (samples.length > 0) run.deliver(random.pick(samples));
}

/** The messages that a server sent in earlier terms arrive, now that it leads. Their replies look current. */
export function releaseEarlierTerms(run: RunState, leader: number): void {
  const { term } = run.view(leader);
  for (const server of run.servers) {
    for (const tracked of run.mail.samplesFor(server)) {
      if (
        tracked.from === leader &&
        tracked.term < term &&
        run.random.happens(run.profile.lateRate)
      )
        run.deliverLate(tracked);
    }
  }
}
