/** What the clients of a run have asked, and what has become of it. */
import type { ChangeKind, RequestKind } from "../../../trace-check/index.ts";
import { listCommands } from "./command-names.ts";
import type { Server } from "./server.ts";

export type Outcome = "answered" | "refused" | "unknown";

/** How a command has first come into a log: at its own server, by a message, or by one that the plan may have repeated. */
export type Way = "direct" | "forwarded" | "repeated";

export interface Request {
  readonly id: string;
  /** The id ends in it. A later request has a higher one. */
  readonly number: number;
  readonly kind: RequestKind | ChangeKind;
  /** These five are of its last try. */
  server: Server;
  askedAt: number;
  isCalm: boolean;
  /** The term in which its server seemed to lead. */
  reign: number | undefined;
  outcome: Outcome | undefined;
  tries: number;
  /** Whether its only try was rejected, so that it must never run. */
  isRefused: boolean;
  /** Undefined until a leader has appended it. */
  way: Way | undefined;
  /** Whether an applied value has it beside another command's name, so that it may be either. */
  isUnclear: boolean;
  /** The names of the servers that have got it. A test does not say which of them answers. */
  readonly askedServers: Set<string>;
  /** At its first success: who may have answered, and the number of the newest request. */
  answer: { readonly servers: readonly string[]; readonly newest: number } | undefined;
  /** The indexes at which it was applied. */
  readonly indexes: Set<number>;
  /** How often one state has it, at most, and that state's server. */
  inState: { readonly count: number; readonly server: Server } | undefined;
}

/** What a request needs of its cluster. */
interface Moment {
  readonly now: number;
  readonly leader: Server;
  readonly leaderTerm: number;
  readonly network: { readonly isFaulty: boolean };
}

const PREFIXES = { propose: "c", read: "r", inspect: "i", add: "m", remove: "m" } as const;

export class Requests {
  /** The number of the newest request. */
  newest = 0;
  /** The number of the newest command that an applied line or a state has shown. */
  newestShown = 0;
  /** The number of the newest request when a fate had two copies. */
  #lastRepeated = 0;
  readonly #byId = new Map<string, Request>();

  get all(): readonly Request[] {
    return [...this.#byId.values()];
  }

  find(id: string): Request | undefined {
    return this.#byId.get(id);
  }

  /** Adds a request, or one more try of an earlier one. */
  open(kind: Request["kind"], server: Server, moment: Moment, id?: string): Request {
    const { now, leader, leaderTerm, network } = moment;
    const number = id === undefined ? this.newest + 1 : Number(id.slice(1));
    const reign = server === leader && server.role === "leader" ? leaderTerm : undefined;
    const thisTry = { server, askedAt: now, isCalm: !network.isFaulty, reign, outcome: undefined };
    const earlier = id === undefined ? undefined : this.#byId.get(id);
    earlier?.askedServers.add(server.name);
    if (earlier !== undefined) return Object.assign(earlier, thisTry, { tries: earlier.tries + 1 });

    const request: Request = {
      ...thisTry,
      id: `${PREFIXES[kind]}${number}`,
      number,
      kind,
      tries: 1,
      isRefused: false,
      way: undefined,
      isUnclear: false,
      askedServers: new Set([server.name]),
      answer: undefined,
      indexes: new Set(),
      inState: undefined,
    };
    this.newest = Math.max(this.newest, number);
    this.#byId.set(request.id, request);
    return request;
  }

  end(request: Request, outcome: Outcome): void {
    if (request.outcome !== "answered") request.outcome = outcome;
    request.isRefused ||= outcome === "refused" && request.tries === 1;
    if (outcome === "answered")
      request.answer ??= { servers: [...request.askedServers], newest: this.newest };
  }

  /** A message of this step may arrive twice. */
  noteRepeat(): void {
    this.#lastRepeated = this.newest;
  }

  /** Takes the command of a new entry, as the test has logged it. @param author the leader of its term */
  noteAppended(logged: unknown, author: Server | undefined): void {
    const [request, other] = this.#listNamed(logged);
    if (request !== undefined && other === undefined) this.#noteWay(request, author);
  }

  /** Takes an applied command, as the test has logged it. @param leader the present one */
  noteApplied(index: number, logged: unknown, leader: Server): void {
    const named = this.#listNamed(logged);
    const [request] = named;
    if (named.length > 1) for (const each of named) each.isUnclear = true;
    if (request === undefined || named.length > 1) return;
    // A sole voter sends no entries, and those of other Rafts may be unreadable.
    this.#noteWay(request, leader);
    request.indexes.add(index);
    this.newestShown = Math.max(this.newestShown, request.number);
  }

  /** Takes the result of a read or an inspection. @returns the number of its newest command */
  noteState(server: Server, state: readonly string[]): number {
    const counts = new Map<Request, number>();
    let newest = 0;
    for (const id of state) {
      const request = this.#byId.get(id);
      if (request === undefined) continue;
      const count = (counts.get(request) ?? 0) + 1;
      counts.set(request, count);
      if (count > (request.inState?.count ?? 0)) request.inState = { count, server };
      newest = Math.max(newest, request.number);
    }
    this.newestShown = Math.max(this.newestShown, newest);
    return newest;
  }

  /** The acknowledged commands that no applied line and no state has shown. */
  listUnshown(): readonly Request[] {
    return this.all.filter((it) => it.kind === "propose" && it.answer && !isShown(it));
  }

  /** Whether a command that was proposed after its answer has been applied. Then it cannot follow. */
  isOvertaken({ answer }: Request): boolean {
    return answer !== undefined && this.newestShown > answer.newest;
  }

  #listNamed(logged: unknown): readonly Request[] {
    const ids = listCommands(logged, (it) => this.#byId.get(it)?.kind === "propose");
    return ids.flatMap((id) => this.#byId.get(id) ?? []);
  }

  #noteWay(request: Request, author: Server | undefined): void {
    const sent = this.#lastRepeated >= request.number ? "repeated" : "forwarded";
    request.way ??= author === request.server ? "direct" : sent;
  }
}

/** Whether an applied line or a state has this command. */
export function isShown({ indexes, inState }: Request): boolean {
  return indexes.size > 0 || inState !== undefined;
}
