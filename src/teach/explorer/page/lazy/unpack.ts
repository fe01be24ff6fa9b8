/** The bytes that were compressed with gzip, and written in base64. */
export function unpack(packed: string): Promise<Uint8Array<ArrayBuffer>> {
  return gunzip(Uint8Array.fromBase64(packed));
}

/** Undoes one pass of gzip. */
export async function gunzip(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer>> {
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
