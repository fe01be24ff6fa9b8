/** The names of a trace's servers and commands in the terms of the spec. */

/** NIL stands for no vote. NOBODY stands for no peer, and for a server outside the cluster. */
export const NIL = "Nil";
export const NOBODY = "nobody";

/**
 * "s1" for the first server. Using the name as an object key makes V8 intern it, so that it is
 * compared by address and not by its characters.
 */
function serverName(position: number): string {
  return Object.keys({ [`s${position + 1}`]: null })[0] as string;
}

/** Maps the servers and commands of a trace to their names in the spec, and back. */
export class Names {
  readonly #servers: readonly string[];
  readonly #specNames: ReadonlyMap<string, string>;
  readonly #commands: string[] = [];
  readonly #numbers = new Map<string, number>();

  constructor(servers: readonly string[]) {
    this.#servers = servers;
    this.#specNames = new Map(servers.map((server, position) => [server, serverName(position)]));
  }

  /** "s1" for the first server; "nobody" for one that is not in the cluster. */
  server(name: string): string {
    return this.#specNames.get(name) ?? NOBODY;
  }

  /**
   * The number of a command in the spec: 0 for the empty entry, and the next free one for a new
   * command.
   */
  command(command: string | null): number {
    if (command === null) return 0;
    const known = this.#numbers.get(command);
    if (known !== undefined) return known;
    this.#commands.push(command);
    this.#numbers.set(command, this.#commands.length);
    return this.#commands.length;
  }

  /** The trace's name for "sN". Undefined if there is no such server. */
  serverNamed(specName: string): string | undefined {
    const number = /^s(\d+)$/.exec(specName)?.[1];
    return number === undefined ? undefined : this.#servers[Number(number) - 1];
  }

  /** The command itself; null for the empty entry. */
  commandNumbered(number: number): string | null {
    return this.#commands[number - 1] ?? null;
  }
}
