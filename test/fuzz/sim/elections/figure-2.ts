/** The same trial with only the paper's rules for elections, and none of our core. */

import type { Experiment } from "../../../../src/fuzz/targets/core/elections/trial.ts";
import { EventQueue } from "../../../../src/fuzz/targets/core/event-queue.ts";
import type { Random } from "../../../../src/support/random.ts";

interface Voter {
  readonly length: number;
  term: number;
  votedFor: Voter | null;
  votes: number;
  timer: number;
}

export function electByFigure2({ timeouts, delay }: Experiment, random: Random): number {
  const events = new EventQueue<() => void>();
  const voters = [1, 2, 3, 4].map(
    (length): Voter => ({ length, term: 1, votedFor: null, votes: 0, timer: 0 }),
  );
  const draw = (low: number, high: number) => low + ((high - low) * random.next()) / 2 ** 32;
  const send = (arrive: () => void) => events.schedule((delay * draw(14, 16)) / 15, arrive);

  function seeTerm(voter: Voter, term: number): void {
    if (term > voter.term) Object.assign(voter, { term, votedFor: null, votes: 0 });
  }

  function resetTimer(voter: Voter): void {
    const timer = ++voter.timer;
    events.schedule(draw(...timeouts), () => timer === voter.timer && campaign(voter));
  }

  function campaign(candidate: Voter): void {
    const term = candidate.term + 1;
    Object.assign(candidate, { term, votedFor: candidate, votes: 1 });
    resetTimer(candidate);
    for (const voter of voters) if (voter !== candidate) send(() => vote(voter, candidate, term));
  }

  function vote(voter: Voter, candidate: Voter, asked: number): void {
    seeTerm(voter, asked);
    const { term } = voter;
    const grants = asked === term && voter.votedFor === null && candidate.length >= voter.length;
    if (grants) {
      voter.votedFor = candidate;
      resetTimer(voter);
    }
    send(() => {
      seeTerm(candidate, term);
      if (grants && term === candidate.term) candidate.votes++;
    });
  }

  for (const voter of voters) send(() => resetTimer(voter));
  while (voters.every(({ votes }) => votes < 3)) events.take()?.();
  return events.now + delay - draw(0, timeouts[0] / 2);
}
