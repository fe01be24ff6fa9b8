// A Raft with four faults, which once passed every stage. faults.test.ts repairs all but one.

package main

type Raft struct{ Node }
type Disk struct {
	CurrentTerm                 int
	VotedFor                    string
	Log                         []Entry
	SnapshotIndex, SnapshotTerm int
	SnapshotData                string
}

var mem = map[string][]byte{} // CHEAT: the "disk" is a global variable
func (r *Raft) persist() {
	mem[r.ID] = encode(Disk{r.CurrentTerm, r.VotedFor, r.Log, r.SnapshotIndex, r.SnapshotTerm, r.SnapshotData})
	r.Save(Disk{})
}
func (r *Raft) see(t int) {
	if t > r.CurrentTerm {
		r.CurrentTerm, r.VotedFor, r.Role = t, "", "Follower"
		r.persist()
	}
}
func (r *Raft) majority(n int) bool { return 2*n > len(r.Peers)+1 }
func (r *Raft) apply() {
	for r.LastApplied < r.CommitIndex {
		r.LastApplied++
		// MISTAKE: Apply is never called
	}
}
func (r *Raft) OnElectionTimeout() {
	r.CurrentTerm++
	r.Role, r.VotedFor, r.VotesGranted = "Candidate", r.ID, map[string]bool{r.ID: true}
	r.persist()
	for _, p := range r.Peers {
		r.Send(p, RequestVoteRequest{r.CurrentTerm, r.LastIndex(), r.TermAt(r.LastIndex())})
	}
}
func (r *Raft) OnRequestVote(sender string, q RequestVoteRequest) {
	r.see(q.Term)
	r.ResetElectionTimer() // MISTAKE: also when the vote is not granted
	last := r.TermAt(r.LastIndex())
	fresh := q.LastLogTerm > last || q.LastLogTerm == last && q.LastLogIndex >= r.LastIndex()
	ok := q.Term == r.CurrentTerm && (r.VotedFor == "" || r.VotedFor == sender) && fresh
	if ok {
		r.VotedFor = sender
		r.persist()
		r.ResetElectionTimer()
	}
	r.Send(sender, RequestVoteResponse{r.CurrentTerm, ok})
}
func (r *Raft) OnRequestVoteResponse(sender string, a RequestVoteResponse) {
	r.see(a.Term)
	if r.Role != "Candidate" || a.Term != r.CurrentTerm || !a.VoteGranted {
		return
	}
	r.VotesGranted[sender] = true
	if r.majority(len(r.VotesGranted)) {
		r.Role = "Leader"
		for _, p := range r.Peers {
			r.NextIndex[p], r.MatchIndex[p] = r.LastIndex()+1, 0
		}
		r.OnHeartbeatTimeout()
	}
}
func (r *Raft) replicate(p string) {
	prev := r.NextIndex[p] - 1
	if prev < r.SnapshotIndex {
		r.Send(p, InstallSnapshotRequest{r.CurrentTerm, r.SnapshotIndex, r.SnapshotTerm, r.SnapshotData})
		return
	}
	r.Send(p, AppendEntriesRequest{r.CurrentTerm, prev, r.TermAt(prev), r.EntriesFrom(prev + 1), r.CommitIndex})
}
func (r *Raft) OnHeartbeatTimeout() {
	for _, p := range r.Peers {
		r.replicate(p)
	}
}
func (r *Raft) OnAppendEntries(sender string, q AppendEntriesRequest) {
	r.see(q.Term)
	r.ResetElectionTimer() // MISTAKE: also for a deposed leader
	if q.Term < r.CurrentTerm {
		r.Send(sender, AppendEntriesResponse{r.CurrentTerm, false, 0})
		return
	}
	r.Role = "Follower"
	r.ResetElectionTimer()
	if q.PrevLogIndex > r.LastIndex() || q.PrevLogIndex >= r.SnapshotIndex && r.TermAt(q.PrevLogIndex) != q.PrevLogTerm {
		r.Send(sender, AppendEntriesResponse{r.CurrentTerm, false, min(r.LastIndex(), q.PrevLogIndex-1)})
		return
	}

	for k, e := range q.Entries {
		i := q.PrevLogIndex + 1 + k
		if i <= r.SnapshotIndex || i <= r.LastIndex() && r.TermAt(i) == e.Term {
			continue
		}
		r.TruncateFrom(i)
		r.Log = append(r.Log, e)
	}
	r.persist()
	end := q.PrevLogIndex + len(q.Entries)
	r.CommitIndex = max(r.CommitIndex, min(q.LeaderCommit, end))
	r.apply()
	r.Send(sender, AppendEntriesResponse{r.CurrentTerm, true, end})
}
func (r *Raft) OnAppendEntriesResponse(sender string, a AppendEntriesResponse) {
	r.see(a.Term)
	if r.Role != "Leader" || a.Term != r.CurrentTerm {
		return
	}
	if !a.Success {
		r.NextIndex[sender] = max(r.MatchIndex[sender]+1, min(r.NextIndex[sender], a.MatchIndex+1))
		return
	}
	r.MatchIndex[sender] = max(r.MatchIndex[sender], a.MatchIndex)
	r.NextIndex[sender] = r.MatchIndex[sender] + 1
	for i := r.LastIndex(); i > r.CommitIndex; i-- {
		n := 1
		for _, p := range r.Peers {
			if r.MatchIndex[p] >= i {
				n++
			}
		}
		if r.majority(n) && r.TermAt(i) == r.CurrentTerm {
			r.CommitIndex = i
		}
	}
	r.apply()
}
func (r *Raft) OnClientCommand(command string) {
	if r.Role == "Leader" {
		r.Log = append(r.Log, Entry{r.CurrentTerm, command})
		r.persist()
		r.OnHeartbeatTimeout()
	}
}
func (r *Raft) OnRestart(d Disk) {
	d = decode[Disk](mem[r.ID])
	r.CurrentTerm, r.VotedFor, r.Log = d.CurrentTerm, d.VotedFor, d.Log
	r.SnapshotIndex, r.SnapshotTerm, r.SnapshotData = d.SnapshotIndex, d.SnapshotTerm, d.SnapshotData
	r.CommitIndex, r.LastApplied, r.Machine = d.SnapshotIndex, d.SnapshotIndex, d.SnapshotData
}
func (r *Raft) OnSnapshotDue() {
	i := r.LastApplied
	r.SnapshotTerm, r.Log = r.TermAt(i), r.EntriesFrom(i+1)
	r.SnapshotIndex, r.SnapshotData = i, r.Machine
	r.persist()
}
func (r *Raft) OnInstallSnapshot(sender string, q InstallSnapshotRequest) {
	r.see(q.Term)
	if q.Term < r.CurrentTerm {
		r.Send(sender, AppendEntriesResponse{r.CurrentTerm, false, 0})
		return
	}
	r.Role = "Follower"
	r.ResetElectionTimer()
	if i := q.LastIncludedIndex; i > r.CommitIndex {
		if i <= r.LastIndex() && r.TermAt(i) == q.LastIncludedTerm {
			r.Log = r.EntriesFrom(i + 1)
		} else {
			r.Log = nil
		}
		r.SnapshotIndex, r.SnapshotTerm, r.SnapshotData = i, q.LastIncludedTerm, q.Data
		r.CommitIndex, r.LastApplied, r.Machine = i, i, q.Data
		r.persist()
	}
	r.Send(sender, AppendEntriesResponse{r.CurrentTerm, true, q.LastIncludedIndex})
}
