/** A first pass over a trace of etcd's raft. It collects facts that only later lines show. */

import { sameServers } from "../../../src/trace/same-servers.ts";
import type { EtcdEvent, EtcdMessage } from "../../kernel/read/etcd-event.ts";
import { Incarnation, SentMessages } from "./crashes.ts";
import { FirstVoters } from "./first-voters.ts";

/** What the first pass knows of a server. */
interface SurveyedServer {
  /** The last line of its first start. It has the state that the server begins with. */
  start: EtcdEvent;
  readonly incarnations: Incarnation[];
  last: EtcdEvent;
  /** The line before an InitState whose stored state has not been logged yet. */
  crash: EtcdEvent | null;
}

/** Whether all lines of the server so far belong to its first start. */
function isInFirstStart({ start, last }: SurveyedServer): boolean {
  return start === last;
}

export class Survey {
  readonly servers = new Map<string, SurveyedServer>();
  /** The names of all servers, including those that logged no line. */
  readonly names = new Set<string>();
  /** The terms of the last entries of initial logs, by index. Messages show them. */
  readonly startTerms = new Map<number, number>();
  readonly deliveries = new SentMessages();
  /**
   * The lines of changes that left the voters as they were. A program may cancel a change when it
   * applies it. A change is found here only once a later one is proposed.
   */
  readonly withoutEffect = new Set<number>();
  readonly #openChanges = new Set<EtcdEvent>();
  /** A server that joins later begins with none. */
  readonly firstVoters = new FirstVoters();

  /**
   * Follows a server's starts, crashes and writes to the disk. A restart is an InitState, and the
   * first line after it that applies no change shows what the disk had.
   */
  take(event: EtcdEvent): void {
    const { name, server, message } = event;
    this.names.add(server);
    for (const each of [...event.voters, ...event.changes.map((change) => change.nid)])
      this.names.add(each);
    const surveyed = this.servers.get(server);
    // A server that starts again before it has done anything is treated as new, and not as
    // restarted.
    if (surveyed === undefined || (name === "InitState" && isInFirstStart(surveyed))) {
      this.servers.set(server, {
        start: event,
        last: event,
        incarnations: [new Incarnation()],
        crash: null,
      });
      this.firstVoters.take(event, event);
      return;
    }
    const incarnation = surveyed.incarnations.at(-1) as Incarnation;
    if (isInFirstStart(surveyed) && (name === "ApplyConfChange" || name === "BecomeFollower")) {
      // The line still belongs to the first start, so the server begins with its state.
      surveyed.start = event;
      this.firstVoters.takeStart(event);
      incarnation.endBatch(event);
    } else if (name === "InitState") surveyed.crash ??= surveyed.last;
    else if (surveyed.crash !== null && name !== "ApplyConfChange") {
      // This line logs what the disk had. The old incarnation ends, and a new one begins with it.
      incarnation.crash(surveyed.crash, event);
      surveyed.crash = null;
      surveyed.incarnations.push(new Incarnation());
      surveyed.incarnations.at(-1)?.endBatch(event);
    } else if (name === "Ready") incarnation.endBatch(event);
    const { role, term, commit } = surveyed.last;
    const isDecision = role !== "Leader" || event.term !== term || event.commit > commit;
    if (event.role === "Leader" && isDecision && surveyed.incarnations.at(-1) === incarnation)
      incarnation.decided = event.line;
    if (name === "ChangeConf") this.#takeChange(event);
    if (message !== null) this.#takeMessage(surveyed, name, message);
    this.firstVoters.take(event, surveyed.start);
    surveyed.last = event;
  }

  /**
   * At a new change, finds the earlier ones that had no effect. A leader has applied all committed
   * changes before it proposes one. So its voters show their effect.
   */
  #takeChange(event: EtcdEvent): void {
    for (const earlier of this.#openChanges) {
      if (earlier.lastIndex >= event.commit) continue;
      this.#openChanges.delete(earlier);
      if (sameServers(earlier.incoming, event.incoming)) this.withoutEffect.add(earlier.line);
    }
    this.#openChanges.add(event);
  }

  /**
   * Records a send or a receipt. A request may also show the term of the last entry of the initial
   * log.
   */
  #takeMessage(surveyed: SurveyedServer, name: string, message: EtcdMessage): void {
    const { type, index, logTerm } = message;
    if (name.startsWith("Send"))
      this.deliveries.send(message, surveyed.incarnations.at(-1) as Incarnation);
    else this.deliveries.receive(message);
    const namesStart =
      (type === "MsgVote" || type === "MsgApp") && index === surveyed.start.lastIndex;
    if (namesStart && !this.startTerms.has(index)) this.startTerms.set(index, logTerm);
  }
}
