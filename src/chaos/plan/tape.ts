/** A tape is all that the plan has done to a run, as data. A server is its place in the option `names`. */
import { MAX_SERVERS } from "../settings.ts";

/** One direction between two servers. */
export type Link = number;

export const toLink = (from: number, to: number): Link => MAX_SERVERS * from + to;

export const splitLink = (link: Link) =>
  [Math.floor(link / MAX_SERVERS), link % MAX_SERVERS] as const;

/** In waits: the delay of each copy of a message. A lost one has none. */
export type Fate = readonly number[];

export type LinkChange =
  /** These are all links that are cut. */
  | { readonly kind: "cut"; readonly links: readonly Link[] }
  | { readonly kind: "hold"; readonly links: readonly Link[] }
  | { readonly kind: "release" };

/** A message that may begin a fault: the first of a new term, of a new leader, or one of a snapshot. */
export type Trigger = "campaigns" | "leads" | "snapshots";

/** A write fails and ends its server, or only fails, or comes after so many waits. */
export type WriteFault = "crash" | "fail" | number;

/** What the test does. docs/chaos.md explains the kinds. */
export type StepKind =
  | "start"
  | "stop"
  | "unplug"
  | "wait"
  | "propose"
  | "read"
  | "inspect"
  | "compact"
  | "add"
  | "remove"
  | "transfer";

export interface StepItem {
  readonly kind: StepKind;
  readonly server?: number | undefined;
  readonly member?: number | undefined;
  readonly command?: string | undefined;
}

export interface TriggerItem {
  readonly kind: Trigger;
  readonly server: number;
  readonly changes: readonly LinkChange[];
}

export interface WriteItem {
  readonly kind: "write";
  readonly server: number;
  /** Its number since the server's last message. */
  readonly write: number;
  readonly fault: WriteFault;
  readonly changes: readonly LinkChange[];
}

/** Each item but a step takes effect in the step that follows it. */
export type Item =
  | StepItem
  | TriggerItem
  | WriteItem
  | LinkChange
  /** For the first messages on a link. */
  | { readonly kind: "fates"; readonly link: Link; readonly fates: readonly Fate[] }
  /** Only this server's campaigns are heard. Without a server, all are. */
  | { readonly kind: "favour"; readonly server?: number | undefined }
  /** The faults end, and the calm phases follow. */
  | { readonly kind: "calm" };

/** How a run begins: with the first `count` servers, of which the first `voters` vote. */
export interface Shape {
  readonly count: number;
  readonly voters: number;
}

/** All that is needed to play a run again. */
export interface Tape extends Shape {
  /** It seeds the Raft's own chance, and that of the calm phases. */
  readonly chance: number;
  readonly items: readonly Item[];
}

/** Whether an item disturbs the Raft. A healing, a start and a request do not. */
export function isFault(item: Item): boolean {
  switch (item.kind) {
    case "cut":
      return item.links.length > 0;
    case "campaigns":
    case "leads":
    case "snapshots":
      return item.changes.some(isFault);
    case "favour":
      return item.server !== undefined;
    default:
      return ["hold", "fates", "write", "stop", "unplug"].includes(item.kind);
  }
}

/** The item with other servers. Undefined if it is about a server for which `rename` gives none. */
export function renameServers(
  item: Item,
  rename: (server: number) => number | undefined,
): Item | undefined {
  const renameLink = (link: Link) => {
    const [from, to] = splitLink(link).map(rename);
    return from === undefined || to === undefined ? [] : [toLink(from, to)];
  };
  if (item.kind === "release" || item.kind === "calm") return item;
  if (item.kind === "cut" || item.kind === "hold")
    return { ...item, links: item.links.flatMap(renameLink) };
  if (item.kind === "fates") return renameLink(item.link).map((link) => ({ ...item, link }))[0];

  const renamed: Record<string, unknown> = { ...item };
  for (const field of ["server", "member"]) {
    if (renamed[field] === undefined) continue;
    renamed[field] = rename(renamed[field] as number);
    if (renamed[field] === undefined) return undefined;
  }
  if ("changes" in item) renamed.changes = item.changes.map((it) => renameServers(it, rename));
  return renamed as unknown as Item;
}
