/** One type of a node's messages, with the part of the mapping that reads it. */
import {
  findRpc,
  findSpellings,
  findValueType,
  Interpreter,
  isReplyName,
  joinLastNames,
  type MessageKind,
  openMapping,
  Rejection,
  type Rule,
  readPath,
  spellKind,
  spells,
  writePath,
  writeType,
} from "../../../../trace-check/index.ts";
import { type Body, isForClient, type Leaves, TAG } from "./body.ts";

/** The fields that a run reads. It knows the sender, the receiver and the id by itself. */
export const FIELDS = {
  RequestVoteRequest: ["term", "lastLogIndex", "lastLogTerm"],
  RequestVoteResponse: ["term", "voteGranted"],
  AppendEntriesRequest: ["term", "prevLogIndex", "prevLogTerm", "entries", "leaderCommit"],
  AppendEntriesResponse: ["term", "success", "matchIndex"],
  InstallSnapshotRequest: ["term", "lastIncludedIndex", "lastIncludedTerm", "done"],
  InstallSnapshotResponse: ["term", "success"],
} as const;
export type Kind = keyof typeof FIELDS;

/** What a type means. Only a `Kind` goes into the wire trace. */
type Meaning = Kind | "client traffic" | "pre-vote" | "heartbeat" | "ignore" | "unknown";

/** Fields that cannot be an index or a term under another name. */
const ADDRESS = /^(inreplyto|from|to|src|dest|leader|candidate|(msg|leader|candidate|node)?id)$/;
/** Names of a flag that may also mean only that the call was handled. */
const VAGUE: Readonly<Record<string, RegExp>> = {
  success: /^(is)?(ok|accept(ed)?)$/,
  voteGranted: /^(is)?(ok|accept(ed)?|voted)$|suc+es/,
};
const MAX_PATHS = 100;

/** It leaves entries as they are. Their form is known only after the run. */
class MessageInterpreter extends Interpreter {
  override readEntry(logged: Body): Body {
    return logged;
  }
}

/** It learns from every message, because Go leaves out a field that is 0 or false. */
export class LearnedType {
  readonly name: string;
  meaning: Meaning = "unknown";
  /** By field: the entry of the mapping that gives it. */
  readonly sources = new Map<string, Rule>();
  /** The messages with a new field or a new type of value, and ever fewer of the others. */
  readonly samples: Body[] = [];
  /** The user's entries for this type, and guesses. The last one comes first. */
  readonly stated: readonly Rule[];
  /** For each path: the JSON types of its values other than null. */
  readonly #paths = new Map<string, Set<string>>();
  /** By the path of a flag: the field that had a word for a rejection while that flag was true. */
  readonly #contradictions = new Map<string, string>();
  /** The type of the first message that one of these has answered. */
  #request: LearnedType | undefined;
  #interpreter: Interpreter | undefined;
  #misfit: string | undefined;
  #skipsFirstEntry = false;
  #count = 0;

  constructor(name: string, stated: readonly Rule[]) {
    this.name = name;
    this.stated = stated;
  }

  get kind(): Kind | null {
    return this.meaning in FIELDS ? (this.meaning as Kind) : null;
  }

  get fields(): readonly string[] {
    return this.kind === null ? [] : FIELDS[this.kind];
  }

  get isRequest(): boolean {
    return this.meaning.endsWith("Request");
  }

  /** Whether its name is that of a reply. */
  get isReply(): boolean {
    return isReplyName(this.name);
  }

  /** The paths of its messages that the user does not ignore. With `type`, those with such a value. */
  listPaths(type?: string): readonly string[] {
    const paths = [...this.#paths].flatMap(([path, all]) => (!type || all.has(type) ? path : []));
    return paths.filter((path) => !isCovered(path, this.#listStated("ignore")));
  }

  /** A field that is true or false, and whose name says nothing. */
  get unknownFlag(): string | undefined {
    const fields = [...Object.values(FIELDS).flat(), "preVote"];
    return this.listPaths("boolean").find((path) => !fields.some((it) => spells(it, [path])));
  }

  /** A new field, or the first known request, may change what the type means. */
  learn(body: Body, leaves: Leaves, request: LearnedType | undefined): void {
    let isNews = this.#count++ === 0 || (this.#request === undefined && request !== undefined);
    this.#request ??= request;
    const [rejection] = (!this.isRequest && leaves.find(isRejection)) || [];
    for (const [path, value] of leaves) {
      const known = this.#paths.get(path);
      // The data of a snapshot may have any number of keys. They leave room for the other fields.
      if (!known && this.#paths.size >= MAX_PATHS * (path.includes(".") ? 1 : 2)) continue;
      isNews ||= !known || (value !== null && !known.has(typeof value));
      const types = known ?? new Set();
      this.#paths.set(path, value === null ? types : types.add(typeof value));
      if (value === true && rejection) this.#contradictions.set(path, rejection);
    }
    if (isNews || Number.isInteger(Math.sqrt(this.#count))) this.samples.push(body);
    if (isNews) this.#openMapping();
  }

  /** The first of its entries is the one at `prevLogIndex`. */
  skipFirstEntry(): void {
    if (this.#skipsFirstEntry) return;
    this.#skipsFirstEntry = true;
    this.#openMapping();
  }

  /** A message in the names of a wire trace. It has no fields if the mapping does not fit it. */
  read(body: Body): Body {
    try {
      const line = this.#interpreter?.readLine({ sent: { ...body, type: this.#ownName } });
      return (line as { sent: Body } | undefined)?.sent ?? {};
    } catch (error) {
      if (!(error instanceof Rejection)) throw error;
      this.#misfit ??= error.message;
      return {};
    }
  }

  /** The entries that read this type, without the known spellings of the `open` fields. */
  listEntries(open: readonly string[] = []): readonly string[] {
    const paths = this.listPaths();
    const spelled = this.fields.flatMap((field) => {
      const [path, other] = findSpellings(field, paths);
      if (path === undefined || other !== undefined || open.includes(field)) return [];
      // A usual name must not step in where the stated field is left out.
      if (this.#listStated(field).some((it) => this.#fits(it))) return `ignore=${path}`;
      if (this.#findWrongType(field, path)) return [];
      if (field === "entries" && this.#skipsFirstEntry) return `entries=${path}+1`;
      return `${field}=${/reject(ed)?$/i.test(path) ? "!" : ""}${path}`;
    });
    return [
      ...(this.kind === null ? [] : [`${writeType(this.#ownName)}=${this.kind}`]),
      ...paths.filter(isEnvelope).map((path) => `ignore=${path}`),
      ...spelled,
      ...this.stated.flatMap(({ field, right }) =>
        field === "ignore" || this.fields.includes(field) ? `${field}=${right}` : [],
      ),
    ];
  }

  /** By field: why it cannot be read with certainty. */
  get doubts(): ReadonlyMap<string, string> {
    const all = this.fields.map((field) => [field, this.#findDoubt(field) ?? ""] as const);
    return new Map(all.filter(([, doubt]) => doubt !== ""));
  }

  /** Why messages of this type cannot be read with certainty, and what to do. */
  get problems(): readonly string[] {
    const { name } = this;
    const has = `It has ${this.listPaths().join(", ")}`;
    if (this.meaning === "unknown")
      return [
        `${name} is not a known message. ${has}. Add --read ${name}=KIND, or --read ${name}=ignore.`,
      ];
    if (this.#misfit !== undefined) return [`${name}: ${this.#misfit}. Correct it.`];
    return [...this.doubts].map(
      ([field, it]) => `${name}: ${it}. ${has}. Add --read ${field}=PATH.`,
    );
  }

  /** The type as the node writes it. A library's names depend on it. */
  get #ownName(): string {
    return String(this.samples[0]?.type);
  }

  #listStated(field: string): readonly Rule[] {
    return this.stated.filter((it) => it.field === field);
  }

  /** Whether some message has the path of an entry. A constant always fits. */
  #fits({ source: { paths } }: Rule): boolean {
    return paths.every((path) => this.samples.some((it) => readPath(it, path) !== undefined));
  }

  #findWrongType(field: string, path: string): string | undefined {
    const expected = findValueType("message", field) ?? "object";
    return [...(this.#paths.get(path) ?? [])].find((type) => type !== expected);
  }

  #openMapping(): void {
    const found = this.#findMeaning();
    this.meaning = found === "Other" ? "ignore" : found === "PreVote" ? "pre-vote" : found;
    this.sources.clear();
    this.#interpreter = this.#misfit = undefined;
    if (this.kind === null) return;
    const mapping = openMapping({}, this.listEntries(), { mode: "lenient" });
    this.#interpreter = new MessageInterpreter(mapping, true);
    // The mapping gains a known spelling when it first meets the name.
    for (const body of this.samples) this.read(body);
    const { rules } = mapping.findMessagePlan(this.#ownName, {});
    for (const field of this.fields) {
      const rule = rules.find((it) => it.field === field && this.#fits(it));
      // Authors mean different things by `matchIndex`, and the checker takes it as a promise.
      if (rule && (field !== "matchIndex" || mapping.stated.has(rule)))
        this.sources.set(field, rule);
    }
  }

  #findMeaning(): Meaning | MessageKind {
    const { name, isReply } = this;
    const stated = this.#listStated("kind").at(-1);
    if (stated !== undefined) return stated.right as MessageKind;
    const paths = this.listPaths();
    const has = (field: string) => spells(field, paths);
    const asked = this.#request?.isRequest ? this.#request.meaning : undefined;
    // A heartbeat with the fields of an AppendEntries is one. So is the reply to it.
    const isBare = isReply ? !asked && !has("success") : !has("prevLogIndex") && !has("entries");
    if (/heart.?beat/i.test(name) && isBare) return "heartbeat";
    if (!findRpc(name) && isForClient(name.replace(/\/.*/, ""))) return "client traffic";
    if (!findRpc(name) && isReply && asked) return asked.replace(/Request$/, "Response") as Kind;
    const mapping = openMapping({}, [], { mode: "lenient" });
    const { kind = "Other", scope } = mapping.findMessagePlan(
      name,
      Object.assign({}, ...this.samples),
    );
    const isByName = !scope?.endsWith("}");
    const spelled = isByName && !findRpc(name) ? kind : spellKind(name, paths);
    if (spelled !== undefined) return spelled;
    const hasKey = paths.some((it) => joinLastNames(it) === "key") && !has("term");
    if (hasKey || this.#request?.meaning === "client traffic") return "client traffic";
    // In a trace, these two kinds are what is left for a message without a known name or field.
    return kind === "Other" || kind === "InstallSnapshotResponse" ? "unknown" : kind;
  }

  #findDoubt(field: string): string | undefined {
    const stated = this.#listStated(field);
    if (stated.some((it) => this.#fits(it) || (it.right === field && this.isRequest)))
      return undefined;
    // In the paper, the reply to a snapshot has only a term.
    const isOptional = this.kind === "InstallSnapshotResponse";
    const idle = stated.find(
      ({ selector }) => selector?.text === this.name || !(isOptional || field === "term"),
    );
    if (idle) return `no message has ${idle.source.paths.map(writePath)}`;
    const found = findSpellings(field, this.listPaths());
    const path = this.sources.get(field)?.source.paths.map(writePath)[0];
    if (path === undefined && found.length > 1) return `${field} may be ${found.join(" or ")}`;
    const wrong = this.#findWrongType(field, path ?? `${found}`);
    if (wrong) return `${path ?? found} cannot be ${field}: it has a ${wrong}`;
    if (path !== undefined) {
      const flag = this.unknownFlag ?? this.#contradictions.get(path);
      return flag && VAGUE[field]?.test(joinLastNames(path))
        ? `${field} may be ${path} or ${flag}`
        : undefined;
    }
    // Without `done`, a snapshot is whole.
    if (field === "done" || isOptional) return undefined;
    const mayBeIt = (it: string) =>
      !isEnvelope(it) &&
      !isCovered(it, [...this.sources.values()]) &&
      !this.#paths.get(it)?.has("boolean");
    // A reply needs only its verdict. A request may have had 0 in this field every time.
    const isNeeded = this.isRequest
      ? field === "term" || this.listPaths().some(mayBeIt)
      : field in VAGUE;
    return isNeeded ? `${field} was not found` : undefined;
  }
}

/** Whether one of these entries names a path, or an object that has it. */
export function isCovered(path: string, rules: readonly Rule[]): boolean {
  return rules.some(({ source }) =>
    source.paths.some((it) => `${path}.`.startsWith(`${writePath(it)}.`)),
  );
}

function isEnvelope(path: string): boolean {
  return [ADDRESS, TAG].some((names) => names.test(joinLastNames(path)));
}

function isRejection([path, value]: Leaves[number]): boolean {
  if (typeof value !== "string" || path === "type") return false;
  return /^no$|nack|fail|reject|refus|den[iy]|stale|conflict|mismatch/i.test(value);
}
