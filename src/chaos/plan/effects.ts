/** What the offered steps of a run have done, and which hard situations only the plan can see. */
import type { Members, Message } from "./message.ts";
import type { Server } from "./server.ts";

/** The offered steps that must be seen to work. */
export type Effect = "compact" | "add" | "remove" | "transfer" | "unplug" | "retry";

/** Each situation in words, with the offer that it needs. */
export const PLANNED_SITUATIONS = {
  soleVoterReads: { needs: "alone", text: "a sole voter restarts, and is asked to read" },
  growsFromOne: { needs: "alone", text: "a cluster grows from one voter" },
  votersReplaced: { needs: "members", text: "most voters are replaced" },
  restartAfterSnapshot: { needs: "compact", text: "a server restarts just after a snapshot" },
  transferBroken: { needs: "compact", text: "a fault interrupts the transfer of a snapshot" },
  secondSnapshot: { needs: "compact", text: "a second snapshot is sent during the first" },
  resetWithReplies: { needs: undefined, text: "a connection is reset while replies are under way" },
  retryElsewhere: { needs: "retry", text: "a command is retried at another server" },
  crashInDoubt: { needs: undefined, text: "a server crashes with a doubtful disk" },
} as const;

export type PlannedSituation = keyof typeof PLANNED_SITUATIONS;

/** In waits. A server that still ran would have campaigned twice. */
export const SILENCE = 35;
/** In waits: how soon after a snapshot a stop must come. */
const JUST_AFTER = 1;

export class Effects {
  readonly shown = new Set<Effect>();
  readonly situations = new Map<PlannedSituation, number>();
  #hasCompacted = false;
  /** By server: when it has last taken or installed a snapshot. */
  readonly #snapshotAt = new Map<Server, number>();
  /** By follower: the snapshot that is on its way. */
  readonly #transfers = new Map<Server, { leader: Server; index: number; hasArrived: boolean }>();
  readonly #applied = new Set<number>();
  /** By server: the highest index that any of its incarnations has applied. */
  readonly #reach = new Map<Server, number>();
  /** The committed sets of voters, in their order. */
  readonly #voters: ReadonlySet<string>[] = [];

  count(situation: PlannedSituation): void {
    this.situations.set(situation, (this.situations.get(situation) ?? 0) + 1);
  }

  noteCompact(server: Server, now: number): void {
    this.#hasCompacted = true;
    this.#snapshotAt.set(server, now);
  }

  noteStart(server: Server, now: number): void {
    if (server.isUnplugged && now - server.stoppedAt >= SILENCE) this.shown.add("unplug");
  }

  noteStop(server: Server, now: number, isFault: boolean): void {
    const isFresh = now - (this.#snapshotAt.get(server) ?? -Infinity) <= JUST_AFTER;
    if (isFault && isFresh) this.count("restartAfterSnapshot");
    this.#snapshotAt.delete(server);
    for (const [follower, { leader }] of this.#transfers) {
      if (server !== follower && server !== leader) continue;
      if (isFault) this.count("transferBroken");
      this.#transfers.delete(follower);
    }
  }

  /** @param isLost whether its link is cut */
  noteSent(sender: Server, peer: Server, message: Message, now: number, isLost: boolean): void {
    if (message.kind === "snapshot") this.#noteSnapshot(sender, peer, message.index, isLost);
    const transfer = this.#transfers.get(sender);
    if (message.kind !== "reply" || message.isRejection || !transfer?.hasArrived) return;
    this.#snapshotAt.set(sender, now);
    if (isLost) this.count("transferBroken");
    this.#transfers.delete(sender);
  }

  noteReceived(server: Server, { kind, index, isLastChunk }: Message): void {
    if (kind !== "snapshot") return;
    if (this.#hasCompacted) this.shown.add("compact");
    const transfer = this.#transfers.get(server);
    if (transfer?.index === index && isLastChunk) transfer.hasArrived = true;
  }

  /** A follower that fetches its snapshot shows that only by the commands which it leaves out. */
  noteApplied(server: Server, index: number): void {
    const reach = this.#reach.get(server) ?? -1;
    this.#applied.add(index);
    if (index <= reach) return;
    this.#reach.set(server, index);
    if (!this.#hasCompacted || index === reach + 1 || this.shown.has("compact")) return;
    if (this.#applied.values().some((it) => reach < it && it < index)) this.shown.add("compact");
  }

  /** Takes the committed configuration, as often as it may have changed. */
  noteVoters({ sets }: Members, servers: readonly Server[]): void {
    const [voters, last] = [new Set(sets.flat()), this.#voters.at(-1)];
    if (sets.length > 1 || last?.symmetricDifference(voters).size === 0) return;
    for (const { name, wasAdded, wasRemoved } of last === undefined ? [] : servers) {
      if (wasAdded && voters.has(name) && !last?.has(name)) this.shown.add("add");
      if (wasRemoved && !voters.has(name) && last?.has(name)) this.shown.add("remove");
    }
    if (last?.size === 1) this.count("growsFromOne");

    const isReplaced = (old: ReadonlySet<string>) =>
      2 * voters.intersection(old).size < Math.min(old.size, voters.size);
    if (this.#voters.some(isReplaced)) {
      this.count("votersReplaced");
      this.#voters.length = 0;
    }
    this.#voters.push(voters);
  }

  #noteSnapshot(leader: Server, follower: Server, index: number, isLost: boolean): void {
    const transfer = this.#transfers.get(follower);
    if (isLost || !follower.isReachable) {
      if (transfer !== undefined) this.count("transferBroken");
      this.#transfers.delete(follower);
    } else if (transfer?.index !== index) {
      if (transfer !== undefined) this.count("secondSnapshot");
      this.#transfers.set(follower, { leader, index, hasArrived: false });
    }
  }
}
