/** Turns the calls of a run into lines, in the manual's names and counted from 1. */
import type { Line } from "../damage/correct-runs.ts";
import type { Call, Command, Entry, Message } from "./raft/types.ts";
import type { Format, Switches } from "./switches.ts";

export function logCalls(calls: readonly Call[], format: Format, on: Switches): readonly Line[] {
  const logger = new Logger(format, on);
  const all = calls.flatMap((call) =>
    format === "wire" ? logger.logWire(call) : logger.logHandler(call),
  );
  // JSON leaves out what is undefined.
  const lines: Line[] = JSON.parse(JSON.stringify(all.slice(on.rotated ? all.length / 4 : 0)));
  return lines.filter((line) => Object.keys(line).length > 1);
}

const unlessEmpty = (list: readonly unknown[]) => (list.length > 0 ? list : undefined);

class Logger {
  readonly #format: Format;
  readonly #on: Switches;
  /** By server, its log in its last line. */
  readonly #logs = new Map<string, readonly Entry[]>();

  constructor(format: Format, on: Switches) {
    this.#format = format;
    this.#on = on;
  }

  logWire(call: Call): Line[] {
    const { server, restarted, received, sent, state } = call;
    const digestAt = (index: number) =>
      this.#on.digests && index === state.applied ? `h${state.machine.hash}` : undefined;
    return [
      { server, restarted },
      { server, received: received && this.#logMessage(received, "from") },
      ...sent.map((it) => ({ server, sent: this.#logMessage(it, "to") })),
      ...this.#listApplied(call).map((it) => ({
        server,
        applied: { ...it, stateDigest: digestAt(it.index) },
      })),
    ];
  }

  logHandler(call: Call): Line {
    const { server, initial, restarted, received } = call;
    const asked = call.asked.map(({ id, job: { command } }) =>
      command
        ? { id, command: this.#on.askedUnwrapped ? command : this.#store(command) }
        : { id, read: true },
    );
    const answered = call.answered.map(({ request: { id }, index }) =>
      index === undefined ? { id, refused: true } : { id, index },
    );
    return {
      server,
      initial,
      restarted,
      received: received && this.#logMessage(received, "from"),
      sent: unlessEmpty(call.sent.map((it) => this.#logMessage(it, "to"))),
      applied: unlessEmpty(this.#listApplied(call).map(({ command }) => command)),
      ...(!this.#on.noClients && { asked: unlessEmpty(asked), answered: unlessEmpty(answered) }),
      state: this.#format === "no-state" && !initial ? undefined : this.#logState(call),
    };
  }

  #logState({ server, state, initial, restarted }: Call): Line {
    const on = this.#on;
    const { log, snapshot } = state;
    const logged = {
      currentTerm: state.term,
      votedFor: state.vote,
      role: state.role,
      commitIndex: state.commit,
      lastApplied: state.applied,
      ...(on.digests && { stateDigest: `h${state.machine.hash}` }),
      ...(on.snapshots && {
        snapshotIndex: snapshot.index,
        snapshotTerm: log[snapshot.index - 1]?.term ?? 0,
      }),
    };
    if (this.#format === "no-log" && !initial)
      return { ...logged, lastLogIndex: log.length, lastLogTerm: log.at(-1)?.term ?? 0 };

    const before = on.logChanges && !restarted ? this.#logs.get(server) : undefined;
    let same = snapshot.index;
    while (same < log.length && log[same] === before?.[same]) same++;
    this.#logs.set(server, log);

    const entries = this.#logEntries(log.slice(same), same);
    return { ...logged, log: on.logChanges ? [same + 1, entries] : entries };
  }

  #logMessage(message: Message, peer: "from" | "to"): Line {
    const on = this.#on;
    const repliesShareIds = this.#format === "wire" || (on.asyncWrites && on.noMatchIndex);
    const { id } = (repliesShareIds && message.answers) || message;
    return {
      type: message.type,
      [peer]: message[peer],
      term: message.term,
      id: on.noIds ? undefined : id,
      ...this.#logBody(message),
    };
  }

  #logBody(message: Message): Line {
    switch (message.type) {
      case "PreVote":
      case "RequestVote":
        return { lastLogIndex: message.lastLogIndex, lastLogTerm: message.lastLogTerm };
      case "PreVoteReply":
      case "RequestVoteReply":
        return { voteGranted: message.voteGranted };
      case "AppendEntries": {
        const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
        return {
          prevLogIndex,
          prevLogTerm,
          leaderCommit,
          entries: this.#logEntries(entries, prevLogIndex),
        };
      }
      case "InstallSnapshot":
        return {
          lastIncludedIndex: message.snapshot.index,
          lastIncludedTerm: message.log.at(-1)?.term,
          ...(this.#on.members && { configuration: { voters: message.voters } }),
        };
      case "AppendEntriesReply":
      case "InstallSnapshotReply":
        return {
          success: message.success,
          matchIndex: this.#on.noMatchIndex ? undefined : message.matchIndex,
        };
      default:
        return {};
    }
  }

  #logEntries(entries: readonly Entry[], before: number): Line[] {
    const on = this.#on;
    return entries.map((entry, position) => ({
      term: entry.term,
      command: this.#logCommands(entry, (it) => this.#store(it)),
      configuration: entry.voters && { voters: entry.voters },
      ...((on.littleRaftNames || on.kuduNames) && { index: before + position + 1 }),
      ...(on.stampedEntries && { timestamp: entry.time, op_type: nameType(entry) }),
    }));
  }

  #listApplied({ applied }: Call) {
    const on = this.#on;
    const write = (it: Command) => (on.appliedDecoded ? this.#wrap(it) : this.#store(it));
    return (on.noApplied ? [] : applied)
      .filter(({ entry }) => entry.requests.length > 0 || (on.appliesEmpty && !entry.voters))
      .map(({ index, entry }) => ({ index, command: this.#logCommands(entry, write) }));
  }

  #logCommands({ requests }: Entry, write: (command: Command) => unknown): unknown {
    const commands = requests.flatMap(({ job }) => job.command ?? []).map(write);
    if (commands.length === 0) return null;
    return this.#on.batches ? commands : commands[0];
  }

  #wrap(command: Command): object {
    return this.#on.wrapped || this.#on.askedUnwrapped
      ? { kind: "client", request: command }
      : command;
  }

  /** A command as its entry has it. */
  #store(command: Command): unknown {
    const wrapped = this.#wrap(command);
    return this.#on.encoded || this.#on.appliedDecoded ? btoa(JSON.stringify(wrapped)) : wrapped;
  }
}

function nameType({ voters, requests }: Entry): string {
  if (voters) return "CHANGE_CONFIG_OP";
  return requests.length > 0 ? "WRITE_OP" : "NO_OP";
}
