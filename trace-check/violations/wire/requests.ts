/** Finds the requests that a reply may answer: `Answers` of spec/checker/Wire.tla. */
import { FormatError } from "../../../src/trace/error.ts";
import { Recent } from "../../kernel/recent.ts";
import { toKey } from "../../kernel/same-message.ts";
import { canonicalJson, parseJson } from "../../read/files/json.ts";
import type { At } from "../../read/wire/format.ts";

/** A term that a server has shown to others, and where. */
export interface Shown {
  readonly term: number;
  readonly at: At;
}

/** What the rules need of a request. */
export interface WireRequest {
  /** "other" is a message that Raft does not have. */
  readonly kind: "vote" | "entries" | "snapshot" | "preVote" | "other";
  readonly term: number;
  /**
   * The entry that it names: the candidate's last, the one before the entries, or the snapshot's.
   */
  readonly index: number;
  readonly indexTerm: number;
  /** How many entries it has. */
  readonly count: number;
  readonly at: At;
  /** At its receiver: the highest term that it had shown when the request first came. */
  readonly shownBefore: Shown | undefined;
}

/** All requests of one kind and one term on a route, for a reply that has no id. */
export interface RequestsOfTerm {
  readonly first: WireRequest;
  /** The RequestVote with the best log, or the request that reaches the highest index. */
  best: WireRequest;
}

/** An id that names more different requests is not an id. */
const MAX_REQUESTS_PER_ID = 64;

export const endOf = ({ index, count }: WireRequest) => index + count;

/** The entry that a request names. */
export const namedBy = ({ index, indexTerm }: WireRequest) => ({ index, term: indexTerm });

/** Whether the rules read this request, and the replies to it. */
export const isChecked = ({ kind }: WireRequest) => kind !== "preVote" && kind !== "other";

/** The requests that one server has sent to another, or received from it. */
export class RequestRoute {
  /** The last with entries, a heartbeat or a snapshot. */
  lastOfLeader: WireRequest | undefined;
  readonly #byId = new Recent<string | number, WireRequest | WireRequest[]>();
  readonly #votes = new Map<number, RequestsOfTerm>();
  readonly #entries = new Map<number, RequestsOfTerm>();

  /** Records a request by its id, and among those of its term. @throws FormatError */
  add(request: WireRequest, id: string | undefined): void {
    if (id !== undefined) this.#addById(request, id);
    if (!isChecked(request)) return;
    if (request.kind !== "vote") this.lastOfLeader = request;
    const byTerm = request.kind === "vote" ? this.#votes : this.#entries;
    const known = byTerm.get(request.term);
    if (known === undefined) byTerm.set(request.term, { first: request, best: request });
    else if (isBetter(request, known.best)) known.best = request;
  }

  /**
   * A program may use an id again, so one id may name several different requests.
   *
   * @throws FormatError
   */
  #addById(request: WireRequest, id: string): void {
    const key = toKey(id);
    const known = this.#byId.get(key);
    if (known === undefined) {
      this.#byId.set(key, request);
      return;
    }
    const all = Array.isArray(known) ? known : [known];
    this.#byId.set(key, known);
    if (all.some((each) => isSame(each, request))) return;
    if (all.length === MAX_REQUESTS_PER_ID) {
      const problem = `more than ${MAX_REQUESTS_PER_ID} different requests have the id ${id}`;
      throw new FormatError("id", problem, "Give each request an id of its own, or none");
    }
    this.#byId.set(key, [...all, request]);
  }

  /**
   * The requests that an id names.
   *
   * @param id the id of a reply: that of one request, or a list of them
   */
  named(id: string): readonly WireRequest[] {
    const known = this.#byId.get(toKey(id));
    if (known !== undefined) return Array.isArray(known) ? known : [known];
    // An id that is not a string is kept as canonical JSON. The items of a list are converted
    // likewise.
    const list = id.startsWith("[") ? parseJson(id) : undefined;
    if (!Array.isArray(list)) return [];
    const textOf = (each: unknown) => (typeof each === "string" ? each : canonicalJson(each));
    return list.flatMap((each) => this.#byId.get(toKey(textOf(each))) ?? []);
  }

  /** Forgets each id that no request has had since the last call. */
  forget(): void {
    this.#byId.forget(() => false);
  }

  ofTerm(isVote: boolean, term: number): RequestsOfTerm | undefined {
    return (isVote ? this.#votes : this.#entries).get(term);
  }
}

/** Whether a RequestVote claims a later log than another, or entries reach further. */
export function isBetter(one: WireRequest, other: WireRequest): boolean {
  if (one.kind === "vote" && one.indexTerm !== other.indexTerm)
    return one.indexTerm > other.indexTerm;
  return endOf(one) > endOf(other);
}

function isSame(one: WireRequest, other: WireRequest): boolean {
  const isSameEntry = one.index === other.index && one.indexTerm === other.indexTerm;
  return (
    one.kind === other.kind && one.term === other.term && isSameEntry && one.count === other.count
  );
}
