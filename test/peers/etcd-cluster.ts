/** Unchanged members of etcd on loopback, behind the recorder. A relay before each makes partitions. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, renameSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Recorder } from "../../loggers/etcd-recorder.mjs";
import { freePorts } from "../../src/server/cluster/network/ports.ts";
import type { Line } from "../trace-check/damage/correct-runs.ts";

export interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
  readonly advertised: string;
  /** In decimal digits. */
  id: string;
  process?: ChildProcess | undefined;
}

const HOST = "127.0.0.1";
const findPort = (server: Server) => (server.address() as AddressInfo).port;

/** Repeats an attempt until it gives something. */
export async function waitFor<Result>(
  attempt: () => Promise<Result | undefined | false>,
): Promise<Result> {
  for (let count = 0; count < 1000; count++) {
    const result = await attempt();
    if (result) return result;
    await sleep(100);
  }
  throw new Error(`etcd makes no progress: ${attempt}`);
}

export async function findFreeUrl(): Promise<string> {
  const [port] = await freePorts(1);
  return `http://${HOST}:${port}`;
}

export class EtcdCluster {
  readonly reports: string[] = [];
  readonly recorder = new Recorder((text) => this.reports.push(text));
  members: Member[] = [];
  readonly #program: string;
  readonly #folder: string;
  readonly #servers: Server[] = [];
  readonly #links = new Map<Socket, readonly string[]>();
  #isolated: readonly string[] = [];
  #writes = 0;

  constructor(program: string, folder: string) {
    this.#program = program;
    this.#folder = folder;
  }

  async begin(size: number): Promise<void> {
    while (this.members.length < size) this.members.push(await this.#prepare());
    for (const member of this.members) this.start(member, "new");
    for (const member of this.members)
      member.id = await waitFor(
        async () => (await this.call(member, "maintenance/status")).header?.member_id,
      );
  }

  async end(): Promise<void> {
    this.recorder.end();
    await Promise.all(this.members.map((member) => this.kill(member)));
    for (const socket of this.#links.keys()) socket.destroy();
    for (const server of this.#servers) server.close();
  }

  /** Ends the recording at a moment when that loses no line. */
  async endRecording(): Promise<void> {
    await waitFor(async () => {
      if (this.recorder.hasDoubt) return false;
      this.recorder.end();
      return true;
    });
  }

  start(member: Member, state = "existing"): void {
    const flags = {
      name: member.name,
      "data-dir": join(this.#folder, member.name),
      "listen-client-urls": member.client,
      "advertise-client-urls": member.client,
      "listen-peer-urls": member.peer,
      "initial-advertise-peer-urls": member.advertised,
      "initial-cluster": this.members.map(({ name, advertised }) => `${name}=${advertised}`),
      "initial-cluster-state": state,
      "heartbeat-interval": 100,
      "election-timeout": 700,
      "snapshot-count": 10,
      "snapshot-catchup-entries": 5,
      "strict-reconfig-check": false,
      "log-level": "fatal",
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    member.process = spawn(this.#program, args, { stdio: "ignore" });
  }

  async kill(member: Member): Promise<void> {
    const { process } = member;
    member.process = undefined;
    if (process?.kill("SIGKILL")) await once(process, "exit");
  }

  /** Cuts these members off from the others. An empty list ends the partition. */
  isolate(members: readonly Member[]): void {
    this.#isolated = members.map(({ id }) => id);
    for (const [socket, ends] of this.#links) if (this.#isCut(ends)) socket.destroy();
  }

  /** Empty if the member does not answer. */
  async call({ client }: Member, path: string, body: object = {}): Promise<Line> {
    const options = {
      method: "POST",
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(1500),
    };
    return (await fetch(`${client}/v3/${path}`, options)
      .then((it) => it.json())
      .catch(() => ({}))) as Line;
  }

  async put(member: Member): Promise<boolean> {
    const body = { key: btoa("secret key"), value: btoa(`secret value ${this.#writes++}`) };
    return "header" in (await this.call(member, "kv/put", body));
  }

  /** The leader of the larger side. */
  findLeader(): Promise<Member> {
    return waitFor(async () => {
      for (const member of this.members.filter(
        ({ id, process }) => process && !this.#isolated.includes(id),
      ))
        if ((await this.call(member, "maintenance/status")).leader === member.id) return member;
      return undefined;
    });
  }

  /** Commits so many writes. */
  async write(count: number): Promise<void> {
    await waitFor(async () => {
      const leader = await this.findLeader();
      return (await Promise.all(Array.from({ length: count }, () => this.put(leader)))).every(
        Boolean,
      );
    });
  }

  /** Removes a member, and adds a new one with an empty disk. A first attempt forgets to remove. */
  async replace(old: Member): Promise<void> {
    const change = (
      path: string,
      body: object,
      isDone: (members: Line[]) => Line | boolean | undefined,
    ) =>
      waitFor(async () => {
        const leader = await this.findLeader();
        const { members } = await this.call(leader, "cluster/member/list", { linearizable: true });
        const done = members && isDone(members);
        if (members && !done) await this.call(leader, `cluster/member/${path}`, body);
        return done as Line | undefined;
      });

    // etcd commits this change, and rejects it when it applies it.
    await waitFor(async () => {
      const body = { peerURLs: [old.advertised] };
      const { message } = await this.call(await this.findLeader(), "cluster/member/add", body);
      return /already exists/.test(message);
    });

    await this.kill(old);
    await change("remove", { ID: old.id }, (all) => all.every(({ ID }) => ID !== old.id));
    const added = await this.#prepare();
    const isAdded = ({ peerURLs }: Line) => peerURLs[0] === added.advertised;
    added.id = (
      await change("add", { peerURLs: [added.advertised] }, (all) => all.find(isAdded))
    ).ID;
    this.members = [...this.members.filter((it) => it !== old), added];

    // It gives up if the member that it asks has not applied the change yet.
    await waitFor(async () => {
      if (added.process?.exitCode !== null) this.start(added);
      return await this.put(added);
    });
  }

  /** Copies the disk of a stopped member. The result puts that copy back. */
  backUp({ name }: Member): () => void {
    const disk = join(this.#folder, name);
    cpSync(disk, `${disk}.old`, { recursive: true });
    return () => {
      rmSync(disk, { recursive: true });
      renameSync(`${disk}.old`, disk);
    };
  }

  #isCut(ends: readonly string[]): boolean {
    return ends.filter((id) => this.#isolated.includes(id)).length === 1;
  }

  async #prepare(): Promise<Member> {
    const [client, peer] = [await findFreeUrl(), await findFreeUrl()];
    const proxy = await this.recorder.listen(0, new URL(peer));
    const relay = createServer({ noDelay: true }, (socket) =>
      this.#relay(socket, member, findPort(proxy)),
    );
    await once(relay.listen(0, HOST), "listening");
    this.#servers.push(proxy, relay);

    const name = `m${this.#servers.length}`;
    const member = { name, client, peer, advertised: `http://${HOST}:${findPort(relay)}`, id: "" };
    return member;
  }

  #relay(socket: Socket, member: Member, port: number): void {
    const onward = connect({ port, host: HOST, noDelay: true });
    for (const [one, other] of [
      [socket, onward],
      [onward, socket],
    ] as const)
      one.on("error", () => other.destroy()).on("close", () => other.destroy());
    socket.on("close", () => this.#links.delete(socket));

    socket.on("data", (bytes) => {
      const [, from] = /X-Server-From: ([\da-f]+)/.exec(bytes.toString("latin1")) ?? [];
      if (from !== undefined) this.#links.set(socket, [member.id, `${BigInt(`0x${from}`)}`]);
      if (this.#isCut(this.#links.get(socket) ?? [])) socket.destroy();
      else onward.write(bytes);
    });
    onward.pipe(socket);
  }
}
