/** Measures an election timeout in waits. All times of the plan assume about ten. */
import { isLeaders, type Message } from "./message.ts";
import type { Server } from "./server.ts";

export class Pace {
  /** In waits: how long each server has waited for a leader before it has campaigned. */
  readonly timeouts: number[] = [];

  noteReceived(server: Server, message: Message, now: number): void {
    if (isLeaders(message) && message.term >= server.term) server.heardAt = now;
  }

  noteSent(server: Server, message: Message, now: number): void {
    const { kind } = message;
    const isCampaign = kind === "campaign" || kind === "preVote";
    if (isCampaign && server.heardAt !== undefined) this.timeouts.push(now - server.heardAt);
    // A vote may reset the timer, and a candidate may wait longer after each defeat.
    if (isCampaign || kind === "vote" || isLeaders(message)) server.heardAt = undefined;
  }
}
