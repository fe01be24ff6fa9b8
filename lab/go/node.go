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
	Command string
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
	// On success: the last index that the request covered. On refusal: any hint that you like.
	MatchIndex int
}

type InstallSnapshotRequest struct {
	Term              int
	LastIncludedIndex int
	LastIncludedTerm  int
	Data              string
}

type Node struct {
	ID            string   `json:"-"`
	Peers         []string `json:"-"`
	Role          string   // "Follower", "Candidate" or "Leader"
	CurrentTerm   int
	VotedFor      string  // "" for nobody
	Log           []Entry // the entries after the snapshot; the first entry of all has index 1
	CommitIndex   int
	LastApplied   int
	VotesGranted  map[string]bool `json:",omitempty"` // of a candidate
	NextIndex     map[string]int  `json:",omitempty"` // of a leader, by peer
	MatchIndex    map[string]int  `json:",omitempty"`
	SnapshotIndex int
	SnapshotTerm  int
	SnapshotData  string `json:"-"`
	Machine       string `json:"-"` // the state machine: all applied commands in one string
	effects       effects
}

// effects is what one call did, for the adapter.
type effects struct {
	Sent       []map[string]any
	Applied    []Entry
	TimerReset bool
	Disk       json.RawMessage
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

// Send lets a message leave after the handler. It may be lost, repeated or delayed.
func (n *Node) Send(to string, message any) {
	fields := decode[map[string]any](encode(message))
	fields["type"], fields["from"], fields["to"] = reflect.Indirect(reflect.ValueOf(message)).Type().Name(), n.ID, to
	n.effects.Sent = append(n.effects.Sent, fields)
}

func (n *Node) ResetElectionTimer() { n.effects.TimerReset = true }

// Apply gives an entry to the state machine. You raise LastApplied.
func (n *Node) Apply(entry Entry) {
	n.effects.Applied = append(n.effects.Applied, entry)
	n.Machine += entry.Command
}

// Save replaces what the disk holds. It is stored as JSON.
func (n *Node) Save(disk Disk) { n.effects.Disk = encode(disk) }

func (n *Node) place(index, last int) int {
	if index <= n.SnapshotIndex || index > last {
		panic(fmt.Sprintf("no entry %d: SnapshotIndex is %d, LastIndex() is %d", index, n.SnapshotIndex, n.LastIndex()))
	}
	return index - n.SnapshotIndex - 1
}
