// Your Raft. node.go has its state and helpers. The sections are those of "In Search of an
// Understandable Consensus Algorithm (Extended Version)". Figure 2, "All Servers", applies to
// every message. What you print appears beside the moves of a failure.

package main

type Raft struct {
	Node
}

// Disk is what survives a restart. Add what else must, with capital first letters.
type Disk struct {
	CurrentTerm int
}

// §5.2; Figure 2, "Candidates". The election timer has elapsed. A leader never gets this call.
func (r *Raft) OnElectionTimeout() {
}

// §5.2 and §5.4.1; Figure 2, "RequestVote RPC".
func (r *Raft) OnRequestVote(sender string, request RequestVoteRequest) {
}

// §5.2; Figure 2, "Candidates". The response may be from an earlier election.
func (r *Raft) OnRequestVoteResponse(sender string, response RequestVoteResponse) {
}

// §5.2 and §5.3; Figure 2, "Leaders". Only a leader gets this call. Send each peer what it
// lacks, because earlier messages may be lost.
func (r *Raft) OnHeartbeatTimeout() {
}

// §5.2 and §5.3; Figure 2, "AppendEntries RPC".
func (r *Raft) OnAppendEntries(sender string, request AppendEntriesRequest) {
}

// §5.3 and §5.4.2; Figure 2, "Leaders".
func (r *Raft) OnAppendEntriesResponse(sender string, response AppendEntriesResponse) {
}

// §5.3. Any server may get this call. Only a leader accepts the command.
func (r *Raft) OnClientCommand(command string) {
}

// Figure 2, "Persistent state". This server is new, and gets what it last gave to Save.
func (r *Raft) OnRestart(disk Disk) {
}

// §7. Keep Machine as SnapshotData, and drop the entries up to LastApplied.
func (r *Raft) OnSnapshotDue() {
}

// §7; Figure 13. The snapshot comes in one piece. Answer with an AppendEntriesResponse.
func (r *Raft) OnInstallSnapshot(sender string, request InstallSnapshotRequest) {
}

// §8. Any server may get this call, also twice with one id. Call ServeRead or RefuseRead, now or
// in a later handler.
func (r *Raft) OnClientRead(id string) {
}

// §8. The paper confirms a leader with heartbeats. Here that has messages of its own.
func (r *Raft) OnConfirmLeadership(sender string, request ConfirmLeadershipRequest) {
}

// §8. The response may be older than the reads that wait.
func (r *Raft) OnConfirmLeadershipResponse(sender string, response ConfirmLeadershipResponse) {
}
