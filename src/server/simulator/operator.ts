import { ClientError, StoreClient } from "../client/index.ts";
import { type MemberChange, MembersError } from "../members/types.ts";
import { Clients } from "./clients.ts";
import { addressesOf, Computer, type Flags, holds, restoreStore } from "./computer.ts";
import { Cluster } from "./contract/cluster.ts";
import { disturb } from "./faults.ts";
import type { World } from "./world.ts";

/** A backup, and the acknowledged writes that are in it. */
export interface TakenBackup {
  readonly index: number;
  readonly term: number;
  readonly text: string;
  readonly writes: string[];
}

/** `--timeout` of a change, and of each request in it. */
const CHANGE_MILLISECONDS = 3000;
const REQUEST_MILLISECONDS = 2000;

/** Long enough for commands, stops and a leader's snapshot to come while a cursor is read. */
const CURSOR_MILLISECONDS = 100;

/** How many servers may join a cluster that traces. */
const LATER_SERVERS = 4;

/** The operator of a cluster: their computers, and the commands that they have. */
export class Operator {
  readonly world: World;
  readonly clients: Clients;
  /** The computers of the voters. */
  members: Computer[] = [];
  /** Computers of other histories that still run. */
  readonly strangers: Computer[] = [];
  readonly #cursorMilliseconds: number | null;
  readonly #all: Computer[] = [];
  readonly #traces: string | null;
  readonly #names: readonly string[];
  #servers = 0;
  #ports = 7000;

  /** @param traces the folder for the traces; null for none */
  constructor(world: World, size: number, traces: string | null, { hasCursors = false } = {}) {
    this.#cursorMilliseconds = hasCursors ? CURSOR_MILLISECONDS : null;
    this.world = world;
    this.#traces = traces;
    this.#names = Array.from({ length: size + LATER_SERVERS }, (_, index) => `s${index + 1}`);
    this.members = asFounders(Array.from({ length: size }, () => this.newComputer()));
    this.clients = new Clients(world, () => addressesOf(this.#shuffleMembers()));
  }

  /** The order in which a client asks the servers. */
  #shuffleMembers(): Computer[] {
    return this.world.stream("order of servers").shuffled(this.members);
  }

  newAddress(): string {
    return `127.0.0.1:${++this.#ports}`;
  }

  /** A computer for a server with a new name, and `--join`. */
  newComputer(): Computer {
    const id = `s${++this.#servers}`;
    const [first, later] = [
      this.#names.slice(0, -LATER_SERVERS),
      this.#names.slice(-LATER_SERVERS),
    ];
    const tracing = this.#traces !== null && {
      traceFile: `${this.#traces}/${id}.ndjson`,
      traceMembers: { first, later },
    };
    const cluster = this.members[0]?.flags.cluster ?? new Cluster();
    const flags: Flags = { cluster, servers: {}, joins: true, ...tracing };
    const computer = new Computer(this.world, id, this.newAddress(), flags);
    computer.machineMilliseconds = this.world.random.pick([0, 0, 5, 60]);
    computer.cursorMilliseconds = this.#cursorMilliseconds;
    computer.isInContainer = this.world.random.happens(500);
    this.#all.push(computer);
    return computer;
  }

  /** Kills every server that is not a member. */
  killOthers(): void {
    for (const computer of this.#all) if (!this.members.includes(computer)) computer.kill();
  }

  /**
   * Runs `act` while faults hit some of the members and of `more`. It waits for the end of both.
   */
  async underFaults(act: () => Promise<unknown>, more: readonly Computer[] = []): Promise<void> {
    await Promise.all([disturb(this.world, [...this.members, ...more]), act()]);
  }

  /** Runs `lockstep client`. Returns false if it exits with an error. */
  async command<Value>(
    text: string,
    run: (client: StoreClient) => Promise<Value>,
    computers: readonly Computer[] = this.#shuffleMembers(),
  ): Promise<Value | false> {
    const { world } = this;
    const client = new StoreClient({
      servers: addressesOf(computers),
      timeoutMilliseconds: REQUEST_MILLISECONDS,
    });
    world.narrate(`client ${text}`);
    try {
      return await run(client);
    } catch (error) {
      if (!(error instanceof ClientError || error instanceof MembersError)) throw error;
      world.narrate(`client ${text} fails: ${error.message}`);
      return false;
    } finally {
      client.close();
    }
  }

  /** Asks for a change once. @returns whether it is done */
  async tryChange(change: MemberChange): Promise<boolean> {
    const { world } = this;
    const text = textOf(change);
    const late = world.clock.after(CHANGE_MILLISECONDS + 4 * REQUEST_MILLISECONDS, () =>
      world.fail("CommandsKeepTheirRules", `client ${text} runs past its timeout`),
    );
    const options = { timeoutMilliseconds: CHANGE_MILLISECONDS };
    const members = await this.command(text, (client) => client.changeMembers(change, options));
    late.act = null;
    return members !== false;
  }

  /** Asks for a change until it is done, as the manual says. */
  async change(change: MemberChange): Promise<void> {
    await this.world.retry(`client ${textOf(change)} keeps failing`, () => this.tryChange(change));
  }

  /** Starts a new server, and replaces an unusable one with it. */
  async replace(old: Computer, settings: Partial<Computer> = {}): Promise<void> {
    const fresh = Object.assign(this.newComputer(), settings);
    await fresh.start();
    this.members = [...this.members.filter((member) => member !== old), fresh];
    await this.change({ type: "replace", old: old.id, id: fresh.id, address: fresh.address });
  }

  /**
   * A leader takes the vote from a server that has lost entries, and advises to replace it. The next
   * task would count that server as a voter.
   */
  async replaceDemoted(): Promise<void> {
    const reports = this.members.flatMap(({ server }) => server?.members().members ?? []);
    const demoted = reports.filter(({ role, hasLostData }) => role === "learner" || hasLostData);
    for (const computer of this.members.filter(({ id }) => demoted.some((one) => one.id === id))) {
      await computer.stop();
      await this.replace(computer);
      await this.expectService();
    }
  }

  /**
   * Takes a backup, which must have every write that was acknowledged before the command. With
   * `copyOf` it copies that server, which may lag, so no write is demanded.
   *
   * @returns false if the command fails
   */
  backup(computers?: readonly Computer[], copyOf?: string): Promise<TakenBackup | false> {
    const promised = copyOf === undefined ? [...this.clients.acknowledged] : [];
    const take = async (client: StoreClient): Promise<TakenBackup> => {
      const { index, term, texts } = await client.backup(copyOf);
      let text = "";
      for await (const part of texts) text += part;
      const store = restoreStore(text);
      this.clients.expectIn(store, "the backup", promised);
      return {
        index,
        term,
        text,
        writes: this.clients.acknowledged.filter((key) => holds(store, key)),
      };
    };
    return this.command(
      copyOf === undefined ? "backup" : `backup --copy-of ${copyOf}`,
      take,
      computers,
    );
  }

  /**
   * Without faults the cluster must take a write. Each of `members` must get it and all earlier
   * ones, and become ready. No server of another history may get it.
   */
  async expectService(members: readonly Computer[] = this.members): Promise<void> {
    const { world, clients, strangers } = this;
    const earlier = [...clients.acknowledged];
    const key = `check-${world.timeline.length}`;
    await world.retry("no write is acknowledged", () =>
      this.command(`put ${key}`, (client) => client.put(key, key)),
    );
    clients.acknowledged.push(key);
    for (const computer of members) {
      const { id } = computer;
      await world.retry(`${id} does not catch up`, async () => holds(computer.store, key));
      clients.expectIn(computer.store, id, earlier);
      await world.retry(
        `${id} is not ready`,
        async () => computer.server?.status().notReady === undefined,
      );
    }
    for (const { id, store } of strangers) {
      if (holds(store, key))
        world.fail("HistoriesStayApart", `${id} has a write of another cluster identity`);
    }
  }
}

/**
 * Gives the computers the flags of the first servers of a new cluster.
 *
 * @param others are listed as first servers too, but keep their own flags
 */
export function asFounders(computers: Computer[], others: readonly Computer[] = []): Computer[] {
  const servers = addressesOf([...computers, ...others]);
  const cluster = new Cluster();
  for (const computer of computers) {
    computer.flags = { ...computer.flags, cluster, servers, joins: false, founding: true };
  }
  return computers;
}

function textOf(change: MemberChange): string {
  if (!("address" in change)) return `${change.type} ${change.id}`;
  const old = change.type === "replace" ? ` ${change.old}` : "";
  const learner = change.type === "add" && change.learner === true ? " --learner" : "";
  return `${change.type}${old} ${change.id}=${change.address}${learner}`;
}
