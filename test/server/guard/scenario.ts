/** Takes a program through restarts, an upgrade, a backup, a new member and idle commands. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import {
  ClusterClient,
  type NodeServer,
  type NodeServerOptions,
  restoreBackup,
  StateMachineFault,
  saveBackup,
  startServer,
} from "../../../src/index.ts";
import { freePorts } from "../../../src/server/cluster/network/ports.ts";
import { until } from "../cluster.ts";
import type { Machine, Start } from "./programs.ts";

/** The code that an error gives for `acceptStateOnce`. */
export function findCode(error: unknown): string | undefined {
  return /acceptStateOnce: "(\w+)"/.exec(String(error))?.[1];
}

/** What the server has done about the program. */
export interface Reactions {
  /** The steps that needed `acceptStateOnce`. */
  readonly accepted: string[];
  /** The steps at which it gave no snapshot or no backup. */
  readonly rejected: string[];
  /** The error that has ended the scenario. */
  fault: string | null;
}

/** One program in that scenario. Each answer to a query must count all acknowledged commands, once. */
export class Scenario {
  readonly reactions: Reactions = { accepted: [], rejected: [], fault: null };
  readonly #folder: string;
  readonly #program: (start: Start) => Machine;
  readonly #acceptsAt: readonly string[] | "each step";
  readonly #running = new Set<NodeServer>();
  #server!: NodeServer;
  #own = { id: "s1", clusterId: "first", servers: { s1: "" } };
  #version: Start["version"] = 1;
  #count = 0;

  /** @param acceptsAt where its operator knows that the state is right, and gives the option */
  constructor(
    folder: string,
    program: (start: Start) => Machine,
    acceptsAt: readonly string[] | "each step",
  ) {
    this.#folder = folder;
    this.#program = program;
    this.#acceptsAt = acceptsAt;
  }

  async run(): Promise<Reactions> {
    try {
      await this.#play();
    } catch (error) {
      const fault = error instanceof StateMachineFault ? error : await this.#findFault();
      if (fault === null) throw error;
      this.reactions.fault = fault.message;
    } finally {
      await Promise.all([...this.#running].map((server) => server.stop()));
    }
    return this.reactions;
  }

  async #play(): Promise<void> {
    const [port, portOfMember] = await freePorts(2);
    this.#own.servers.s1 = `127.0.0.1:${port}`;
    await this.#start("the first start");
    await this.#write("idle", "idle", "idle");
    await this.#start("a replay of idle commands");
    await this.#write("add", "add", "add", "remove");
    await this.#start("a replay");
    await this.#takeSnapshot("a snapshot");
    await this.#write("add");
    await this.#start("a restore");
    await this.#write("remove", "remove", "remove");
    await this.#takeSnapshot("an empty snapshot");
    await this.#start("a restore of an empty state");
    await this.#write("idle", "idle");
    await this.#takeSnapshot("a snapshot after idle commands");
    this.#version = 2;
    await this.#start("an upgrade");
    await this.#start("a start after the upgrade");
    await this.#restoreBackup();
    await this.#write("idle");
    await this.#takeSnapshot("a snapshot after a backup");
    await this.#addMember(`127.0.0.1:${portOfMember}`);
  }

  async #start(step: string): Promise<void> {
    await Promise.all([...this.#running].map((server) => server.stop()));
    this.#running.clear();
    this.#server = await this.#startAccepting(step, { ...this.#own, founding: true });
    await this.#server.waitForLeader();
    await this.#expectCount(step);
  }

  async #startAccepting(step: string, own: Omit<NodeServerOptions, "folder" | "machine">) {
    const name = `${own.clusterId}-${own.id}`;
    const home = join(this.#folder, `home of ${name}`);
    mkdirSync(home, { recursive: true });
    const start = (more = {}) =>
      startServer({
        ...own,
        ...more,
        folder: join(this.#folder, name),
        segmentBytes: 4096,
        timing: { heartbeatMs: 20, electionTimeoutMs: 60 },
        machine: this.#program({ home, version: this.#version }),
      });
    const server = await start().catch((error) => {
      const acceptStateOnce = findCode(error);
      const mayAccept = this.#acceptsAt === "each step" || this.#acceptsAt.includes(step);
      if (acceptStateOnce === undefined || !mayAccept) throw error;
      this.reactions.accepted.push(step);
      return start({ acceptStateOnce });
    });
    this.#running.add(server);
    return server;
  }

  async #write(...commands: string[]): Promise<void> {
    for (const command of commands) {
      expect(await this.#server.execute(command)).toMatchObject({ status: "executed" });
      this.#count += Number(command === "add") - Number(command === "remove");
    }
  }

  async #expectCount(step: string): Promise<void> {
    const outcome = await this.#server.query("");
    expect(outcome, step).toMatchObject({ status: "executed", answer: String(this.#count) });
  }

  async #takeSnapshot(step: string, server = this.#server): Promise<void> {
    await server.takeSnapshot().catch(() => this.reactions.rejected.push(step));
  }

  async #restoreBackup(): Promise<void> {
    const backup = join(this.#folder, "backup");
    const client = new ClusterClient({ servers: this.#own.servers });
    try {
      await saveBackup(backup, await client.backup());
    } catch {
      this.reactions.rejected.push("a backup");
      return;
    } finally {
      client.close();
    }
    this.#own = { ...this.#own, clusterId: "second" };
    const folder = join(this.#folder, "second-s1");
    await restoreBackup({ ...this.#own, folder, backup, segmentBytes: 4096 });
    await this.#start("a restored backup");
  }

  /** It stays a learner, so a busy machine cannot depose the leader. */
  async #addMember(address: string): Promise<void> {
    const own = { ...this.#own, id: "s2", servers: {}, joins: true, listen: address };
    const member = await this.#startAccepting("a new member", own);
    await this.#server.changeMembers({ type: "add", id: "s2", address, learner: true });
    const catchUp = async () => {
      const { lastApplied } = this.#server.status();
      const fault = await Promise.race([
        member.stopped,
        until(() => member.status().lastApplied >= lastApplied || null).then(() => null),
      ]);
      if (fault !== null) throw fault;
    };
    await catchUp();
    await this.#write("idle");
    await catchUp();
    await this.#takeSnapshot("a snapshot of the new member", member);
  }

  /** The fault for which the server is stopping; null if it still runs. */
  async #findFault(): Promise<StateMachineFault | null> {
    await this.#server?.stop();
    const error = await this.#server?.stopped;
    return error instanceof StateMachineFault ? error : null;
  }
}
