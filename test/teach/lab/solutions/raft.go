// A solution of the lab. It replicates only at heartbeats, and goes back one entry at each
// rejection.

package main

type Raft struct {
	Node
	round int
	reads []waitingRead
}

type waitingRead struct {
	id          string
	round       int
	confirmedBy map[string]bool
}

type Disk struct {
	Term, SnapshotIndex, SnapshotTerm int
	Vote, Data                        string
	Log                               []Entry
}

func (r *Raft) persist() {
	r.Save(Disk{r.CurrentTerm, r.SnapshotIndex, r.SnapshotTerm, r.VotedFor, r.SnapshotData, r.Log})
}

func (r *Raft) OnRestart(disk Disk) {
	r.CurrentTerm, r.VotedFor = disk.Term, disk.Vote
	r.load(disk.SnapshotIndex, disk.SnapshotTerm, disk.Data, disk.Log)
}

func (r *Raft) load(index, term int, data string, log []Entry) {
	r.SnapshotIndex, r.SnapshotTerm, r.SnapshotData, r.Log = index, term, data, log
	r.CommitIndex, r.LastApplied, r.Machine = index, index, data
	r.persist()
}

func (r *Raft) isCurrent(term int) bool {
	if term > r.CurrentTerm {
		r.CurrentTerm, r.VotedFor, r.Role = term, "", "Follower"
		r.reads = nil
		r.persist()
	}
	return term == r.CurrentTerm
}

func (r *Raft) OnElectionTimeout() {
	r.CurrentTerm++
	r.Role, r.VotedFor, r.VotesGranted = "Candidate", r.ID, map[string]bool{r.ID: true}
	r.persist()
	for _, peer := range r.Peers {
		r.Send(peer, RequestVoteRequest{r.CurrentTerm, r.LastIndex(), r.TermAt(r.LastIndex())})
	}
}

func (r *Raft) OnRequestVote(sender string, m RequestVoteRequest) {
	term := r.TermAt(r.LastIndex())
	isUpToDate := m.LastLogTerm > term || m.LastLogTerm == term && m.LastLogIndex >= r.LastIndex()
	grants := r.isCurrent(m.Term) && (r.VotedFor == "" || r.VotedFor == sender) && isUpToDate
	if grants {
		r.VotedFor = sender
		r.persist()
		r.ResetElectionTimer()
	}
	r.Send(sender, RequestVoteResponse{r.CurrentTerm, grants})
}

func (r *Raft) OnRequestVoteResponse(sender string, m RequestVoteResponse) {
	if !r.isCurrent(m.Term) || r.Role != "Candidate" || !m.VoteGranted {
		return
	}
	if r.VotesGranted[sender] = true; 2*len(r.VotesGranted) > len(r.Peers)+1 {
		r.Role = "Leader"
		for _, peer := range r.Peers {
			r.NextIndex[peer], r.MatchIndex[peer] = r.LastIndex()+1, 0
		}
	}
}

func (r *Raft) OnHeartbeatTimeout() {
	for peer, next := range r.NextIndex {
		if next <= r.SnapshotIndex {
			r.Send(peer, InstallSnapshotRequest{r.CurrentTerm, r.SnapshotIndex, r.SnapshotTerm, r.SnapshotData})
		} else {
			r.Send(peer, AppendEntriesRequest{r.CurrentTerm, next - 1, r.TermAt(next - 1), r.EntriesFrom(next), r.CommitIndex})
		}
		if len(r.reads) > 0 {
			r.Send(peer, ConfirmLeadershipRequest{r.CurrentTerm, r.round})
		}
	}
}

func (r *Raft) OnClientCommand(command string) {
	if r.Role == "Leader" {
		r.Log = append(r.Log, Entry{r.CurrentTerm, command})
		r.persist()
	}
}

func (r *Raft) follows(term int) bool {
	if r.isCurrent(term) {
		r.Role = "Follower"
		r.ResetElectionTimer()
	}
	return term == r.CurrentTerm
}

func (r *Raft) has(index, term int) bool {
	return index <= r.SnapshotIndex || index <= r.LastIndex() && r.TermAt(index) == term
}

func (r *Raft) OnAppendEntries(sender string, m AppendEntriesRequest) {
	index := m.PrevLogIndex
	accepts := r.follows(m.Term) && r.has(index, m.PrevLogTerm)
	if accepts {
		for _, entry := range m.Entries {
			if index++; !r.has(index, entry.Term) {
				r.TruncateFrom(index)
				r.Log = append(r.Log, entry)
			}
		}
		r.persist()
		r.commit(min(m.LeaderCommit, index))
	}
	r.Send(sender, AppendEntriesResponse{r.CurrentTerm, accepts, index})
}

func (r *Raft) OnAppendEntriesResponse(sender string, m AppendEntriesResponse) {
	if !r.isCurrent(m.Term) || r.Role != "Leader" {
		return
	}
	if !m.Success {
		r.NextIndex[sender] = max(r.NextIndex[sender]-1, r.MatchIndex[sender]+1)
		return
	}
	r.MatchIndex[sender] = max(r.MatchIndex[sender], m.MatchIndex)
	r.NextIndex[sender] = r.MatchIndex[sender] + 1
	for index := r.LastIndex(); index > r.CommitIndex && r.TermAt(index) == r.CurrentTerm; index-- {
		copies := 1
		for _, match := range r.MatchIndex {
			if match >= index {
				copies++
			}
		}
		if 2*copies > len(r.Peers)+1 {
			r.commit(index)
		}
	}
	r.serveReads()
}

func (r *Raft) commit(index int) {
	for r.CommitIndex = max(r.CommitIndex, index); r.LastApplied < r.CommitIndex; r.LastApplied++ {
		r.Apply(r.EntryAt(r.LastApplied + 1))
	}
}

func (r *Raft) OnSnapshotDue() {
	r.load(r.LastApplied, r.TermAt(r.LastApplied), r.Machine, r.EntriesFrom(r.LastApplied+1))
}

func (r *Raft) OnInstallSnapshot(sender string, m InstallSnapshotRequest) {
	follows := r.follows(m.Term)
	if follows && !r.has(m.LastIncludedIndex, m.LastIncludedTerm) {
		r.load(m.LastIncludedIndex, m.LastIncludedTerm, m.Data, nil)
	}
	r.Send(sender, AppendEntriesResponse{r.CurrentTerm, follows, m.LastIncludedIndex})
}

func (r *Raft) OnClientRead(id string) {
	if r.Role != "Leader" {
		r.RefuseRead(id)
		return
	}
	r.round++
	r.reads = append(r.reads, waitingRead{id, r.round, map[string]bool{r.ID: true}})
	for _, peer := range r.Peers {
		r.Send(peer, ConfirmLeadershipRequest{r.CurrentTerm, r.round})
	}
}

func (r *Raft) OnConfirmLeadership(sender string, m ConfirmLeadershipRequest) {
	if r.follows(m.Term) {
		r.Send(sender, ConfirmLeadershipResponse{r.CurrentTerm, m.Round})
	}
}

func (r *Raft) OnConfirmLeadershipResponse(sender string, m ConfirmLeadershipResponse) {
	if !r.isCurrent(m.Term) {
		return
	}
	for _, read := range r.reads {
		if read.round <= m.Round {
			read.confirmedBy[sender] = true
		}
	}
	r.serveReads()
}

func (r *Raft) serveReads() {
	for len(r.reads) > 0 && 2*len(r.reads[0].confirmedBy) > len(r.Peers)+1 && r.TermAt(r.CommitIndex) == r.CurrentTerm {
		r.ServeRead(r.reads[0].id)
		r.reads = r.reads[1:]
	}
}
