/** Recognises the objects of a library in `libraries.ts`, and writes its entries as a trace spells them. */
import { isKind, listFields } from "../../kernel/read/canonical.ts";
import type { Fields } from "../../kernel/read/json.ts";
import { parsePath, readPath, writePath } from "../../kernel/read/notation.ts";
import { fieldNamed, normalizeName } from "../lenient/spelling.ts";
import type { Library, Row } from "./libraries.ts";

/** An entry of a library, with its path as one object spells it. */
interface Respelled {
  readonly text: string;
  /** If it is there, the entry is only for messages that have this field. */
  readonly tag: string | undefined;
  readonly field: string;
  /** The first name of its path. */
  readonly key: string;
  readonly isNested: boolean;
  readonly value: unknown;
  readonly isOptional: boolean;
}

interface FoundRow {
  readonly kind: Row[1];
  readonly entries: readonly Respelled[];
}

export class LibraryNames {
  /** The libraries whose names were read. */
  readonly used = new Set<Library>();
  /** Whether one of those names is in a state. */
  readsState = false;
  readonly #libraries: readonly Library[];
  readonly #servers: readonly string[];
  /** By library: the entry of a mapping for its voters, if its addresses name the servers. */
  readonly #members = new Map<Library, string>();

  constructor(libraries: readonly Library[], servers: readonly string[]) {
    this.#libraries = libraries;
    this.#servers = servers;
  }

  /** Whether a library's address has named a server. No other program uses its names in that way. */
  get isSure(): boolean {
    return this.#members.size > 0;
  }

  /** The row that fits an object. @param known its kind or place, if that is known */
  findRow(object: Fields, type: string, known?: string): FoundRow | undefined {
    for (const library of this.#libraries) {
      for (const [, kind, texts = ""] of library.rows.filter((row) => isRowFor(row, type, known))) {
        const entries = splitWords(texts).map((text) => respell(text, object));
        if (!this.#isOfLibrary(library, type, entries, object)) continue;

        this.used.add(library);
        this.#noteAddress(library, object);
        this.readsState ||= kind === "state";
        return { kind, entries: [...entries, ...listIgnored(library, { kind, entries }, object)] };
      }
    }
    return undefined;
  }

  /** Entries have common names, so only the messages can show whose they are. */
  spellEntry(entry: Fields): readonly string[] {
    // An empty entry may leave out its data. Go writes that name with a capital, as it does Term.
    const whole = { ...entry, ...("Term" in entry ? { Data: 0, Cmd: 0 } : { data: 0, cmd: 0 }) };

    return [...this.used].flatMap((library) => {
      const [fields, texts] = library.entries ?? ["", ""];
      const names = splitWords(`term index configuration ${fields}`).map(normalizeName);
      const isOwn = Object.keys(entry).every((key) => names.includes(normalizeName(key)));
      if (!isOwn) return [];
      const own = splitWords(texts).map((it) => `entry.${respell(it, whole).text}`);
      return own.concat(this.#members.get(library) ?? []);
    });
  }

  /**
   * Gives a test of whether the next entry changes the members, by its library's own type. The test
   * must get each entry once.
   */
  watchChanges(): (term: unknown, fields: Fields | undefined) => boolean {
    const terms = new Set<unknown>();
    return (term, fields = {}) => {
      const library = this.used.values().find((it) => isChange(it, fields));
      if (library === undefined) return false;
      const isRepetition = library.repeatsMembers === true && !terms.has(term);
      terms.add(term);
      return !isRepetition;
    };
  }

  /** An address may be the name of a server, or that name with a port. */
  #noteAddress(library: Library, message: Fields): void {
    if (library.members === undefined || this.#members.has(library)) return;
    const address = `${respell(`to=${library.members[0]}`, message).value}`;
    const entry = `entry.configuration.voterSets=${copyCase(library.members[1], message)}`;
    if (this.#servers.includes(address)) this.#members.set(library, entry);
    else if (this.#servers.includes(`${address.split(":")[0]}`))
      this.#members.set(library, `${entry}@host`);
  }

  #isOfLibrary(
    library: Library,
    type: string,
    entries: readonly Respelled[],
    object: Fields,
  ): boolean {
    const { signs = "", signsOfNumbers } = library;
    const has = (name: string) => fieldNamed(object, normalizeName(name)) !== undefined;

    // Its logger has given it the format's names already.
    const isRenamed = ({ field, key }: Respelled) =>
      (has(field) && normalizeName(field) !== normalizeName(key)) ||
      (field === "voteGranted" && has("granted"));
    if (entries.some(isRenamed)) return false;
    if (/^\d+$/.test(type) && signsOfNumbers) return splitWords(signsOfNumbers).every(has);

    const isExpected = signs !== "" && this.used.has(library) && type.startsWith("Msg");
    if (isExpected || splitWords(signs).some(has)) return true;

    const isWhole = entries.every(({ value, isOptional }) => value !== undefined || isOptional);
    return isWhole && entries.some(({ value }) => value !== null);
  }
}

const splitWords = (text: string): readonly string[] => text.match(/\S+/g) ?? [];

/** Whether an entry has a type with which this library changes the members. */
export function isChange({ changes = [] }: Library, entry: Fields): boolean {
  return Object.entries(entry).some(([key, it]) => /type$/i.test(key) && changes.includes(`${it}`));
}

/** Writes names that a message does not have, as its encoder would: `data_len` or `dataLen`. */
function copyCase(names: string, message: Fields): string {
  if (Object.keys(message).some((key) => key.includes("_"))) return names;
  return names.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
}

function isRowFor([types, kind]: Row, type: string, known: string | undefined): boolean {
  if (types === "") return known === kind;
  return (
    (known ?? kind) === kind && splitWords(types).map(normalizeName).includes(normalizeName(type))
  );
}

/** The entries that ignore the library's further fields in this object. */
function listIgnored(
  library: Library,
  { kind, entries }: FoundRow,
  object: Fields,
): readonly Respelled[] {
  if (entries.length === 0) return [];
  const own = isKind(kind) ? listFields("message", kind) : listFields(kind);

  const isReadWhole = (key: string) => entries.some((it) => it.key === key && !it.isNested);
  const isContent = (key: string) => kind === "entry" && key !== entries[0]?.key;
  return splitWords(library.ignored)
    .filter((name) => !own.includes(name))
    .map((name) => respell(`ignore=${name}`, object))
    .filter(({ key, value }) => value !== undefined && !isReadWhole(key) && !isContent(key));
}

/** Parses an entry of the table, and finds its path in an object. */
function respell(entry: string, object: Fields): Respelled {
  const [, tag, field = "", not, names = "", ending, optional] =
    /^(?:(\w+)\/)?([\w.]+)=(!?)([\w.]+)(.*?)(\?)?$/.exec(entry) ?? [];

  const path: string[] = [];
  for (const name of parsePath(names)) {
    const keys = Object.keys(readPath(object, path) ?? {});
    path.push(keys.find((key) => normalizeName(key) === normalizeName(name)) ?? name);
  }

  return {
    text: `${field}=${not}${writePath(path)}${ending?.startsWith("/") ? copyCase(ending, object) : ending}`,
    tag,
    field,
    key: `${path[0]}`,
    isNested: path.length > 1,
    value: readPath(object, path),
    isOptional: optional !== undefined,
  };
}
