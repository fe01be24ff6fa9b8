// The state, messages and helpers that your Raft builds on. You need not change this file.

package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

type Entry struct {
	Term    int
	Command string // "" in an empty entry, the no-op of chapter 6
}

type RequestVoteRequest struct {
	Term         int
	LastLogIndex int
	LastLogTerm  int
}

type RequestVoteResponse struct {
	Term        int
	VoteGranted bool
}

type AppendEntriesRequest struct {
	Term         int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      []Entry
	LeaderCommit int
}

type AppendEntriesResponse struct {
	Term    int
	Success bool
	// The paper's caller knows which request a response belongs to. Here the response must say it.
	// On success: the last index that the request covered. On rejection: any conflict hint that you
	// like, such as the book's lastLogIndex. A conflict hint may lower the leader's NextIndex, and
	// never changes its MatchIndex.
	MatchIndex int
}

type InstallSnapshotRequest struct {
	Term              int
	LastIncludedIndex int
	LastIncludedTerm  int
	Data              string
}

// ConfirmLeadershipRequest is for reads: a leader asks a peer whether it is still in the leader's term.
type ConfirmLeadershipRequest struct {
	Term  int
	Round int // any number that you like
}

type ConfirmLeadershipResponse struct {
	Term  int
	Round int // says which request this answers
}

type Node struct {
	ID            string
	Peers         []string
	Role          string // "Follower", "Candidate" or "Leader"
	CurrentTerm   int
	VotedFor      string  // "" for nobody
	Log           []Entry // the entries after the snapshot; the first entry of all has index 1
	CommitIndex   int
	LastApplied   int
	VotesGranted  map[string]bool // of a candidate
	NextIndex     map[string]int  // of a leader, by peer
	MatchIndex    map[string]int
	SnapshotIndex int
	SnapshotTerm  int
	SnapshotData  string
	Machine       string // the state machine as a string; set it only to load a snapshot
	effects       effects
	serviceHost   *serviceHost
	savedState    durableState
	savedText     []byte
}

// durableState changes whenever the term, the vote or the log does.
type durableState struct {
	term, lastIndex, lastTerm int
	votedFor                  string
}

func (n *Node) durableState() durableState {
	return durableState{n.CurrentTerm, n.LastIndex(), n.TermAt(n.LastIndex()), n.VotedFor}
}

// effects is what one call did, for the adapter.
type effects struct {
	Sent       []json.RawMessage `json:",omitempty"`
	Applied    []Entry
	Answered   []map[string]any `json:",omitempty"`
	TimerReset bool
	Disk       []byte `json:"-"`
	// For each message in Sent: what watch gave.
	watched        []func() bool
	SentBeforeSave []int `json:",omitempty"`
	// For each message in Sent: the last Save of this call before it.
	disks [][]byte
}

func (n *Node) LastIndex() int { return n.SnapshotIndex + len(n.Log) }

// TermAt gives the term of an entry, also of the last one in the snapshot. It is 0 for index 0.
func (n *Node) TermAt(index int) int {
	if index == n.SnapshotIndex {
		return n.SnapshotTerm
	}
	return n.EntryAt(index).Term
}

func (n *Node) EntryAt(index int) Entry { return n.Log[n.place(index, n.LastIndex())] }

func (n *Node) EntriesFrom(index int) []Entry {
	return slices.Clone(n.Log[n.place(index, n.LastIndex()+1):])
}

// TruncateFrom removes this entry and all after it.
func (n *Node) TruncateFrom(index int) { n.Log = n.Log[:n.place(index, n.LastIndex()+1)] }

// Send lets a message leave at once, so save first what it promises. It may be lost, repeated or delayed.
func (n *Node) Send(to string, message any) {
	value := reflect.Indirect(reflect.ValueOf(message))
	n.effects.watched = append(n.effects.watched, n.watch(value.Interface()))
	n.effects.disks = append(n.effects.disks, n.effects.Disk)
	kind, fields := value.Type().Name(), encode(message)[1:]
	n.effects.Sent = append(n.effects.Sent, fmt.Appendf(nil, `{"type":%q,"from":%q,"to":%q,%s`, kind, n.ID, to, fields))
}

func (n *Node) ResetElectionTimer() { n.effects.TimerReset = true }

// Apply gives an entry to the state machine. You raise LastApplied.
func (n *Node) Apply(entry Entry) {
	n.effects.Applied = append(n.effects.Applied, entry)
	n.serviceHost.apply(entry.Command)
}

// Save replaces what the disk holds. It is stored as JSON.
func (n *Node) Save(disk Disk) {
	text := encode(disk)
	for at, wasEarly := range n.effects.watched {
		if wasEarly() && !slices.Equal(text, n.savedText) {
			n.effects.SentBeforeSave = append(n.effects.SentBeforeSave, at)
		}
	}
	n.effects.Disk, n.savedText, n.savedState = text, text, n.durableState()
}

// ServeRead answers a read, from the state machine as it is at the end of this handler.
func (n *Node) ServeRead(id string) {
	n.effects.Answered = append(n.effects.Answered, map[string]any{"id": id})
}

// RefuseRead rejects a read, so that the client asks another server.
func (n *Node) RefuseRead(id string) {
	n.effects.Answered = append(n.effects.Answered, map[string]any{"id": id, "refused": true})
}

// These let a Raft without reads compile.
func (n *Node) OnClientRead(string)                                           {}
func (n *Node) OnConfirmLeadership(string, ConfirmLeadershipRequest)          {}
func (n *Node) OnConfirmLeadershipResponse(string, ConfirmLeadershipResponse) {}

// watch gives a function that says, at a later Save, whether the disk lacked what the message promised.
func (n *Node) watch(message any) func() bool {
	index := -1
	if response, isResponse := message.(AppendEntriesResponse); isResponse && response.Success {
		index = response.MatchIndex
	}
	then, term := n.durableState(), n.termIfKnown(index)
	wasSaved := then == n.savedState
	return func() bool {
		termNow := n.termIfKnown(index)
		return !wasSaved || then.term != n.CurrentTerm || then.votedFor != n.VotedFor || termNow != -1 && termNow != term
	}
}

func (n *Node) termIfKnown(index int) int {
	if index < n.SnapshotIndex || index > n.LastIndex() {
		return -1
	}
	return n.TermAt(index)
}

func (n *Node) place(index, last int) int {
	if index <= n.SnapshotIndex || index > last {
		panic(fmt.Sprintf("no entry %d: SnapshotIndex is %d, LastIndex() is %d", index, n.SnapshotIndex, n.LastIndex()))
	}
	return index - n.SnapshotIndex - 1
}
