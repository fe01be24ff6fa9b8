/** Reads messages by the certificate's table of translations, and records each row that it uses. */
import type { Translation } from "./certificate.ts";
import { type Fields, isObject, list, nameOf } from "./json.ts";
import { type Kind, type Message, type MessagePlace, readMessage } from "./read-message.ts";
import type { Reader } from "./reader.ts";
import { rowFor, translate } from "./translate.ts";
import { need } from "./verdict.ts";

const REQUESTS: Partial<Record<Kind, string>> = {
  Ask: "RequestVoteRequest",
  Entries: "AppendEntriesRequest",
  Commit: "InstallSnapshotRequest",
};

export class Translator {
  readonly #table: readonly Translation[];
  readonly #reader: Reader;
  readonly #used = new Set<Translation>();
  /** The type of the last message with each id, by its server, its end and its peer. */
  readonly #requests: Map<string, string | undefined> | undefined;

  constructor(table: readonly Translation[], reader: Reader) {
    this.#table = table;
    this.#reader = reader;
    if (table.some(({ answers }) => answers !== undefined)) this.#requests = new Map();
  }

  /** Reads a message. Call it in the order of its server's lines. */
  read(logged: unknown, place: MessagePlace, header: Fields): Message {
    const reader = this.#reader;
    if (!isObject(logged)) return readMessage(logged, place, reader);
    const { server, end } = place;
    const other = end === "from" ? "to" : "from";
    const [own] = reader.split("message", logged);
    const key = `${server} ${nameOf(own[other])} ${nameOf(own.id)}`;
    const row = rowFor(this.#table, logged, this.#requests?.get(`${other} ${key}`));
    const message = readMessage(row ? this.#translate(logged, row, header) : logged, place, reader);
    if (message.id !== undefined) this.#requests?.set(`${end} ${key}`, REQUESTS[message.kind]);
    return message;
  }

  #translate(logged: Fields, row: Translation, header: Fields): Fields {
    const reader = this.#reader;
    if (!this.#used.has(row)) {
      this.#used.add(row);
      const { shape, tags = [], answers, type, fields } = row;
      const condition = [shape, ...tags, ...(answers ? [`after ${answers}`] : [])].join(" ");
      reader.readAs.push({ place: "message", logged: condition, name: type });
      for (const [name, source] of Object.entries(fields))
        reader.readAs.push({ place: "field", logged: `${source} of ${type}`, name });
    }
    // Only the trace itself can give one of the format's own names another meaning.
    const isTold = (correction: string) =>
      list(header.read, "read").some((it) => `:${it}`.endsWith(`:${correction}`));
    return translate(logged, row, {
      replace: (correction) =>
        need(
          isTold(correction),
          `${correction} changes the meaning of a name of the format, so the header needs it in "read"`,
        ),
      drop: (fields) => reader.leaveUnread("fields of entries besides the command", fields),
    });
  }
}
