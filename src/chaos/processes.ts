/** Lets servers in other processes join a run, over TCP on this machine. */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { onLines } from "../support/lines.ts";
import { answerQuestion, NOTICES, orFail, QUESTIONS } from "./lines.ts";
import type { Server } from "./plan/server.ts";
import type { Run } from "./run.ts";

/** One incarnation of a server. */
interface Seat {
  readonly run: Run;
  readonly server: Server;
  readonly starts: number;
  readonly key: string;
}

export class Processes {
  readonly #listener = createServer({ noDelay: true }, (socket) => this.#serve(socket));
  /** The latest seat of each server of the open runs. */
  readonly #seats = new Map<Server, Seat>();
  readonly #sockets = new Set<Socket>();

  /** An address for the next incarnation of a server. Only who knows its key can join. */
  async invite(run: Run, server: Server): Promise<string> {
    if (!this.#listener.listening) await once(this.#listener.listen(0, "127.0.0.1"), "listening");
    const key = randomUUID();
    this.#seats.set(server, { run, server, starts: server.starts, key });
    server.awaitedSince = { seconds: process.uptime(), waits: run.plan.cluster.now };
    return `${(this.#listener.address() as AddressInfo).port}:${key}`;
  }

  /** Ends all connections, because their runs are over. */
  dismiss(): void {
    this.#seats.clear();
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.dismiss();
    this.#listener.close();
  }

  #serve(socket: Socket): void {
    let seat: Seat | undefined;
    this.#sockets.add(socket);
    // A killed process may reset its connection, which then closes too.
    socket.on("error", () => {});
    onLines(socket, (line, hasEnd) => {
      // A killed process may leave half a line.
      if (!hasEnd) return;
      const [word = "", first, ...fields] = line.split("\t");
      if (seat === undefined && word === "join") seat = this.#admit(socket, first);
      else if (seat !== undefined && this.#isPresent(seat)) take(socket, seat.run, word, fields);
      else socket.destroy();
    });
    socket.on("close", () => {
      this.#sockets.delete(socket);
      if (seat !== undefined && this.#isPresent(seat)) noteExit(seat);
    });
  }

  #admit(socket: Socket, key: string | undefined): Seat | undefined {
    const seat = this.#seats
      .values()
      .find((it) => it.key === key && it.server.awaitedSince !== undefined);
    if (seat === undefined) return void socket.destroy();

    const { run, server } = seat;
    run.join(server);
    const { isOrdered } = run.plan.cluster.settings;
    const fields = [run.id, server.number, Number(isOrdered), ...run.servers.map((it) => it.name)];
    socket.write(`${fields.join("\t")}\n`);
    return seat;
  }

  /** From the next step `start` on, the lines of the old process belong to no incarnation. */
  #isPresent(seat: Seat): boolean {
    return this.#seats.get(seat.server) === seat && seat.server.starts === seat.starts;
  }
}

function take(socket: Socket, run: Run, word: string, fields: readonly string[]): void {
  const question = word !== "next" && Object.hasOwn(QUESTIONS, word) ? QUESTIONS[word] : undefined;
  if (word === "begin") socket.write(`${run.describeBeginning()}\n`);
  else if (question !== undefined) socket.write(`${answerQuestion(run, question, fields)}\n`);
  else if (Object.hasOwn(NOTICES, word)) orFail(run, () => NOTICES[word]?.(run, fields));
  else socket.destroy();
}

function noteExit({ run, server }: Seat): void {
  if (!server.runs || server.hasCrashed || server.isUnplugged) return;
  run.noteError('The process has ended before its step "stop"', server);
}
