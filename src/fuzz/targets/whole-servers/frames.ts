import { ByteWriter, beginFrame, endFrame, FrameReader } from "../../../server/codec/index.ts";

/** Changes the body of each frame in one write. */
export function mapFrames(bytes: Buffer, change: (body: Buffer) => Buffer): Buffer {
  const reader = new FrameReader(bytes.length);
  const writer = new ByteWriter(bytes.length);
  reader.push(bytes);
  for (let body = reader.next(); body !== null; body = reader.next()) {
    const start = beginFrame(writer);
    writer.bytes(change(body));
    endFrame(writer, start);
  }
  return writer.written();
}
