/**
 * Plays a tape in place of the plan's own faults. An edited tape, or an edited Raft, may elect
 * another server, or at another time. The replay then waits for that election, and the two servers
 * swap their parts.
 */
import { ok as assert } from "node:assert";
import type { Cluster, Scenario, Steps } from "./cluster.ts";
import type { Disks } from "./disks.ts";
import { FATES_PER_LINK } from "./network.ts";
import type { Server } from "./server.ts";
import {
  type Item,
  type LinkChange,
  renameServers,
  type StepItem,
  type Trigger,
  type TriggerItem,
  type WriteItem,
} from "./tape.ts";

/** In waits: how much later, and how much earlier, a recorded election may come. */
const [LATE, EARLY] = [15, 8];

const isTrigger = (item: Item): item is TriggerItem =>
  item.kind === "campaigns" || item.kind === "leads" || item.kind === "snapshots";

export class Replay {
  /** How many recorded elections and snapshots have not come. */
  missed = 0;
  readonly #cluster: Cluster;
  readonly #disks: Disks;
  #items: Item[];
  /** The triggers that the next messages should bring. */
  #armed: TriggerItem[] = [];
  readonly #scenario: Scenario = {
    campaigns: (server) => this.#fire("campaigns", server),
    leads: (server) => this.#fire("leads", server),
    snapshots: (server) => this.#fire("snapshots", server),
  };

  constructor(cluster: Cluster, disks: Disks, items: readonly Item[]) {
    this.#cluster = cluster;
    this.#disks = disks;
    this.#items = [...items];
  }

  /** It ends before the item `calm`, or with the tape. */
  *steps(): Steps {
    const cluster = this.#cluster;
    cluster.scenario = this.#scenario;
    // The tape has each loss of power as a step.
    Object.assign(cluster.rates, { unplug: 0 });
    for (let item = this.#items.shift(); item && item.kind !== "calm"; item = this.#items.shift()) {
      if (this.#prepare(item)) continue;
      yield* this.#take(item as StepItem);
      for (let left = LATE; left > 0 && this.#armed.length > 0; left--) yield* cluster.wait();
      this.missed += this.#armed.length;
      this.#armed = [];
    }
  }

  /** @returns false for a step */
  #prepare(item: Item): boolean {
    const { network } = this.#cluster;
    if (item.kind === "cut" || item.kind === "hold" || item.kind === "release") this.#change(item);
    else if (isTrigger(item)) this.#armed.push(item);
    else if (item.kind === "write") this.#aim(item);
    else if (item.kind === "favour")
      this.#scenario.favourite = item.server === undefined ? undefined : this.#find(item.server);
    else if (item.kind === "fates") {
      const fates = Array.from({ length: FATES_PER_LINK }, (_, turn) => item.fates[turn] ?? [0]);
      network.fates.set(item.link, fates);
    } else return false;
    return true;
  }

  *#take({ kind, command, ...item }: StepItem): Steps {
    const cluster = this.#cluster;
    if (kind === "wait") return yield* cluster.wait();
    const server = this.#find(item.server);
    if (kind === "start") yield* cluster.start([server]);
    else if (kind === "stop") yield* cluster.stop([server], kind);
    else if (kind === "unplug") yield* this.#unplug(server);
    else if (kind === "compact") yield* cluster.compact(server);
    else if (kind === "add" || kind === "remove")
      yield* cluster.change(kind, server, this.#find(item.member), command);
    else if (kind !== "transfer") yield* this.#ask(kind, server, command);
    else if (server.runs) yield { kind, server, member: this.#find(item.member) };
  }

  /** The power of neighbors on the tape fails together. */
  *#unplug(server: Server): Steps {
    const end = this.#items.findIndex(({ kind }) => kind !== "unplug");
    const others = this.#items.splice(0, end < 0 ? Infinity : end) as StepItem[];
    const servers = new Set([server, ...others.map((it) => this.#find(it.server))]);
    yield* this.#cluster.stop([...servers], "unplug");
  }

  /** A command that its only try has rejected must never run, so it gets no second. */
  *#ask(kind: "propose" | "read" | "inspect", server: Server, id: string | undefined): Steps {
    if (!this.#cluster.requests.find(id ?? "")?.isRefused)
      yield* this.#cluster.ask(kind, server, id);
  }

  #change(change: LinkChange): void {
    const { network } = this.#cluster;
    if (change.kind === "release") network.release();
    else if (change.kind === "cut") network.cutOnly(change.links);
    else for (const link of change.links) network.hold(...network.findEnds(link));
  }

  #aim({ server, write, fault, changes }: WriteItem): void {
    this.#disks.aims.set(this.#find(server), {
      write,
      strike: (may) => {
        if (typeof fault === "number") return may.wait ? fault : undefined;
        for (const change of changes) this.#change(change);
        return may.fail ? fault : "crash";
      },
    });
  }

  #fire(kind: Trigger, server: Server): void {
    if (this.#armed.length === 0 && kind === "leads") this.#armEarly();
    const at = this.#armed.findIndex((it) => it.kind === kind);
    const recorded = this.#armed[at]?.server;
    if (recorded === undefined) return;
    if (recorded !== server.number && kind !== "snapshots") this.#swap(recorded, server.number);
    for (const change of this.#armed.splice(0, at + 1).at(-1)?.changes ?? []) this.#change(change);
  }

  /** If the next recorded election has come early, the waits before it are left out. */
  #armEarly(): void {
    const at = this.#items.findIndex(({ kind }) => kind === "leads");
    const [item, before] = [this.#items[at], this.#items.slice(0, at)];
    if (item?.kind !== "leads") return;
    if (before.filter((it) => it.kind === "wait").length > EARLY) return;
    for (const it of before) if (it.kind === "cut") this.#change(it);
    const isKept = (it: Item) => !["wait", "cut", "fates", "campaigns"].includes(it.kind);
    this.#items.splice(0, at + 1, ...before.filter(isKept));
    this.#armed.push(item);
  }

  #swap(one: number, other: number): void {
    // The first voters and the changes of the voters name servers that are not alike.
    if (this.#cluster.founders.all.length < this.#cluster.servers.length) return;
    if (this.#cluster.requests.all.some(({ kind }) => kind === "remove")) return;
    const swap = (server: number) => (server === one ? other : server === other ? one : server);
    this.#items = this.#items.flatMap((item) => renameServers(item, swap) ?? []);
    this.#armed = this.#armed.map((item) => renameServers(item, swap) as TriggerItem);
  }

  #find(number: number | undefined): Server {
    const server = this.#cluster.servers[number ?? -1];
    assert(server !== undefined, "a tape names only the servers of its run");
    return server;
  }
}
