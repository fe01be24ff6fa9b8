import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../../../src/server/cluster/network/ports.ts";
import { EnvironmentError } from "../../../../src/support/environment-error.ts";
import { killChild, startChild } from "../../../../src/support/processes/children.ts";
import type { Bench } from "../../benchmark.ts";
import type { Member, Peer } from "./peers.ts";

/** How long a process may take to stop before it is killed. */
const STOP_TIMEOUT_MILLISECONDS = 5000;

/** Two for each of the three founders, and two for the spare server. */
const PORTS = 8;

/** How much of a failed server's log is shown. */
const SHOWN_CHARACTERS = 4000;

/** What Linux calls a file system that is in memory. */
const TMPFS = 0x01021994;

/** The processes of a cluster of three, which do not outlive the benchmark. */
export class Cluster {
  readonly peer: Peer;
  /** It holds the folders of the servers, and their traces. */
  readonly folder: string;
  readonly founders: readonly Member[];
  /** A fourth server, which `startAll` leaves out. */
  readonly spare: Member;
  /** Where their standard error goes. With "onFailure", its end is shown if a server ends by itself. */
  stderr: "inherit" | "ignore" | "onFailure" = "inherit";
  readonly #children = new Map<string, ChildProcess>();

  /**
   * Finds a folder and ports for a cluster, and starts nothing yet.
   *
   * @throws EnvironmentError if the folder is in memory, where an fsync costs nothing
   */
  static async of(peer: Peer, { folder, closeAtEnd }: Bench): Promise<Cluster> {
    if (statfsSync(folder).type === TMPFS) {
      throw new EnvironmentError(
        `${folder} is in memory, where an fsync costs nothing: set TMPDIR to a folder on a disk.`,
      );
    }
    return closeAtEnd(new Cluster(peer, folder, await freePorts(PORTS)));
  }

  private constructor(peer: Peer, within: string, ports: readonly number[]) {
    this.peer = peer;
    this.folder = mkdtempSync(join(within, `${peer.load}-`));
    const member = (id: string, index: number): Member => ({
      id,
      folder: join(this.folder, id),
      address: `127.0.0.1:${ports[2 * index]}`,
      secondAddress: `127.0.0.1:${ports[2 * index + 1]}`,
    });
    this.founders = ["s1", "s2", "s3"].map(member);
    this.spare = member("s4", 3);
  }

  /** By name, `HOST:PORT` of the founders. */
  get servers(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.founders.map(({ id, address }) => [id, address]));
  }

  /** Whether every server that was started still runs. */
  get allRunning(): boolean {
    return !this.#children.values().some(hasEnded);
  }

  startAll(): void {
    for (const member of this.founders) this.start(member);
  }

  start(member: Member, founders = this.founders): void {
    const args = this.peer.args(member, founders);
    const stderr = this.stderr === "onFailure" ? "pipe" : this.stderr;
    const child = startChild(this.peer.program, args, { stdio: ["ignore", "ignore", stderr] });
    this.#children.set(member.id, child);

    let last = "";
    child.stderr?.on("data", (text) => {
      last = `${last}${text}`.slice(-SHOWN_CHARACTERS);
    });
    child.on("close", () => {
      if (!child.killed) process.stderr.write(last);
    });
  }

  /** Sends a signal to a server, to pause, continue or end it. */
  signal(id: string, signal: NodeJS.Signals): void {
    this.#children.get(id)?.kill(signal);
  }

  /** Waits until a server that was asked to stop has ended. Kills it if that takes too long. */
  async untilEnded(id: string): Promise<void> {
    const child = this.#children.get(id);
    if (child === undefined || hasEnded(child)) return;
    const timer = setTimeout(() => killChild(child), STOP_TIMEOUT_MILLISECONDS);
    await once(child, "exit");
    clearTimeout(timer);
  }

  /** Ends them all: asks them to stop (SIGTERM), or kills them at once (SIGKILL). */
  async stop(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    for (const child of this.#children.values()) child.kill(signal);
    await Promise.all([...this.#children.keys()].map((id) => this.untilEnded(id)));
  }

  /** Stops it, and removes its folder. It may be called again. */
  async close(): Promise<void> {
    await this.stop("SIGTERM");
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}
