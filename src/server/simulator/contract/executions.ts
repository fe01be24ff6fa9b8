/** Rules 6 and 7: what the state machine of one server executes, and which queries are answered. */

import {
  type Command,
  type Index,
  isOfMembers,
  type Read,
  type Server,
  type Step,
  type Term,
} from "../../../core/index.ts";
import { timeOf } from "../../host/timestamps.ts";
import type { Cluster } from "./cluster.ts";
import type { Report } from "./report.ts";
import { RULE } from "./report.ts";

/** A leader's AdvanceCommitIndex. `state` and `needed` are numbers of states in `States`. */
export interface OwnCommit {
  readonly from: Index;
  readonly upTo: Index;
  /** The state after the step. */
  readonly state: number;
  /** The first state that is enough to execute its entries. */
  readonly needed: number;
}

/** What the core has asked of the state machine: a command, or the snapshot of this term. */
type Work =
  | { readonly index: Index; readonly command: Command; readonly commit: OwnCommit | undefined }
  | { readonly index: Index; readonly term: Term };

/** By the text of each state that a machine has given: the index of its last command. */
export type GivenStates = Map<string, Set<Index>>;

export class Executions {
  readonly #report: Report;
  readonly #cluster: Cluster;
  readonly #given: GivenStates;
  /** The work that the core has asked for and the machine has not done, in order. */
  readonly #due: Work[] = [];
  /** The server's own commits, in order. One is dropped when a later command is applied. */
  readonly #commits: OwnCommit[] = [];
  /** The indexes of the commands that the machine has. Of a snapshot, only the last is known. */
  readonly #executed: Index[] = [0];
  /** The core's lastApplied. The machine may be behind it. */
  #lastApplied: Index = 0;
  /** What the machine has restored before there was a server. */
  #restoredFirst: string | null = null;
  #isStarted = false;
  /** The results of `requestRead`, in order. */
  readonly #requests: { readonly name: string; readonly index: Index }[] = [];
  /** The reads that the core has answered, by `nameOf`. */
  readonly #answered = new Set<string>();

  constructor(report: Report, cluster: Cluster, given: GivenStates) {
    this.#report = report;
    this.#cluster = cluster;
    this.#given = given;
  }

  start(server: Server): void {
    this.#isStarted = true;
    this.#noteSnapshot(server);
    if (this.#restoredFirst !== null) this.noteRestore(this.#restoredFirst);
  }

  noteCommit(commit: OwnCommit): void {
    this.#commits.push(commit);
  }

  noteStep(server: Server, { action, index, round }: Step): void {
    if (action === "HandleInstallSnapshotRequest") this.#noteSnapshot(server);
    else if (action === "AnswerRead") this.#answered.add(nameOf(server, { round, index }));
    else if (action === "CompactLog") this.#noteCompaction(index, server.log.snapshotTerm);
    else if (action === "Apply") this.#noteApplied(server);
  }

  /**
   * The machine executes a command.
   *
   * @returns the server's own step that has committed it. Undefined if it learned of the commit
   * from a leader, or if the command was not due
   */
  noteApply(command: Command, index: Index): OwnCommit | undefined {
    const work = this.#due.shift();
    this.#executed.push(index);
    if (work?.index === index && "command" in work && work.command === command) return work.commit;
    const next = work && `${"command" in work ? "entry" : "the snapshot up to"} ${work.index}`;
    this.#report.breaks(
      RULE.execution,
      `executes a command as entry ${index}, but ${next ?? "nothing"} is due`,
    );
    return undefined;
  }

  /** The machine gives its state. */
  noteGiven(text: string): void {
    this.#given.getOrInsertComputed(text, () => new Set()).add(this.#executed.at(-1) ?? 0);
  }

  /** The machine restores a state. The work before that snapshot is then done. */
  noteRestore(text: string): void {
    if (!this.#isStarted) {
      this.#restoredFirst = text;
      return;
    }
    const lastCommands = [...(this.#given.get(text) ?? [])];
    for (const [position, work] of this.#due.entries()) {
      if ("command" in work) continue;
      // A snapshot that `restore` has made, or that `recover` has kept, is not known to its cluster.
      const wanted = this.#cluster.lastCommands.get(`${work.index} ${work.term}`);
      const fitting = lastCommands.filter(
        (each) => each === wanted || (wanted === undefined && each <= work.index),
      );
      if (fitting.length === 0) continue;
      this.#due.splice(0, position + 1);
      this.#executed.push(Math.max(...fitting));
      return;
    }
    this.#report.breaks(
      RULE.execution,
      "restores a state that is not that of a snapshot which is due",
    );
  }

  noteRequest(server: Server, read: Read): void {
    this.#requests.push({ name: nameOf(server, read), index: read.index });
  }

  /** A query arrives. Call the result when it is answered. */
  noteQuery(): () => void {
    const earlier = this.#requests.length;
    return () => {
      // A read that was requested before the query came may miss a write that the client has seen.
      const confirmed = this.#requests.slice(earlier).find(({ name }) => this.#answered.has(name));
      if (confirmed === undefined) {
        this.#report.breaks(
          RULE.reads,
          "answers a query, but the core has answered no read since it came",
        );
      } else if (!this.#hasExecuted(confirmed.index)) {
        this.#report.breaks(
          RULE.reads,
          `answers a query before it has executed entry ${confirmed.index}`,
        );
      } else if (this.#due.length > 0) {
        this.#report.count("a query is answered while the state machine is behind the core");
      }
    };
  }

  /** Whether the core has applied the entry, and the machine has done all work up to it. */
  #hasExecuted(index: Index): boolean {
    return index <= this.#lastApplied && index < (this.#due[0]?.index ?? Infinity);
  }

  /** If lastApplied has moved without an Apply, the machine must restore the log's snapshot. */
  #noteSnapshot({ log, lastApplied }: Server): void {
    if (lastApplied === this.#lastApplied) return;
    this.#lastApplied = lastApplied;
    this.#due.push({ index: log.snapshotIndex, term: log.snapshotTerm });
  }

  /**
   * Adds each newly applied command to those that the state machine must get, with the leader's own
   * commit that covers it.
   */
  #noteApplied({ log, lastApplied }: Server): void {
    while (this.#lastApplied < lastApplied) {
      const index = ++this.#lastApplied;
      const { command } = log.entryAt(index);
      // An empty entry and a change of members are not for the state machine.
      if (command === null || isOfMembers(command)) continue;
      while ((this.#commits[0]?.upTo ?? index) < index) this.#commits.shift();
      const [first] = this.#commits;
      this.#due.push({
        index,
        command: timeOf(command)[0],
        commit: first && first.from <= index ? first : undefined,
      });
    }
  }

  #noteCompaction(index: Index, term: Term): void {
    if (!this.#hasExecuted(index)) {
      this.#report.breaks(
        RULE.execution,
        `compacts its log up to entry ${index}, which it has not executed`,
      );
    }
    const last = this.#executed.findLast((each) => each <= index) ?? 0;
    this.#cluster.lastCommands.set(`${index} ${term}`, last);
  }
}

/** The key by which a result of `requestRead` is matched with its step AnswerRead. */
function nameOf({ currentTerm }: Server, { round, index }: Read): string {
  return `${currentTerm} ${round} ${index}`;
}
