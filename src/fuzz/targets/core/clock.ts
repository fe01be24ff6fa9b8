/**
 * The clock and the timer of one server. The clock may run fast or slow, and may jump. All
 * arithmetic is on integers.
 */
export class Clock {
  /** The ticks of this clock in a thousand ticks of true time. */
  #rate: number;
  /** The true tick at which the timer elapses. */
  deadline = Number.POSITIVE_INFINITY;
  /** The true tick at which the timer is next checked; infinity for never. */
  checkAt = Number.POSITIVE_INFINITY;

  constructor(rate: number) {
    this.#rate = rate;
  }

  /** From now on the clock is right. */
  repair(): void {
    this.#rate = 1000;
  }

  /** Sets the timer to elapse after so many ticks of this clock. */
  setTimer(now: number, ticks: number): void {
    this.deadline = now + Math.max(1, Math.floor((ticks * 1000) / this.#rate));
  }

  stopTimer(): void {
    this.deadline = Number.POSITIVE_INFINITY;
  }

  /** The clock jumps forward, or back where `ticks` is negative. */
  jump(now: number, ticks: number): void {
    this.deadline = Math.max(now + 1, this.deadline - ticks);
  }
}
