/** The descriptors of a simulated process, numbered as Linux does: the lowest free one comes next. */
import { systemError } from "../storage/files.ts";

/** About as many as Node itself has open. */
const OF_NODE = 20;

export class DescriptorTable {
  /** As `ulimit -n` sets it. */
  limit = 1_048_576;
  readonly #isOpen: boolean[] = Array.from({ length: OF_NODE }, () => true);

  /** @returns the number; null if none is left */
  take(): number | null {
    const free = this.#isOpen.indexOf(false);
    const number = free < 0 ? this.#isOpen.length : free;
    if (number >= this.limit) return null;
    this.#isOpen[number] = true;
    return number;
  }

  /** Throws EMFILE, as the system does, if none is left. */
  takeFor(path: string): number {
    const number = this.take();
    if (number === null) throw systemError("EMFILE", `too many open files, open ${path}`);
    return number;
  }

  /** For a call that opens a file and closes it at once. */
  borrowFor(path: string): void {
    this.free(this.takeFor(path));
  }

  free(number: number): void {
    this.#isOpen[number] = false;
  }

  /** Gives a file a descriptor until it is closed. */
  async open<File extends { close(): Promise<void> }>(
    path: string,
    open: () => Promise<File>,
  ): Promise<File> {
    let number: number | null = this.takeFor(path);
    const free = (): void => {
      if (number !== null) this.free(number);
      number = null;
    };
    try {
      const file = await open();
      return { ...file, close: () => file.close().finally(free) };
    } catch (error) {
      free();
      throw error;
    }
  }

  /** The text of `/proc/self/limits`. */
  get limitsText(): string {
    return `Max open files  ${this.limit}  ${this.limit}  files\n`;
  }
}
