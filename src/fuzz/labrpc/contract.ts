/** What the lab's interface promises: checks the results of `Start`, `GetState` and `applyCh`. */

/** The first command of a client. A Raft's own commands, such as a no-op, are smaller. */
export const FIRST_COMMAND = 1001;

/** Each method returns the promise that is broken, as a sentence without its subject; or null. */
export class Contract {
  /** The commands in the order of their indexes, each with the first server that has applied it. */
  readonly #log: { readonly command: number; readonly server: string }[] = [];
  /** By server: the index that its state machine has reached. */
  readonly #reached = new Map<string, number>();
  /** By command: the index that `Start` has returned for it, or at which it was applied. */
  readonly #indexes = new Map<number, { readonly index: number; readonly how: string }>();
  readonly #leaders = new Map<number, string>();
  readonly #allowsRepeats: boolean;

  /** @param allowsRepeats whether a server may apply a command again, which then has no effect */
  constructor(allowsRepeats: boolean) {
    this.#allowsRepeats = allowsRepeats;
  }

  /** The largest index that any server has applied. */
  get lastIndex(): number {
    return this.#log.length;
  }

  reachedBy(server: string): number {
    return this.#reached.get(server) ?? 0;
  }

  leads(server: string, term: number): string | null {
    const first = this.#leaders.getOrInsertComputed(term, () => server);
    return first === server ? null : `says in GetState that it leads term ${term}, as ${first} did`;
  }

  started(server: string, command: number, index: number): string | null {
    const other = this.#place(command, index, `Start of ${server} returned`);
    return other && `returned index ${index} from Start for command ${command}, but ${other}`;
  }

  applied(server: string, index: number, command: number): string | null {
    // The placeholder with which a log begins counts as applied from the start.
    if (this.#allowsRepeats && index === 0 && command < FIRST_COMMAND) return null;
    const next = this.reachedBy(server) + 1;
    if (index > next || index < (this.#allowsRepeats ? 1 : next))
      return `sent index ${index} on applyCh, but index ${next} was next`;
    const first = this.#log[index - 1] ?? { command, server };
    const what = `applied command ${command} at index ${index}`;
    if (first.command !== command)
      return `${what}, but ${first.server} applied command ${first.command} there`;
    this.#log[index - 1] = first;
    if (index === next) this.#reached.set(server, index);
    if (command < FIRST_COMMAND) return null;
    const other = this.#place(command, index, `${server} applied it at`);
    return other && `${what}, but ${other}`;
  }

  /** A state machine begins again from a snapshot that `Snapshot` got at the index `has`. */
  restored(server: string, index: number, has: number): string | null {
    this.#reached.set(server, has);
    if (index === has) return null;
    const content = has === 0 ? "is none that Snapshot got" : `is the one of index ${has}`;
    return `sent a snapshot with SnapshotIndex ${index} on applyCh, but its content ${content}`;
  }

  /** Each command is started once, so it has one index. @returns what has shown another one */
  #place(command: number, index: number, how: string): string | null {
    const first = this.#indexes.getOrInsertComputed(command, () => ({ index, how }));
    return first.index === index ? null : `${first.how} index ${first.index}`;
  }
}
