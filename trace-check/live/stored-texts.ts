const CHUNK_CHARACTERS = 64 * 1024;

/** Lines of JSON, as bytes. Those lie outside the heap, which V8 lets grow to several times its contents. */
export class StoredTexts {
  count = 0;
  characters = 0;
  readonly #chunks: Uint8Array[] = [];
  /** The lines after the last chunk, each with a line break. */
  #rest = "";

  add(text: string): void {
    this.count++;
    this.characters += text.length;
    this.#rest += `${text}\n`;
    if (this.#rest.length < CHUNK_CHARACTERS) return;
    this.#chunks.push(new TextEncoder().encode(this.#rest));
    this.#rest = "";
  }

  /** The first lines, a chunk at a time. */
  *read(count: number): Generator<readonly string[]> {
    for (let at = 0, left = count; left > 0 && at <= this.#chunks.length; at++) {
      const chunk = this.#chunks[at];
      const text = chunk === undefined ? this.#rest : new TextDecoder().decode(chunk);
      const lines = text.slice(0, -1).split("\n", left);
      left -= lines.length;
      yield lines;
    }
  }
}
