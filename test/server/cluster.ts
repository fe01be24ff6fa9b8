/** A cluster of servers in this process, on real folders, over a network of function calls. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Message } from "../../src/core/index.ts";
import type { NodeServer } from "../../src/server/node-server.ts";
import type { Outcome } from "../../src/server/running-server.ts";
import type { NodeServerOptions } from "../../src/server/settings/options.ts";
import { startServer } from "../../src/server/start-server.ts";
import type { ReplicatedStateMachine } from "../../src/server/state-machine.ts";
import type { PeerReport } from "../../src/server/transport/transport.ts";
import { lockstepAgain } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";

/** Remembers its commands, and answers with how many there are. */
export class Register implements ReplicatedStateMachine {
  commands: string[] = [];

  apply(command: string): string {
    this.commands.push(command);
    return String(this.commands.length);
  }

  query(position: string): string {
    return this.commands[Number(position)] ?? "none";
  }

  *snapshot(): Generator<string> {
    yield JSON.stringify(this.commands);
  }

  restore(snapshot: string): void {
    this.commands = JSON.parse(snapshot);
  }
}

export class LocalCluster {
  readonly folder = makeTemporaryFolder();
  readonly servers: Readonly<Record<string, string>>;
  readonly running = new Map<string, NodeServer>();
  readonly machines = new Map<string, Register>();
  /** Whether a message from one server reaches another. */
  passes: (from: string, to: string) => boolean = () => true;
  /** What each server says about itself. */
  report: PeerReport | undefined;
  readonly #receivers = new Map<string, (message: Message) => void>();
  readonly #options: Partial<NodeServerOptions>;

  constructor(size: number, options: Partial<NodeServerOptions> = {}) {
    const names = Array.from({ length: size }, (_, position) => `s${position + 1}`);
    this.servers = Object.fromEntries(
      names.map((name, position) => [name, `127.0.0.1:${position + 1}`]),
    );
    this.#options = options;
  }

  get names(): readonly string[] {
    return Object.keys(this.servers);
  }

  traceOf(id: string): string {
    return join(this.folder, `${id}.ndjson`);
  }

  folderOf(id: string): string {
    return join(this.folder, id);
  }

  async startAll(): Promise<void> {
    for (const id of this.names) await this.start(id);
  }

  async start(
    id: string,
    options: Partial<NodeServerOptions> = {},
    machine = new Register(),
  ): Promise<NodeServer> {
    const server = await startServer({
      founding: true,
      id,
      clusterId: "test",
      servers: this.servers,
      folder: this.folderOf(id),
      traceFile: this.traceOf(id),
      // A single server cannot lose its leadership because the machine is busy.
      timing: { heartbeatMs: 30, electionTimeoutMs: this.names.length === 1 ? 60 : 600 },
      segmentBytes: 64 * 1024,
      openTransport: async (onMessage) => {
        this.#receivers.set(id, onMessage);
        return {
          send: (message) => this.#carry(message),
          peer: (peer) => ({
            isConnected: this.#receivers.has(peer),
            isShutOut: false,
            ...(this.report && { report: this.report }),
          }),
          close: async () => {
            this.#receivers.delete(id);
          },
        };
      },
      ...this.#options,
      ...options,
      machine,
    });
    this.running.set(id, server);
    this.machines.set(id, machine);
    return server;
  }

  /** Delivers a copy of the message later, as TCP would. */
  #carry(message: Message): void {
    if (!this.passes(message.from, message.to)) return;
    const copy = structuredClone(message);
    setImmediate(() => this.#receivers.get(message.to)?.(copy));
  }

  async stop(id: string): Promise<void> {
    await this.running.get(id)?.stop();
    this.running.delete(id);
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.running.keys()].map((id) => this.stop(id)));
  }

  async remove(): Promise<void> {
    await this.stopAll();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Waits for a leader that a majority follows. */
  async leader(): Promise<NodeServer> {
    return await until(() => {
      const statuses = [...this.running.values()].map((server) => server.status());
      const leaders = [...this.running.values()].filter((server) => {
        const { id, role, currentTerm } = server.status();
        const followers = statuses.filter(
          (status) => status.knownLeader === id && status.currentTerm === currentTerm,
        );
        return role === "Leader" && 2 * followers.length > this.names.length;
      });
      return leaders[0] ?? null;
    });
  }

  /** Executes a command on the leader. After a change of leader it may run more than once. */
  async execute(command: string): Promise<Outcome & { readonly status: "executed" }> {
    for (;;) {
      const outcome = await propose(await this.leader(), command);
      if (outcome.status === "executed") return outcome;
    }
  }

  /** Waits until all running servers have executed as many commands as the leader. */
  async settle(): Promise<void> {
    await until(() => {
      const lengths = [...this.running.keys()].map((id) => this.machines.get(id)?.commands.length);
      return new Set(lengths).size === 1 ? true : null;
    });
  }
}

/** Checks that every step of the traces in a folder is a step of the spec. */
export async function expectValid(folder: string): Promise<void> {
  const { exitCode, stdout, stderr } = await lockstepAgain([
    "check",
    folder,
    "--engine",
    "compiled",
  ]);
  expect(exitCode, stdout + stderr).toBe(0);
}

export function propose(server: NodeServer, command: string): Promise<Outcome> {
  return new Promise((resolve) => server.propose(command, resolve));
}

export function read(server: NodeServer, query: string): Promise<Outcome> {
  return new Promise((resolve) => server.read(query, resolve));
}

/** Polls until the function returns something other than null. */
export async function until<T>(look: () => T | null | Promise<T | null>, seconds = 20): Promise<T> {
  const end = performance.now() + seconds * 1000;
  for (;;) {
    const found = await look();
    if (found !== null) return found;
    if (performance.now() > end) throw new Error(`not within ${seconds} s: ${look}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
