/** Connects your Raft to Lockstep: one line of JSON in, one line out. You need not change this file. */
import { Console } from "node:console";
import { readSync, writeSync } from "node:fs";
import { Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { Effects, type Entry, type Message } from "./node.js";
import { parseRequest, ServiceHost } from "./store.js";

/** Repeats a read or a write until the pipe is ready. */
function whenReady(transfer: () => number): number {
  for (;;) {
    try {
      return transfer();
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EOF") return 0;
      if (code !== "EAGAIN") throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.1);
    }
  }
}

function writeAll(file: number, bytes: Buffer): void {
  for (let done = 0; done < bytes.length;) done += whenReady(() => writeSync(file, bytes, done));
}

// Standard output carries the answers, so console.log goes to standard error.
const printed = new Writable({
  write(bytes, _encoding, done) {
    writeAll(2, bytes);
    done();
  },
});
globalThis.console = new Console(printed);
const { Raft } = await import("./raft.js");
const { Service } = await import("./service.js");

interface Request {
  do: string;
  server: string;
  servers: string[];
  disk: string | null;
  command: string;
  id: string;
  message?: Message & { from: string };
}

type Spare = InstanceType<typeof Raft> | null;

/** Whether a restart from the later disk knows more of the term, the vote, or the log up to this index. */
function lacksPromise(early: Spare, late: Spare, index: number): boolean {
  if (early === null || late === null) return late !== null;
  if (early.currentTerm !== late.currentTerm || early.votedFor !== late.votedFor) return true;
  const first = Math.max(early.snapshotIndex, late.snapshotIndex);
  const last = Math.min(index, late.lastIndex());
  if (last < Math.max(first, 1)) return early.lastIndex() < last;
  if (early.lastIndex() < last || early.termAt(first) !== late.termAt(first)) return true;
  if (early.snapshotIndex === late.snapshotIndex && early.snapshotData !== late.snapshotData)
    return true;
  for (let at = first + 1; at <= last; at++) {
    const [one, other] = [early.entryAt(at), late.entryAt(at)];
    if (one.term !== other.term || one.command !== other.command) return true;
  }
  return false;
}

/**
 * One incarnation of one server. It remembers what it has reported, and then reports only the
 * changes.
 */
class Server {
  readonly #raft: InstanceType<typeof Raft>;
  readonly #host: ServiceHost;
  #snapshotIndex = -1;
  #log: Entry[] = [];
  #disk: string | null = null;

  readonly #start: Request;
  /** What the disk holds. */
  #stored: string | null;

  constructor(start: Request) {
    this.#start = start;
    this.#stored = start.disk;
    this.#raft = new Raft(start.server, start.servers);
    this.#raft.serviceHost = this.#host = new ServiceHost(this.#raft, Service);
  }

  call({ do: action, disk, command, id, message }: Request): void {
    const raft = this.#raft;
    raft.effects = new Effects();
    if (message !== undefined) this.#receive(message.from, message);
    if (action === "start" && disk !== null) raft.onRestart(JSON.parse(disk));
    if (action === "start") raft.endStart();
    if (action === "timeout") raft.onElectionTimeout();
    if (action === "heartbeat") raft.onHeartbeatTimeout();
    if (action === "snapshot") raft.onSnapshotDue();
    if (action === "read") raft.onClientRead(id);
    if (action !== "propose") return;
    const request = parseRequest(command);
    if (request === null) raft.onClientCommand(command);
    else this.#host.current().onRequest(request);
  }

  #receive(sender: string, message: Message): void {
    const raft = this.#raft;
    if (message.type === "RequestVoteRequest") raft.onRequestVote(sender, message);
    if (message.type === "RequestVoteResponse") raft.onRequestVoteResponse(sender, message);
    if (message.type === "AppendEntriesRequest") raft.onAppendEntries(sender, message);
    if (message.type === "AppendEntriesResponse") raft.onAppendEntriesResponse(sender, message);
    if (message.type === "InstallSnapshotRequest") raft.onInstallSnapshot(sender, message);
    if (message.type === "ConfirmLeadershipRequest") raft.onConfirmLeadership(sender, message);
    if (message.type === "ConfirmLeadershipResponse")
      raft.onConfirmLeadershipResponse(sender, message);
  }

  /** A spare Raft that starts from this disk, or null if it cannot. It takes no part in the run. */
  #restarted(disk: string | null): Spare {
    try {
      const raft = new Server(this.#start).#raft;
      if (disk !== null) raft.onRestart(JSON.parse(disk));
      return raft;
    } catch {
      return null;
    }
  }

  /** A save may hold old data, so only a restart shows what the disk had at a send. */
  #noteEarlySends(): void {
    const { effects } = this.#raft;
    const before = this.#stored;
    this.#stored = effects.disk ?? before;
    (effects.sent as Message[]).forEach((message, at) => {
      const disk = effects.disks[at] ?? before;
      const isAck = message.type === "AppendEntriesResponse" && message.success;
      const isVote = message.type === "RequestVoteResponse" && message.voteGranted;
      const isPromise = isAck || isVote || message.type === "RequestVoteRequest";
      if (!isPromise || disk === this.#stored) return;
      const index = isAck ? message.matchIndex : 0;
      if (lacksPromise(this.#restarted(disk), this.#restarted(this.#stored), index))
        effects.sentBeforeSave = [...(effects.sentBeforeSave ?? []), at];
    });
  }

  /** The first index that has changed, and the entries from there on. */
  #changedLog(): unknown[] {
    const { log, snapshotIndex } = this.#raft;
    const isExtended =
      snapshotIndex === this.#snapshotIndex &&
      this.#log.every((old, at) => log[at]?.term === old.term && log[at].command === old.command);
    if (!isExtended) this.#log = [];
    const kept = this.#log.length;
    const added = log.slice(kept);
    for (const entry of added) this.#log.push({ ...entry });
    this.#snapshotIndex = snapshotIndex;
    return isExtended ? [snapshotIndex + kept + 1, added] : log;
  }

  report(isStart: boolean): object {
    this.#noteEarlySends();
    const [raft, host] = [this.#raft, this.#host];
    const { role, lastApplied } = raft;
    const { sent, applied, answered, timerReset, disk, sentBeforeSave } = raft.effects;
    const changedDisk = disk === this.#disk ? null : disk;
    this.#disk = disk ?? this.#disk;
    const reads = answered.map((read) => (read.refused ? read : { ...read, index: lastApplied }));
    return {
      state: {
        role,
        currentTerm: raft.currentTerm,
        votedFor: raft.votedFor,
        log: this.#changedLog(),
        commitIndex: raft.commitIndex,
        lastApplied,
        snapshotIndex: raft.snapshotIndex,
        snapshotTerm: raft.snapshotTerm,
        votesGranted: role === "Candidate" ? [...raft.votesGranted] : undefined,
        nextIndex: role === "Leader" ? raft.nextIndex : undefined,
        matchIndex: role === "Leader" ? raft.matchIndex : undefined,
      },
      sent,
      applied,
      timerReset,
      sentBeforeSave,
      disk: changedDisk,
      machine: raft.machine.split("\n", 1)[0],
      answered: reads.length > 0 ? reads : undefined,
      service: host.isInUse
        ? { data: host.current().data, replies: host.replies.splice(0) }
        : undefined,
      offers: isStart ? { snapshots: true } : undefined,
    };
  }
}

const servers: Record<string, Server> = {};

function handle(line: string): string {
  try {
    const request: Request = JSON.parse(line);
    if (request.do === "start") servers[request.server] = new Server(request);
    servers[request.server].call(request);
    return `${JSON.stringify(servers[request.server].report(request.do === "start"))}\n`;
  } catch (error) {
    console.error(error);
    return `${JSON.stringify({ error: String(error) })}\n`;
  }
}

// Requests that arrive together are answered in one write. That is faster, and so is a read that
// blocks.
const [chunk, decoder] = [Buffer.alloc(1 << 16), new StringDecoder()];
const read = () => whenReady(() => readSync(0, chunk));
for (let size = read(), rest = ""; size > 0; size = read()) {
  const lines = (rest + decoder.write(chunk.subarray(0, size))).split("\n");
  rest = lines.pop() ?? "";
  writeAll(1, Buffer.from(lines.map(handle).join("")));
}
