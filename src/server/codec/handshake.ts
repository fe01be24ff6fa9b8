import { createHash } from "node:crypto";
import { ByteReader, type ByteWriter, DecodeError } from "./bytes.ts";
import { FRAME } from "./frame.ts";

/**
 * The version of the wire protocol, sent when a connection begins. Both sides must have the same.
 */
export const PROTOCOL_VERSION = 2;

/** The longest frame before both sides know who the other is. */
export const MAX_HANDSHAKE_BYTES = 4096;

const MAGIC = "lockstep";

/** The first message of the side that dials. */
export interface Hello {
  readonly version: number;
  readonly role: "server" | "client";
  /** The intended cluster; empty for a client that accepts any. */
  readonly clusterId: string;
  /** Who dials: a server's id, a client's name for the log. */
  readonly from: string;
  /** The intended server; empty for a client that accepts any. */
  readonly to: string;
  /**
   * A server sends the `serversDigest` of its cluster. After a membership change it sends its own
   * address instead, with `announce`. A client leaves it empty, or sends READS_GOODBYE.
   */
  readonly servers: string;
}

/** A client asks for the frame `goodbye` with this. */
export const READS_GOODBYE = "reads goodbye";

/** The reasons for a rejection after which a client may retry. All others are final. */
export const NO_CLIENTS_YET = "no clients are taken yet";
export const TOO_MANY_CLIENTS = "there are too many clients";

/**
 * Follows the name of a server that is rejected because it is not a member. It may be added later.
 */
export const NOT_A_MEMBER = " is not a member of this cluster: it was removed, or not added yet";

/** What the server that was dialled answers. */
export type HelloAnswer =
  | { readonly status: "welcome"; readonly clusterId: string; readonly id: string }
  | { readonly status: "refused"; readonly reason: string; readonly code?: HelloRejection };

/** The dialling server is no member, or a client may succeed later. */
type HelloRejection = "notAMember" | "notNow";

/**
 * Identifies the servers of a cluster by a text of fixed length.
 *
 * @param servers sorted, so that the same servers have the same digest
 */
export function serversDigest(servers: readonly string[]): string {
  return createHash("sha256").update(JSON.stringify(servers)).digest("hex");
}

/** What a cluster began with, in a fixed order: its first servers, and the digest of its backup. */
export function foundersOf(servers: readonly string[], restoredFrom: string | null): string[] {
  const names = [...new Set(servers)].sort();
  return restoredFrom === null ? names : [...names, `restored from ${restoredFrom}`];
}

const ANNOUNCED = "reached at ";

/**
 * Announces a server's own address after a membership change: the peer may not know it yet.
 *
 * @param address empty if the server does not know its address
 */
export function announce(address: string): string {
  return `${ANNOUNCED}${address}`;
}

/** The address that a hello announces; null if the hello has a digest of the servers instead. */
export function announcedIn({ servers }: Pick<Hello, "servers">): string | null {
  return servers.startsWith(ANNOUNCED) ? servers.slice(ANNOUNCED.length) : null;
}

export function writeHello(writer: ByteWriter, hello: Hello): void {
  writer.byte(FRAME.hello);
  writer.text(MAGIC);
  writer.integer(hello.version);
  writer.boolean(hello.role === "server");
  writer.text(hello.clusterId);
  writer.text(hello.from);
  writer.text(hello.to);
  writer.text(hello.servers);
}

/** Throws a DecodeError. If the hello has another version, only the version is read. */
export function readHello(body: Buffer): Hello {
  const reader = new ByteReader(body);
  if (reader.byte() !== FRAME.hello || reader.text() !== MAGIC) {
    throw new DecodeError("it does not speak the protocol of lockstep");
  }
  const version = reader.integer();
  if (version !== PROTOCOL_VERSION) {
    return { version, role: "client", clusterId: "", from: "", to: "", servers: "" };
  }
  const role = reader.boolean() ? "server" : "client";
  const hello = {
    version,
    role,
    clusterId: reader.text(),
    from: reader.text(),
    to: reader.text(),
    servers: reader.text(),
  } as const;
  reader.end();
  return hello;
}

export function writeHelloAnswer(writer: ByteWriter, answer: HelloAnswer): void {
  writer.byte(FRAME.helloAnswer);
  writer.boolean(answer.status === "welcome");
  if (answer.status === "refused") {
    writer.text(answer.reason);
    return;
  }
  writer.text(answer.clusterId);
  writer.text(answer.id);
}

/** Throws a DecodeError. */
export function readHelloAnswer(body: Buffer): HelloAnswer {
  const reader = new ByteReader(body);
  if (reader.byte() !== FRAME.helloAnswer) {
    throw new DecodeError("its answer is not that of a lockstep server");
  }
  const answer: HelloAnswer = reader.boolean()
    ? { status: "welcome", clusterId: reader.text(), id: reader.text() }
    : decodeRejection(reader.text());
  reader.end();
  return answer;
}

/** The wire has only the reason, because released servers send no more. */
function decodeRejection(reason: string): HelloAnswer {
  const refused = { status: "refused", reason } as const;
  if (reason.endsWith(NOT_A_MEMBER)) return { ...refused, code: "notAMember" };
  const isForNow = reason === NO_CLIENTS_YET || reason === TOO_MANY_CLIENTS;
  return isForNow ? { ...refused, code: "notNow" } : refused;
}
