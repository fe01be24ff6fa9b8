/**
 * A solution of the lab. Its leaders begin with an empty entry, and do not wait for acknowledgements.
 * Its reads go through the log.
 */
import type * as lab from "./node.js";
import { Node } from "./node.js";

type Disk = Pick<
  Node<unknown>,
  "currentTerm" | "votedFor" | "log" | "snapshotIndex" | "snapshotTerm" | "snapshotData"
>;

export class Raft extends Node<Disk> {
  /** The reads that wait, each for an empty entry of its own. */
  reads: { id: string; index: number }[] = [];

  persist(): void {
    const { currentTerm, votedFor, log, snapshotIndex, snapshotTerm, snapshotData } = this;
    this.save({ currentTerm, votedFor, log, snapshotIndex, snapshotTerm, snapshotData });
  }

  onRestart(disk: Disk): void {
    Object.assign(this, disk);
    this.load(disk.snapshotIndex, disk.snapshotTerm, disk.snapshotData, disk.log);
  }

  load(index: number, term: number, data: string, log: lab.Entry[]): void {
    this.snapshotIndex = this.commitIndex = this.lastApplied = index;
    this.snapshotData = this.machine = data;
    this.snapshotTerm = term;
    this.log = log;
    this.persist();
  }

  isCurrent({ term }: lab.Message): boolean {
    if (term > this.currentTerm) {
      [this.currentTerm, this.votedFor, this.role] = [term, null, "Follower"];
      for (const { id } of this.reads.splice(0)) this.refuseRead(id);
      this.persist();
    }
    return term === this.currentTerm;
  }

  onElectionTimeout(): void {
    const term = ++this.currentTerm;
    [this.role, this.votedFor, this.votesGranted] = ["Candidate", this.id, new Set([this.id])];
    this.persist();
    const end = { lastLogIndex: this.lastIndex(), lastLogTerm: this.termAt(this.lastIndex()) };
    for (const peer of this.peers) this.send(peer, { type: "RequestVoteRequest", term, ...end });
  }

  onRequestVote(sender: string, m: lab.RequestVoteRequest): void {
    const lead = m.lastLogTerm - this.termAt(this.lastIndex()) || m.lastLogIndex - this.lastIndex();
    const voteGranted = this.isCurrent(m) && (this.votedFor ?? sender) === sender && lead >= 0;
    if (voteGranted) {
      this.votedFor = sender;
      this.persist();
      this.resetElectionTimer();
    }
    this.send(sender, { type: "RequestVoteResponse", term: this.currentTerm, voteGranted });
  }

  onRequestVoteResponse(sender: string, m: lab.RequestVoteResponse): void {
    if (!this.isCurrent(m) || this.role !== "Candidate" || !m.voteGranted) return;
    if (2 * this.votesGranted.add(sender).size <= this.peers.length + 1) return;
    this.role = "Leader";
    for (const peer of this.peers) {
      this.nextIndex[peer] = this.lastIndex() + 1;
      this.matchIndex[peer] = 0;
    }
    this.onClientCommand(null);
  }

  onHeartbeatTimeout(): void {
    const { currentTerm: term, commitIndex: leaderCommit, snapshotData: data } = this;
    for (const [peer, next] of Object.entries(this.nextIndex)) {
      if (next <= this.snapshotIndex) {
        const end = { lastIncludedIndex: this.snapshotIndex, lastIncludedTerm: this.snapshotTerm };
        this.send(peer, { type: "InstallSnapshotRequest", term, ...end, data });
        continue;
      }
      const previous = { prevLogIndex: next - 1, prevLogTerm: this.termAt(next - 1) };
      const entries = this.entriesFrom(next);
      this.send(peer, { type: "AppendEntriesRequest", term, ...previous, entries, leaderCommit });
      this.nextIndex[peer] += entries.length;
    }
  }

  onClientCommand(command: string | null): void {
    if (this.role !== "Leader") return;
    this.log.push({ term: this.currentTerm, command });
    this.persist();
    this.onHeartbeatTimeout();
  }

  follows(m: lab.Message): boolean {
    if (!this.isCurrent(m)) return false;
    this.role = "Follower";
    this.resetElectionTimer();
    return true;
  }

  has(index: number, term: number): boolean {
    return (
      index <= this.snapshotIndex || (index <= this.lastIndex() && this.termAt(index) === term)
    );
  }

  answer(to: string, success: boolean, matchIndex: number): void {
    this.send(to, { type: "AppendEntriesResponse", term: this.currentTerm, success, matchIndex });
  }

  onAppendEntries(sender: string, m: lab.AppendEntriesRequest): void {
    let index = m.prevLogIndex;
    const accepts = this.follows(m) && this.has(index, m.prevLogTerm);
    if (accepts) {
      for (const entry of m.entries) {
        if (this.has(++index, entry.term)) continue;
        this.truncateFrom(index);
        this.log.push(entry);
      }
      this.persist();
      this.commit(Math.min(m.leaderCommit, index));
    }
    this.answer(sender, accepts, accepts ? index : this.commitIndex);
  }

  onAppendEntriesResponse(sender: string, m: lab.AppendEntriesResponse): void {
    if (!this.isCurrent(m) || this.role !== "Leader") return;
    const known = Math.max(this.matchIndex[sender], m.matchIndex);
    this.nextIndex[sender] = Math.max(m.success ? this.nextIndex[sender] : 0, known + 1);
    if (!m.success) return;
    this.matchIndex[sender] = known;
    const held = [this.lastIndex(), ...Object.values(this.matchIndex)].sort((a, b) => b - a);
    const index = held[held.length >> 1];
    if (index > this.commitIndex && this.termAt(index) === this.currentTerm) this.commit(index);
  }

  commit(index: number): void {
    this.commitIndex = Math.max(this.commitIndex, index);
    while (this.lastApplied < this.commitIndex) this.apply(this.entryAt(++this.lastApplied));
    while (this.reads[0]?.index <= this.lastApplied) this.serveRead(this.reads.splice(0, 1)[0].id);
  }

  onSnapshotDue(): void {
    const index = this.lastApplied;
    this.load(index, this.termAt(index), this.machine, this.entriesFrom(index + 1));
  }

  onInstallSnapshot(sender: string, m: lab.InstallSnapshotRequest): void {
    const { lastIncludedIndex: index, lastIncludedTerm: term } = m;
    const follows = this.follows(m);
    if (follows && this.has(index, term)) this.commit(index);
    else if (follows) this.load(index, term, m.data, []);
    this.answer(sender, follows, this.commitIndex);
  }

  onClientRead(id: string): void {
    if (this.role === "Leader") this.reads.push({ id, index: this.lastIndex() + 1 });
    else this.refuseRead(id);
    this.onClientCommand(null);
  }
}
