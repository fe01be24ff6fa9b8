/**
 * Decides which types of a wire trace are read as messages of Raft. A wrong guess may accuse a
 * correct Raft, or supply the acknowledgement that a faulty one lacks. So a guess needs evidence.
 */
import { isNameOf } from "../handlers/read-message.ts";
import type { Corrections } from "../names/corrections.ts";
import { type Field, lastName } from "../names/fields.ts";
import type { Doubt, LearnedType } from "../names/message-type.ts";
import type { Group, Survey } from "./survey.ts";

/** A request that only a guess has recognised must show a place in the log. */
const PLACES: readonly Field[] = ["lastLogIndex", "prevLogIndex", "lastIncludedIndex"];

/** The format reads the reply to a snapshot as any other acknowledgement. */
export const familyOf = (meaning: string | undefined) =>
  meaning === "InstallSnapshotResponse" ? "AppendEntriesResponse" : meaning;

/** Whether the format finds this field by itself. */
export function hasOwn({ kind, paths }: LearnedType, field: string): boolean {
  return kind !== null && paths.some((path) => isNameOf(kind, path, field));
}

/** Whether some message of this type has a path. Of a list, only its own path is known. */
export function hasPath({ paths }: LearnedType, path: string): boolean {
  const list = path.replace(/\.\d+(\..*)?$/s, "");
  return paths.some((it) => it === list || `${it}.`.startsWith(`${path}.`));
}

/** The user's correction for a field of this type. */
export function correctionOf({ fields }: Corrections, { name }: LearnedType, field: string) {
  return fields.get(`${name}:${field}`) ?? fields.get(field);
}

export class Guesses {
  readonly types: readonly LearnedType[];
  /** The types that are, or may be, what their names or their requests suggest. */
  readonly plausible: readonly LearnedType[];
  /** Those of them that go into the table. */
  readonly read: readonly LearnedType[];
  /** Those that are not read, although the rules may need them. */
  readonly unread: readonly LearnedType[];
  readonly #survey: Survey;
  readonly #corrections: Corrections;

  constructor(survey: Survey, corrections: Corrections) {
    this.#survey = survey;
    this.#corrections = corrections;
    this.types = [...new Set(survey.groups.map(({ type }) => type))];
    this.plausible = this.types.filter((type) => this.#isPlausible(type));
    this.read = this.plausible.filter((type) => this.#isRead(type));
    const isLacking = (type: LearnedType) =>
      this.read.every(({ kind }) => kind !== type.kind) || this.rivalOf(type) !== undefined;
    this.unread = this.plausible.filter((type) => this.#looksWhole(type) && isLacking(type));
  }

  /** The fields that cannot be read. The format reads digits in a string, but no word as true. */
  doubtsOf(type: LearnedType): readonly Doubt[] {
    return type.doubts.filter(({ field, proposal }) => {
      const correction = correctionOf(this.#corrections, type, field);
      if (correction === undefined) return !hasOwn(type, field) || proposal?.includes("=") === true;
      // A correction may be misspelled. A missing success flag has a meaning, so only other
      // fields count.
      const path = type.sources.get(field)?.path ?? field;
      const isFound = path === field || hasPath(type, path);
      return !isFound && !hasOwn(type, field) && !/success|voteGranted|done/.test(field);
    });
  }

  /** The flag that may make a guessed RequestVote a pre-vote. */
  possiblePreVote(type: LearnedType): string | undefined {
    const isOpen = correctionOf(this.#corrections, type, "preVote") === undefined;
    const isGuess = type.kind === "RequestVoteRequest" && !this.isKnown(type);
    return isOpen && isGuess ? type.unknownFlags[0] : undefined;
  }

  /**
   * Another type that may be the real reply in place of a guessed one. An equal id proves little: a
   * transport may confirm each request, and ids may be counted for each type of request.
   */
  rivalOf(type: LearnedType): LearnedType | undefined {
    if (this.isKnown(type) || this.doubtsOf(type).length > 0) return undefined;
    const rivals = this.#survey.rivalsOf(type);
    return this.#alike(type).find(
      (other) =>
        this.isKnown(other) || (rivals.includes(other) && this.doubtsOf(other).length === 0),
    );
  }

  /** Whether a message or a field of Raft may be there, and is not read. A pass has not seen it. */
  get mayHideSomething(): boolean {
    const isLeftOut = (type: LearnedType) => this.#looksWhole(type) && !this.read.includes(type);
    return (
      this.unread.length > 0 ||
      this.plausible.some(isLeftOut) ||
      this.read.some((type) => this.#mayHideField(type))
    );
  }

  /** Whether an unknown field may be one that no message of its kind shows. */
  #mayHideField(type: LearnedType): boolean {
    const isLogged = (field: Field) =>
      this.read.some(
        (other) =>
          other.kind === type.kind &&
          (hasOwn(other, field) || other.sources.has(field)) &&
          this.doubtsOf(other).every((doubt) => doubt.field !== field),
      );
    // A string or a list may hold a number of a request too, and gets no proposal.
    return this.doubtsOf(type).some(
      ({ field, proposal }) =>
        (type.isRequest || proposal !== undefined || type.sources.has(field)) && !isLogged(field),
    );
  }

  #groupsOf(type: LearnedType): readonly Group[] {
    return this.#survey.groups.filter((group) => group.type === type);
  }

  /** Whether the user or the format says what it is. */
  isKnown(type: LearnedType): boolean {
    const isOfFormat = ({ format }: Group) => familyOf(format) === familyOf(type.meaning);
    return this.#corrections.kinds.has(type.name) || this.#groupsOf(type).some(isOfFormat);
  }

  /** A program has many other messages with words such as "append" in their names. */
  #isPlausible(type: LearnedType): boolean {
    if (this.#corrections.kinds.has(type.name)) return true;
    if (type.kind === null) return false;
    if (this.isKnown(type)) return true;
    if (type.isRequest) return this.#alike(type).length === 0 && !mayAskForSnapshot(type);
    if (
      this.#survey.rivalsOf(type).some((other) => other.kind === type.kind && this.isKnown(other))
    )
      return false;
    const own = this.#groupsOf(type);
    const shapes = own.map(({ shape }) => shape);
    const ofShape = this.#survey.groups.filter(({ shape }) => shapes.includes(shape));
    if (own.some(({ request }) => request?.isRequest && !this.#isPlausible(request))) return false;
    if (ofShape.every(({ request }) => request !== undefined)) return true;
    // The reply to a snapshot needs no field that could confirm its name.
    return type.kind !== "InstallSnapshotResponse" && this.#alike(type).length === 0;
  }

  /** The other types of the same kind. */
  #alike(type: LearnedType): readonly LearnedType[] {
    return this.types.filter((other) => other !== type && other.kind === type.kind);
  }

  /** Whether it has a term, and a place in the log or a request. */
  #looksWhole(type: LearnedType): boolean {
    const { sources, isRequest } = type;
    if (!sources.has("term")) return false;
    if (isRequest) return PLACES.some((field) => sources.has(field));
    return this.#groupsOf(type).some(({ request }) => request !== undefined);
  }

  /**
   * Whether a plausible type goes into the table. A guess needs all its fields, and its request.
   */
  #isRead(type: LearnedType): boolean {
    if (this.isKnown(type)) return true;
    if (this.doubtsOf(type).length > 0) return false;
    if (type.isRequest) return this.#looksWhole(type) && this.possiblePreVote(type) === undefined;
    return (
      type.sources.has("term") &&
      this.rivalOf(type) === undefined &&
      this.#groupsOf(type).every(({ request }) => !request?.isRequest || this.#isRead(request))
    );
  }
}

/** A follower that asks for a snapshot may name the end of its own log. */
function mayAskForSnapshot({ kind, name, sources }: LearnedType): boolean {
  const index = lastName(sources.get("lastIncludedIndex")?.path ?? "");
  return kind === "InstallSnapshotRequest" && !/install/i.test(name) && !/includ|snap/.test(index);
}
