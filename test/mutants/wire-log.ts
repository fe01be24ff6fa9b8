/**
 * Logs a simulated cluster as a plain Raft would: the fields of Figures 2 and 13, restarts and
 * applied commands. A reply has the id of its request, as an RPC has.
 */
import { configurationIn, type Entry, type Message } from "../../src/core/index.ts";
import type { World, WorldOptions } from "../../src/fuzz/targets/core/world.ts";

export interface WireLog {
  readonly world: World;
  /** Without the header. */
  readonly lines: object[];
}

function writeEntry({ term, command }: Entry): object {
  return { term, command, configuration: configurationIn(command) ?? undefined };
}

/** Null for a message that the paper does not have. */
function listFields(message: Message): object | null {
  switch (message.type) {
    case "RequestVoteRequest":
      return { lastLogIndex: message.lastLogIndex, lastLogTerm: message.lastLogTerm };
    case "RequestVoteResponse":
      return { voteGranted: message.voteGranted };
    case "AppendEntriesRequest": {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      return { prevLogIndex, prevLogTerm, entries: entries.map(writeEntry), leaderCommit };
    }
    case "AppendEntriesResponse":
      return { success: message.success };
    case "InstallSnapshotRequest": {
      const { lastIncludedIndex, lastIncludedTerm, configuration } = message;
      return { lastIncludedIndex, lastIncludedTerm, configuration };
    }
    default:
      return null;
  }
}

/** @param Base the class of the copy that runs, which may have a defect */
export function createLoggedWorld(Base: typeof World, options: WorldOptions): WireLog {
  const lines: object[] = [];
  const ids = new WeakMap<Message, number>();
  let lastId = 0;

  const log = (direction: "sent" | "received", message: Message) => {
    const { type, from, to, term } = message;
    const fields = listFields(message);
    if (fields === null) return;
    if (type.endsWith("Request") && !ids.has(message)) ids.set(message, ++lastId);
    const logged = { type, id: ids.get(message), from, to, term, ...fields };
    lines.push({ server: direction === "sent" ? from : to, [direction]: logged });
  };

  class LoggedWorld extends Base {
    override deliver(message: Message, held: boolean): boolean {
      const host = this.hosts.find(({ id }) => id === message.to);
      if (!host?.server || this.violation !== null) return false;
      log("received", message);
      // A write to the disk replaces this list.
      const { pending } = host;
      const before = pending.length;
      const hasStepped = super.deliver(message, held);
      const id = ids.get(message);
      for (const { received, sent } of pending.slice(before))
        for (const reply of sent.filter(({ type }) => type.endsWith("Response")))
          if (received === message && id !== undefined) ids.set(reply, id);
      return hasStepped;
    }

    override restart(serverIndex: number): boolean {
      if (this.violation === null)
        lines.push({ server: this.hosts[serverIndex]?.id, restarted: true });
      return super.restart(serverIndex);
    }

    override takeSent(): readonly Message[] {
      const sent = super.takeSent();
      for (const message of sent) log("sent", message);
      return sent;
    }
  }

  const world = new LoggedWorld(options);
  const { execution } = world;
  const execute = execution.execute.bind(execution);
  execution.execute = (host, server, maxEntries) => {
    const before = host.executed;
    execute(host, server, maxEntries);
    for (let index = before + 1; index <= host.executed; index++)
      lines.push({
        server: host.id,
        applied: { index, command: server.log.entryAt(index).command },
      });
  };
  return { world, lines };
}
