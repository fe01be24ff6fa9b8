import {
  type InstallSnapshotRequest,
  isOfMembers,
  type Message,
  type ServerId,
} from "../../core/index.ts";
import {
  type Domain,
  type Form,
  formOf,
  formsOf,
  MESSAGE_WORDS,
  MESSAGES,
  type MessageContent,
  type MessageName,
} from "../../trace/protocol/index.ts";
import { type ByteReader, ByteWriter, DecodeError } from "./bytes.ts";
import { configuration as configurationField } from "./configuration.ts";
import { boolean, entries, type Field, integer, text } from "./field.ts";
import { FRAME } from "./frame.ts";
import type { SnapshotEncoding, SnapshotText } from "./snapshot-text.ts";

/** The encoding of each domain of the spec that occurs in messages. */
const FIELDS: Readonly<Partial<Record<Domain, Field<unknown>>>> = {
  natural: integer,
  positive: integer,
  boolean,
  true: boolean,
  false: boolean,
  entries,
};

type OfType<Type extends MessageName> = Extract<Message, { readonly type: Type }>;
type ExtraFields<Type extends MessageName> = Exclude<
  keyof OfType<Type>,
  // A snapshot's configuration is written before all other fields: see HAS_MEMBERS.
  keyof MessageContent<Type> | "id" | "configuration"
>;

/** The fields that the spec lacks. They are written last. A missing one is a compile error. */
const EXTRA_FIELDS: {
  readonly [Type in MessageName as ExtraFields<Type> extends never ? never : Type]: {
    readonly [Name in ExtraFields<Type>]: Field<OfType<Type>[Name]>;
  };
} = { InstallSnapshotRequest: { data: text } };

/** A field by its name. */
type NamedField = readonly [name: string, field: Field<unknown>];

/** The fields of each form beyond the header, in the order of the spec. */
const BODIES: ReadonlyMap<Form, readonly NamedField[]> = new Map(
  MESSAGES.flatMap((type) => formsOf(type).map((form) => [form, bodyOf(type, form)] as const)),
);

function bodyOf(type: MessageName, form: Form): readonly NamedField[] {
  const { from: _from, to: _to, term: _term, ...rest } = form;
  const fields = Object.entries(rest).map(([name, domain]): NamedField => {
    const field = FIELDS[domain];
    if (field === undefined) throw new RangeError(`${type}.${name} has no form on a connection`);
    return [name, field];
  });
  return [...fields, ...Object.entries(Reflect.get(EXTRA_FIELDS, type) ?? {})] as NamedField[];
}

const TYPES = new Map(MESSAGES.map((type) => [MESSAGE_WORDS[type].tag, type]));

/**
 * Added to the tag of a message that contains a configuration. An older release then cannot read
 * the message, which stops it from mistaking the configuration for a command.
 */
const HAS_MEMBERS = 0x40;

function hasMembers(message: Message): boolean {
  if (message.type === "InstallSnapshotRequest") return message.configuration !== undefined;
  if (message.type !== "AppendEntriesRequest") return false;
  return message.entries.some(({ command }) => isOfMembers(command));
}

/**
 * Writes a message without its sender and receiver. The handshake of the connection has named both,
 * so a message cannot claim another sender.
 */
export function writeMessage(writer: ByteWriter, message: Message): void {
  writer.byte(MESSAGE_WORDS[message.type].tag | (hasMembers(message) ? HAS_MEMBERS : 0));
  if ("configuration" in message) configurationField.write(writer, message.configuration);
  writer.text(message.id);
  writer.integer(message.term);
  for (const [name, field] of BODIES.get(formOf(message.type, message)) ?? []) {
    field.write(writer, Reflect.get(message, name));
  }
}

/**
 * Streams the frame body of a snapshot message. The bytes are the same as from `writeMessage`.
 *
 * @param text the snapshot's data; `message.data` is ignored
 */
export function longSnapshot(
  message: InstallSnapshotRequest,
  text: SnapshotText,
): { readonly length: number; readonly pieces: AsyncIterable<Buffer> } {
  const writer = new ByteWriter(256);
  writer.byte(FRAME.message);
  writeMessage(writer, { ...message, data: "" });
  // `data` is the last field, so the last byte is the length of the empty text. Replace it with the
  // real length. As in `ByteWriter.text`, that is doubled, and its lowest bit means UTF-16.
  writer.length--;
  writer.integer(2 * text.bytes + (text.encoding === "utf8" ? 0 : 1));
  const head = writer.written();
  async function* all(): AsyncGenerator<Buffer> {
    yield head;
    yield* text.pieces();
  }
  return { length: head.length + text.bytes, pieces: all() };
}

/** Whether the body of a frame begins like a snapshot message. */
export function isSnapshot(body: Buffer): boolean {
  const tag = (body[1] ?? 0) & ~HAS_MEMBERS;
  return body[0] === FRAME.message && tag === MESSAGE_WORDS.InstallSnapshotRequest.tag;
}

/** The fields of a snapshot message before its text. */
export interface SnapshotHead {
  /** Without its data. */
  readonly message: InstallSnapshotRequest;
  readonly encoding: SnapshotEncoding;
  /** The length of the text that follows. */
  readonly bytes: number;
}

/**
 * Reads a snapshot message up to its text. Throws a DecodeError, also if the bytes end too early.
 */
export function readSnapshotHead(reader: ByteReader, from: ServerId, to: ServerId): SnapshotHead {
  let header = 0;
  const message = readFields(reader, from, to, () => {
    header = reader.integer();
    return "";
  });
  if (message.type !== "InstallSnapshotRequest") throw new DecodeError("it is not a snapshot");
  const isUtf16 = header % 2 === 1;
  const bytes = Math.floor(header / 2);
  return { message, encoding: isUtf16 ? "utf16le" : "utf8", bytes };
}

/** Reads a message to the end of the bytes. Throws a DecodeError. */
export function readMessage(reader: ByteReader, from: ServerId, to: ServerId): Message {
  const message = readFields(reader, from, to, () => reader.text());
  reader.end();
  return message;
}

/** @param readData reads the data of a snapshot, which comes last */
function readFields(
  reader: ByteReader,
  from: ServerId,
  to: ServerId,
  readData: () => string,
): Message {
  const tag = reader.byte();
  const type = TYPES.get(tag & ~HAS_MEMBERS);
  if (type === undefined) throw new DecodeError(`there is no message of type ${tag}`);
  const isTaggedWithMembers = tag !== MESSAGE_WORDS[type].tag;
  const snapshotFields =
    isTaggedWithMembers && type === "InstallSnapshotRequest"
      ? { configuration: configurationField.read(reader) }
      : {};
  const id = reader.text();
  const term = reader.integer();
  const message: Record<string, unknown> = { type, id, from, to, term, ...snapshotFields };
  // A type may have several forms, such as success and rejection. Reading begins with the fields
  // of the first form.
  const [first = {}] = formsOf(type);
  let body = BODIES.get(first) ?? [];
  for (let at = 0; at < body.length; at++) {
    const [name = "", field] = body[at] ?? [];
    message[name] = name === "data" ? readData() : field?.read(reader);
    // The field that selects the form comes before the fields in which the forms differ.
    if (first[name] === "true" || first[name] === "false") {
      body = BODIES.get(formOf(type, message)) ?? [];
    }
  }
  if (isTaggedWithMembers !== hasMembers(message as unknown as Message)) {
    throw new DecodeError(
      isTaggedWithMembers
        ? "the message claims to have members, but has none"
        : "the message has members, but its tag does not say so",
    );
  }
  return message as unknown as Message;
}
