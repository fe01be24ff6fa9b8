import { encodeCommand, encodeQuery } from "../../../store/index.ts";
import { errorText } from "../../../support/unknown.ts";
import type { AnyBackup } from "../../backup/backup-file.ts";
import { ClusterClient, SessionClient, StoreClient } from "../../client/index.ts";
import type { MemberChange } from "../../members/types.ts";
import { addressesOf, type Computer, restoreStore } from "../computer.ts";
import type { Operator } from "../operator.ts";
import { type Call, OPERATIONS, TIMEOUT_MILLISECONDS } from "./table.ts";

/** A call may end this long after its timeout or its signal. */
const LATE_MILLISECONDS = 400;

/** A read ends this soon at a server that does not lead, whatever its state machine does. */
const REDIRECT_MILLISECONDS = 2500;

/** The limit of all other calls. No state machine hangs that long. */
const END_MILLISECONDS = 30_000;

/** The commands that wait in a queue of their client. */
const QUEUED = /^(SessionClient|StoreClient)\.(propose|put|delete|compareAndSet|execute)$/;

/** The arguments of a call that are not left to chance. */
interface Given {
  readonly named?: string;
  readonly change?: MemberChange;
  /** When the signal aborts; 0 for before the call. */
  readonly abortsAfter?: number;
}

/** Makes calls of public operations, and checks that each ends in time, with a true result. */
export class Caller {
  /** For each call that has not ended: checks that it is not late. */
  readonly pending = new Set<() => void>();
  /** By client: when a command of its queue was last answered. The next one's time starts then. */
  readonly #answeredAt = new Map<string | undefined, number>();
  readonly #operator: Operator;
  readonly #clients: Pick<Call, "cluster" | "store" | "session">;

  constructor(operator: Operator) {
    this.#operator = operator;
    const options = {
      servers: addressesOf(operator.members),
      timeoutMilliseconds: TIMEOUT_MILLISECONDS,
    };
    this.#clients = {
      cluster: new ClusterClient(options),
      store: new StoreClient({ ...options, maxUnderWay: 1 }),
      session: new SessionClient({ ...options, maxUnderWay: 1 }),
    };
  }

  close(): void {
    for (const client of Object.values(this.#clients)) {
      this.#operator.world.countOperation(`${client.constructor.name}.close`);
      client.close();
    }
  }

  /** Resolves when the call has ended, or its process has. */
  call(name: string, computer: Computer, given: Given = {}): Promise<void> {
    const { world } = this.#operator;
    const { clock, random } = world;
    const { server } = computer;
    const isLocal = name.startsWith("NodeServer");
    const process = isLocal ? computer.process : clock.outside;
    if (server === null || process === null) return Promise.resolve();
    const { abortsAfter = random.happens(250) ? random.pick([0, 300]) : END_MILLISECONDS } = given;
    let limit =
      !isLocal || /changeMembers|waitFor/.test(name) ? TIMEOUT_MILLISECONDS : END_MILLISECONDS;
    const options = () => {
      const abort = new AbortController();
      limit = Math.min(limit, abortsAfter);
      if (abortsAfter === 0) abort.abort();
      else if (abortsAfter < END_MILLISECONDS) clock.after(abortsAfter, () => abort.abort());
      return { signal: abort.signal };
    };
    const drawn = this.#drawArguments(name, given);
    const backedUp = (backup: AnyBackup) => {
      // Each part has a time limit of its own.
      if (limit > 0) limit = END_MILLISECONDS;
      return drawn.backedUp(backup);
    };
    const what = isLocal ? `${name} on ${computer.id}` : name;
    let [begunAt, ledAt] = [clock.now, clock.now];
    const queue = QUEUED.exec(name)?.[1];
    world.countOperation(name);
    world.note(`${what} begins, and may name ${drawn.named ?? "nobody"}`);
    return new Promise((resolve) => {
      const end = (result: string): void => {
        world.note(`${what} ${result}`);
        this.pending.delete(check);
        resolve();
      };
      const check = (): void => {
        if (!process.isAlive) end("ends with its process");
        if (process.held !== null) begunAt = clock.now;
        if (limit === TIMEOUT_MILLISECONDS)
          begunAt = Math.max(begunAt, this.#answeredAt.get(queue) ?? 0);
        // The client may learn of that piece only at the end of its time limit.
        if (limit === TIMEOUT_MILLISECONDS && name.endsWith("backup"))
          begunAt = Math.max(begunAt, world.cursorPieceAt + TIMEOUT_MILLISECONDS);
        const mayWait = !/Server.(query|read|barrier)/.test(name) || computer.disk.stalls !== null;
        if (mayWait || process.held !== null || server.status().role === "Leader")
          ledAt = clock.now;
        if (clock.now - ledAt > REDIRECT_MILLISECONDS)
          world.fail("CallsEnd", `${what} outlives the leadership`);
        if (clock.now - begunAt > limit + LATE_MILLISECONDS)
          world.fail("CallsEnd", `${what} has not ended after ${limit} ms`);
      };
      this.pending.add(check);
      const call = { ...this.#clients, ...drawn, server, options, backedUp };
      clock
        .call(process, async () => OPERATIONS[name]?.(call))
        .then(
          () => {
            if (limit === 0)
              world.fail("CallsEnd", `${what} succeeds, although its signal had aborted`);
            if (queue !== undefined) this.#answeredAt.set(queue, clock.now);
            end("succeeds");
          },
          (error) => {
            if ([TypeError, RangeError, SyntaxError].some((kind) => error instanceof kind))
              throw error;
            end(`fails: ${errorText(error)}`);
          },
        );
    });
  }

  #drawArguments(
    name: string,
    given: Given,
  ): Omit<Call, "server" | "cluster" | "store" | "session" | "options"> {
    const { world, clients, members } = this.#operator;
    const { id, address } = world.random.pick(members);
    const key = `call ${world.log.length}`;
    const promised = clients.acknowledged.length;
    const known = clients.acknowledged.at(-1) ?? "";
    return {
      key,
      command: encodeCommand({ operation: { type: "put", key, value: key } }),
      known,
      query: encodeQuery({ type: "get", key: known }),
      named: given.named ?? (world.random.happens(500) ? id : undefined),
      change: given.change ?? { type: "move", id, address },
      wrote: () => clients.acknowledged.push(key),
      read(answer) {
        if (!answer?.includes(known)) world.fail("Linearizable", `${name} misses "${known}"`);
      },
      async backedUp({ texts, copyOf }) {
        let text = "";
        for await (const part of texts) text += part;
        if (copyOf !== undefined) return;
        clients.expectIn(
          restoreStore(text),
          `the result of ${name}`,
          clients.acknowledged.slice(0, promised),
        );
      },
      answer(outcome) {
        if (outcome.status === "executed") return outcome.answer;
        throw new Error(JSON.stringify(outcome));
      },
    };
  }
}
