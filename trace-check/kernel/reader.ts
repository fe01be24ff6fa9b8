/** Reads the names and the numbers of a trace, and counts each value that is not compared. */
import type { Names, Numbering } from "./certificate.ts";
import { countValues, type Fields, isObject, nameOf, natural } from "./json.ts";
import { need, type ReadAs, reject } from "./verdict.ts";

const words = (text: string) => new Set(text.trim().split(/\s+/));

/** The format's own names, by place. A certificate cannot change their meaning. */
export const OWN_NAMES = {
  header: words(`format version servers voters witnesses goesByApplied commitQuorum reads
    startIndex votersChange read server execution group`),
  line: words("server group seq initial restarted received sent state applied asked answered"),
  state: words(`currentTerm votedFor role log lastLogIndex lastLogTerm commitIndex lastApplied
    snapshotIndex snapshotTerm votesGranted matchIndex nextIndex stateDigest`),
  message: words(`type from to term id preVote voteGranted success done lastLogIndex lastLogTerm
    prevLogIndex prevLogTerm entries leaderCommit matchIndex lastIncludedIndex lastIncludedTerm
    commit commitTerm configuration`),
  entry: words("term index command configuration $types"),
  configuration: words("voters newVoters learners"),
  applied: words("index command stateDigest"),
  asked: words("id command read"),
  answered: words("id index refused"),
  type: words(`RequestVoteRequest RequestVoteResponse AppendEntriesRequest AppendEntriesResponse
    InstallSnapshotRequest InstallSnapshotResponse PreVote`),
  role: words("Follower Candidate Leader"),
};

export type Place = keyof typeof OWN_NAMES;

/** A trace may have any number of names, and a report cannot list them all. */
const MAX_KINDS = 100;
const MAX_NAMES = 1000;
const MAX_SERVERS = 1000;

const plain = (name: string) => name.toLowerCase().replace(/[^a-z0-9$]/g, "");

const OBVIOUS_NAMES = new Map(
  Object.entries(OWN_NAMES).flatMap(([place, names]) =>
    [...names].map((name) => [`${place} ${plain(name)}`, name]),
  ),
);

export class Reader {
  /** The number of each server, from 1. */
  readonly servers = new Map<string, number>();
  /** Whether a new name is a further server, which is not a voter. */
  addsServers = false;
  readonly numbering: Numbering;
  readonly unread = new Map<string, number>();
  readonly readAs: ReadAs[] = [];
  readonly #names: Names;
  readonly #hasMinusOne = { positions: false, progress: false };
  /** The results of `#names`. It is called once for a name, so that has one meaning everywhere. */
  readonly #answers = new Map<string, string | undefined>();

  constructor(
    names: Names,
    { positions, progress, logFrom, hasPlaceholder, uncounted = [] }: Numbering,
  ) {
    const isKnown = [positions, progress, Math.abs(logFrom)].every((it) => it === 0 || it === 1);
    need(isKnown && typeof logFrom === "number", "the certificate has an unknown numbering");
    need(
      uncounted.every((index, at) => natural(index, "an index") > (uncounted[at - 1] ?? 0)),
      "the uncounted entries are not in rising order",
    );
    this.#names = names;
    this.numbering = {
      positions,
      progress,
      logFrom,
      hasPlaceholder: hasPlaceholder === true,
      uncounted,
    };
  }

  /** Counts the values of something that is not compared. */
  leaveUnread(kind: string, value: unknown): void {
    const count = countValues(value);
    if (count === 0) return;
    const key = this.unread.has(kind) || this.unread.size < MAX_KINDS ? kind : "other kinds";
    this.unread.set(key, (this.unread.get(key) ?? 0) + count);
  }

  /** The format's own name for a logged one. Undefined if it has none. */
  ownName(place: Place, logged: string, object: unknown): string | undefined {
    const own = OWN_NAMES[place];
    if (own.has(logged)) return logged;
    const key = `${place} ${logged}`;
    if (this.#answers.has(key)) return this.#answers.get(key);
    need(this.#answers.size < MAX_NAMES, `the trace has more than ${MAX_NAMES} unknown names`);
    const name = this.#names(place, logged, object);
    // Otherwise a certificate could hide `voted_for`, or take it for another field.
    const obvious = obviousName(place, logged);
    if (obvious !== undefined && name !== obvious)
      reject(`the certificate does not read ${logged} as ${obvious}`);
    // These names decide who may lead and commit, so the certificate has no choice.
    if ((place === "header" || name === "Leader") && name !== obvious)
      reject(`the certificate reads ${logged} as ${name}`);
    if (name !== undefined && !own.has(name)) reject(`${name} is not a name of the format`);
    if (name !== undefined) this.readAs.push({ place, logged, name });
    this.#answers.set(key, name);
    return name;
  }

  /** Splits an object into the format's fields, under their own names, and any others. */
  split(place: Place, value: unknown): readonly [own: Fields, others?: Fields] {
    if (!isObject(value)) reject(`the ${place} is not an object`);
    if (hasOnly(value, OWN_NAMES[place])) return [value];
    const own: Record<string, unknown> = {};
    const others: [string, unknown][] = [];
    // Sorted, so that the order in the line does not decide between two other names of one field.
    for (const key of Object.keys(value).sort()) {
      const name = this.ownName(place, key, value);
      if (name === key || (name !== undefined && !(name in value) && !(name in own)))
        own[name] = value[key];
      // A field such as `candidateId` may repeat `from`, which only the receiver's line has.
      else if (name !== "from" || nameOf(own.from ?? value.from) !== nameOf(value[key]))
        others.push([key, value[key]]);
    }
    return others.length === 0 ? [own] : [own, Object.fromEntries(others)];
  }

  /** The format's fields of an object. The others are unread. */
  fields(place: Place, value: unknown): Fields {
    const [own, others] = this.split(place, value);
    for (const key in others) this.leaveUnread(`the field ${key} of the ${place}`, others[key]);
    return own;
  }

  server(value: unknown): number {
    const name = nameOf(value);
    const known = this.servers.get(name);
    if (known === undefined && !this.addsServers) reject(`${name} is not a server`);
    return known ?? this.addServer(name);
  }

  addServer(name: string): number {
    need(this.servers.size < MAX_SERVERS, `there are more than ${MAX_SERVERS} servers`);
    return this.servers.set(name, this.servers.size + 1).size;
  }

  get hasMinusOne(): boolean {
    return this.#hasMinusOne.positions || this.#hasMinusOne.progress;
  }

  /** A term. Before the first entry it may be -1. Undefined if it is missing. */
  term(value: unknown, name: string): number | undefined {
    return this.#shifted(value === -1 ? 0 : value, name, 0);
  }

  /** The index of an entry, counted from 1. In any numbering, -1 stands for no entry. */
  position(value: unknown, name: string): number | undefined {
    if (value === -1) this.#hasMinusOne.positions = true;
    return value === -1 ? 0 : this.#shifted(value, name, this.numbering.positions);
  }

  /** How many entries are committed or applied. A -1 means that the trace counts from 0. */
  progress(value: unknown, name: string): number | undefined {
    if (value === -1) this.#hasMinusOne.progress = true;
    return this.#shifted(value, name, this.numbering.progress);
  }

  /** A shift needs a -1 in the trace. Otherwise a certificate could move every commit by one. */
  finish(): void {
    for (const kind of ["positions", "progress"] as const)
      need(
        this.numbering[kind] === 0 || this.#hasMinusOne[kind],
        "no line counts from 0, as the certificate does",
      );
  }

  #shifted(value: unknown, name: string, shift: number): number | undefined {
    if (value === undefined || value === null) return undefined;
    const number = typeof value === "string" && /^\d+$/.test(value) ? Number(value) : value;
    return natural(typeof number === "number" ? number + shift : number, name);
  }
}

/** The log index of an applied command, whose logged number skips the uncounted entries. */
export function indexOfApplied(number: number, uncounted: readonly number[] = []): number {
  return uncounted.reduce((index, each) => (each <= index ? index + 1 : index), number);
}

/** The format's name that differs from a logged one only in case and punctuation. */
export function obviousName(place: Place, logged: string): string | undefined {
  // A role may have a prefix, as in StateLeader. The name of a type is followed by its fields.
  if (place === "role") return plain(logged).endsWith("leader") ? "Leader" : undefined;
  const name = plain(place === "type" ? logged.replace(/ \{.*/s, "") : logged);
  return OBVIOUS_NAMES.get(`${place} ${name}`);
}

function hasOnly(object: Fields, names: ReadonlySet<string>): boolean {
  for (const key in object) if (!names.has(key)) return false;
  return true;
}
