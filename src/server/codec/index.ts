/** Messages, entries, frames and handshakes as bytes. */

export { ByteReader, ByteWriter, DecodeError } from "./bytes.ts";
export * from "./client.ts";
export { configuration } from "./configuration.ts";
export type { Field } from "./field.ts";
export * as field from "./field.ts";
export { entry } from "./field.ts";
export {
  beginFrame,
  bodyOf,
  endFrame,
  FRAME,
  FrameReader,
  FrameTooLong,
} from "./frame.ts";
export * from "./handshake.ts";
export {
  isSnapshot,
  longSnapshot,
  readMessage,
  readSnapshotHead,
  type SnapshotHead,
  writeMessage,
} from "./message.ts";
export * from "./snapshot-text.ts";
