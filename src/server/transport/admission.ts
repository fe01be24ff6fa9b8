/** Pings and pongs carry introductions. */
import type { ServerId } from "../../core/index.ts";
import { type ByteReader, DecodeError } from "../codec/index.ts";
import { type Introduction, isIntroduction } from "../history/history.ts";

/** Decides which servers have the same history as this one. No message passes before that. */
export interface Admission {
  introduction(): Introduction;
  /** Whether messages may be exchanged with a peer. */
  admits(peer: Introduction): boolean;
  /** A peer has another history, as its hello or its rejection shows. */
  noteRejection(server: ServerId): void;
  /** Set by the transport, and called when this server's history has changed. */
  onChange: () => void;
}

/** Reads the introduction of `server`. Throws a DecodeError. */
export function readIntroduction(reader: ByteReader, server: ServerId): Introduction {
  const text = reader.text();
  try {
    const value: unknown = JSON.parse(text);
    if (isIntroduction(value) && value.server === server) return value;
  } catch {
    // Reported below.
  }
  throw new DecodeError("its introduction is malformed");
}
