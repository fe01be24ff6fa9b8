package main

import (
	"fmt"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

const (
	follower  = "Follower"
	candidate = "Candidate"
	leader    = "Leader"
)

// recorder turns what is seen of one server into events. It holds what the trace has shown
// of the server so far, so that an event names only what changed.
//
// A recorder is copied before each step and the copy kept only once the step is durable:
// a server that dies before that has, for all the others know, never taken the step.
type recorder struct {
	id      uint64
	seq     int
	term    uint64
	vote    uint64
	role    string
	commit  uint64
	applied uint64
	log     []traceEntry
	peers   map[uint64]peerIndexes
	events  []*traceEvent
}

func newRecorder(id uint64) recorder { return recorder{id: id, role: follower} }

func serverName(id uint64) string { return fmt.Sprintf("s%d", id) }

// voteName is votedFor as the trace has it: nil for nobody.
func voteName(vote uint64) any {
	if vote == raft.None {
		return nil
	}
	return serverName(vote)
}

// event begins the next event of this server.
func (r *recorder) event(action string) *traceEvent {
	r.seq++
	event := &traceEvent{Server: serverName(r.id), Seq: r.seq, Action: action}
	r.events = append(r.events, event)
	return event
}

func change(event *traceEvent, variable string, value any) {
	if event.Changed == nil {
		event.Changed = map[string]any{}
	}
	event.Changed[variable] = value
}

// showTermVoteAndRole adds to the event those of the three that changed.
func (r *recorder) showTermVoteAndRole(event *traceEvent, status *raft.BasicStatus) {
	role := r.roleIn(status)
	if status.Term != r.term {
		change(event, "currentTerm", status.Term)
	}
	if status.Vote != r.vote {
		change(event, "votedFor", voteName(status.Vote))
	}
	if role != r.role {
		change(event, "role", role)
	}
	r.term, r.vote, r.role = status.Term, status.Vote, role
}

// roleIn is the role the trace shows for a status. A candidate that gives up within its own
// term, rejected by a majority or probing for a pre-vote, keeps the role in the trace: the
// spec has no action for that, and a candidate that keeps still does nothing it forbids.
func (r *recorder) roleIn(status *raft.BasicStatus) string {
	switch {
	case status.RaftState == raft.StateLeader:
		return leader
	case status.RaftState == raft.StateCandidate:
		return candidate
	case r.role == candidate && status.Lead == raft.None && status.Term == r.term:
		return candidate
	default:
		return follower
	}
}

func (r *recorder) showCommit(event *traceEvent, status *raft.BasicStatus) {
	if status.Commit != r.commit {
		change(event, "commitIndex", status.Commit)
		r.commit = status.Commit
	}
}

// showEntries adds to the event that the log now ends with these entries, from the index
// of the first of them on.
func (r *recorder) showEntries(event *traceEvent, entries []pb.Entry) {
	if len(entries) == 0 {
		return
	}
	from := entries[0].Index
	kept := min(from-1, uint64(len(r.log)))
	added := toTraceEntries(entries, r.termAt(from-1))
	r.log = append(r.log[:kept:kept], added...)
	change(event, "log", []any{from, added})
}

// toTraceEntries converts entries; termBefore is the term of the entry before them.
func toTraceEntries(entries []pb.Entry, termBefore uint64) []traceEntry {
	converted := make([]traceEntry, 0, len(entries))
	for i := range entries {
		converted = append(converted, traceEntry{Term: entries[i].Term, Command: commandOf(&entries[i], termBefore)})
		termBefore = entries[i].Term
	}
	return converted
}

// commandOf is what an entry holds; nil for the empty entry of a new leader, which is the first
// of its term. Any other empty entry was a change of the members that raft rejected.
func commandOf(entry *pb.Entry, termBefore uint64) *string {
	change, err := changeOf(entry)
	switch {
	case err != nil:
		panic(err)
	case change != nil && len(change.Context) == 0:
		// Each such entry has a name of its own, since each may stand for another configuration.
		return pointer(fmt.Sprintf("end of the joint phase %d:%d", entry.Term, entry.Index))
	case change != nil:
		return pointer(string(change.Context))
	case len(entry.Data) > 0:
		return pointer(string(entry.Data))
	case entry.Term == termBefore:
		return pointer("rejected change")
	default:
		return nil
	}
}

func (r *recorder) lastIndex() uint64 { return uint64(len(r.log)) }

// termAt is the term of the entry at an index; 0 where there is none.
func (r *recorder) termAt(index uint64) uint64 {
	if index == 0 || index > r.lastIndex() {
		return 0
	}
	return r.log[index-1].Term
}

// send adds a message to the event and gives its id.
func (r *recorder) send(event *traceEvent, to, term uint64, message traceMessage) string {
	message.ID = fmt.Sprintf("%s:%d:%d", event.Server, event.Seq, len(event.Sent)+1)
	message.From, message.To, message.Term = event.Server, serverName(to), term
	event.Sent = append(event.Sent, message)
	return message.ID
}

// apply records that the host applied the committed entries up to index.
func (r *recorder) apply(index uint64) {
	event := r.event("Apply")
	event.Index = index
	change(event, "lastApplied", index)
	r.applied = index
}

// restart records what a server came back with.
func (r *recorder) restart(status *raft.BasicStatus, entries []pb.Entry) {
	event := r.event("Restart")
	change(event, "currentTerm", status.Term)
	change(event, "votedFor", voteName(status.Vote))
	r.log = toTraceEntries(entries, 0)
	change(event, "log", []any{1, r.log})
	if r.role != follower {
		change(event, "role", follower)
	}
	if r.commit != 0 {
		change(event, "commitIndex", 0)
	}
	if r.applied != 0 {
		change(event, "lastApplied", 0)
	}
	r.term, r.vote, r.role, r.commit, r.applied = status.Term, status.Vote, follower, 0, 0
}
