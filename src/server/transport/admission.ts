/** Pings and pongs carry introductions. Earlier releases ignore these bytes, and send none. */
import type { ServerId } from "../../core/index.ts";
import { type ByteReader, DecodeError } from "../codec/index.ts";
import { type Introduction, isIntroduction } from "../history/history.ts";

/** Decides which servers have the same history as this one. No message passes before that. */
export interface Admission {
  introduction(): Introduction;
  /**
   * Whether messages may be exchanged with a peer.
   *
   * @param introduction null for an earlier release
   * @param hasSameFounders the hello has shown that both began with the same servers and backup
   */
  admits(server: ServerId, introduction: Introduction | null, hasSameFounders: boolean): boolean;
  /** A peer has another history, as its hello or its rejection shows. */
  noteRejection(server: ServerId): void;
  /** Set by the transport, and called when this server's history has changed. */
  onChange: () => void;
}

/** Reads the introduction of `server`; null if the frame has none. Throws a DecodeError. */
export function readIntroduction(reader: ByteReader, server: ServerId): Introduction | null {
  if (reader.remaining === 0) return null;
  const text = reader.text();
  try {
    const value: unknown = JSON.parse(text);
    if (isIntroduction(value) && value.server === server) return value;
  } catch {
    // Reported below.
  }
  throw new DecodeError("its introduction is malformed");
}
