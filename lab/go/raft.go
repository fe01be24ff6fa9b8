// Your Raft. node.go has its state and helpers. Each handler names a chapter of the book, which
// `lockstep explore` opens, and a section (§) of the extended Raft paper. The book's page "Raft on
// one page" has the rules. A message with a later term always makes you a follower of that term.
// What you print appears beside the moves of a failure.

package main

type Raft struct {
	Node
}

// Disk is what survives a restart. Add what else must, with capital first letters.
type Disk struct {
	CurrentTerm int
}

// Chapter 3; §5.2. The election timer has elapsed. A leader never gets this call.
func (r *Raft) OnElectionTimeout() {
}

// Chapters 3 and 5; §5.2, §5.4.1. Send a response also if you reject the request.
func (r *Raft) OnRequestVote(sender string, request RequestVoteRequest) {
}

// Chapter 3; §5.2. The response may be from an earlier election.
func (r *Raft) OnRequestVoteResponse(sender string, response RequestVoteResponse) {
}

// Chapter 6b; §5.2, §5.3. Only a leader gets this call. Send each peer what it
// lacks, because earlier messages may be lost.
func (r *Raft) OnHeartbeatTimeout() {
}

// Chapter 6b; §5.2, §5.3.
func (r *Raft) OnAppendEntries(sender string, request AppendEntriesRequest) {
}

// Chapters 6 and 6b; §5.3, §5.4.2.
func (r *Raft) OnAppendEntriesResponse(sender string, response AppendEntriesResponse) {
}

// Chapter 4; §5.3. Any server may get this call. Only a leader accepts the command.
func (r *Raft) OnClientCommand(command string) {
}

// Chapter 7; Figure 2. This server is new, and gets what it last gave to Save.
func (r *Raft) OnRestart(disk Disk) {
}

// Chapter 7b; §7. Keep Machine as SnapshotData, and drop the entries up to LastApplied.
func (r *Raft) OnSnapshotDue() {
}

// Chapter 7b; §7. The snapshot comes in one piece. Answer with an AppendEntriesResponse.
func (r *Raft) OnInstallSnapshot(sender string, request InstallSnapshotRequest) {
}

// Chapter 9; §8. Any server may get this call, also twice with one id. Call ServeRead or
// RefuseRead, now or in a later handler.
func (r *Raft) OnClientRead(id string) {
}

// Chapter 9; §8. The paper confirms a leader with heartbeats, and the lab with this request.
func (r *Raft) OnConfirmLeadership(sender string, request ConfirmLeadershipRequest) {
}

// Chapter 9; §8. The response may be older than the reads that wait.
func (r *Raft) OnConfirmLeadershipResponse(sender string, response ConfirmLeadershipResponse) {
}
