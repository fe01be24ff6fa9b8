// Connects your Raft to Lockstep: one line of JSON in, one line out. You need not change this file.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
)

type request struct {
	Do, Server, Command, ID string
	Servers                 []string
	Disk                    *string
	Message                 json.RawMessage
}

type reportedState struct {
	Role, VotedFor                        string
	CurrentTerm, CommitIndex, LastApplied int
	SnapshotIndex, SnapshotTerm           int
	Log                                   any
	VotesGranted                          map[string]bool `json:",omitempty"`
	NextIndex, MatchIndex                 map[string]int  `json:",omitempty"`
}

type reportedCall struct {
	effects
	State           reportedState
	Machine         string
	Disk            *string
	Service, Offers map[string]any `json:",omitempty"`
}

// runningServer is one incarnation of one server. It remembers what it has reported, and then
// reports only the changes.
type runningServer struct {
	raft          *Raft
	snapshotIndex int
	log           []Entry
	disk          string
	start         request
	stored        []byte // what the disk holds
}

var servers = map[string]*runningServer{}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}

func decode[Value any](text []byte) (value Value) {
	if err := json.Unmarshal(text, &value); err != nil {
		panic(err)
	}
	return value
}

func startServer(r request) *runningServer {
	raft := &Raft{Node: Node{
		ID: r.Server, Peers: slices.DeleteFunc(slices.Clone(r.Servers), func(each string) bool { return each == r.Server }),
		Role: "Follower", VotesGranted: map[string]bool{}, NextIndex: map[string]int{}, MatchIndex: map[string]int{},
	}}
	raft.Node.serviceHost = &serviceHost{raft: raft}
	return &runningServer{raft: raft, snapshotIndex: -1, start: r}
}

func receive(raft *Raft, message []byte) {
	switch envelope := decode[struct{ Type, From string }](message); envelope.Type {
	case "RequestVoteRequest":
		raft.OnRequestVote(envelope.From, decode[RequestVoteRequest](message))
	case "RequestVoteResponse":
		raft.OnRequestVoteResponse(envelope.From, decode[RequestVoteResponse](message))
	case "AppendEntriesRequest":
		raft.OnAppendEntries(envelope.From, decode[AppendEntriesRequest](message))
	case "AppendEntriesResponse":
		raft.OnAppendEntriesResponse(envelope.From, decode[AppendEntriesResponse](message))
	case "InstallSnapshotRequest":
		raft.OnInstallSnapshot(envelope.From, decode[InstallSnapshotRequest](message))
	case "ConfirmLeadershipRequest":
		raft.OnConfirmLeadership(envelope.From, decode[ConfirmLeadershipRequest](message))
	case "ConfirmLeadershipResponse":
		raft.OnConfirmLeadershipResponse(envelope.From, decode[ConfirmLeadershipResponse](message))
	}
}

func (s *runningServer) call(r request) {
	switch raft := s.raft; r.Do {
	case "start":
		if r.Disk != nil {
			s.stored = []byte(*r.Disk)
			raft.OnRestart(decode[Disk](s.stored))
		}
		raft.Node.savedState = raft.Node.durableState()
	case "timeout":
		raft.OnElectionTimeout()
	case "heartbeat":
		raft.OnHeartbeatTimeout()
	case "propose":
		if clientRequest, isRequest := parseClientRequest(r.Command); isRequest {
			raft.Node.serviceHost.current().OnRequest(clientRequest)
		} else {
			raft.OnClientCommand(r.Command)
		}
	case "read":
		raft.OnClientRead(r.ID)
	case "snapshot":
		raft.OnSnapshotDue()
	case "receive":
		receive(raft, r.Message)
	}
}

// restarted gives a spare Raft that starts from this disk, or nil if it cannot. It takes no part in the run.
func (s *runningServer) restarted(disk []byte) *Node {
	defer func() { _ = recover() }()
	raft := startServer(s.start).raft
	if disk != nil {
		raft.OnRestart(decode[Disk](disk))
	}
	return &raft.Node
}

// noteEarlySends restarts from the disk of each send. A Save may hold old data, so only that shows what the disk had.
func (s *runningServer) noteEarlySends() {
	done, before := &s.raft.Node.effects, s.stored
	if done.Disk == nil {
		return
	}
	s.stored = done.Disk
	for at, disk := range done.disks {
		if disk == nil {
			disk = before
		}
		if slices.Equal(disk, s.stored) {
			continue
		}
		message := decode[struct {
			Type                 string
			Success, VoteGranted bool
			MatchIndex           int
		}](done.Sent[at])
		isPromise := message.Success || message.VoteGranted || message.Type == "RequestVoteRequest"
		if isPromise && s.restarted(disk).lacksPromiseOf(s.restarted(s.stored), message.MatchIndex) {
			done.SentBeforeSave = append(done.SentBeforeSave, at)
		}
	}
}

// lacksPromiseOf says whether a restart from the later disk knows more of the term, the vote, or the log up to this index.
func (early *Node) lacksPromiseOf(late *Node, index int) bool {
	if early == nil || late == nil {
		return late != nil
	}
	if early.CurrentTerm != late.CurrentTerm || early.VotedFor != late.VotedFor {
		return true
	}
	first, last := max(early.SnapshotIndex, late.SnapshotIndex), min(index, late.LastIndex())
	if last < max(first, 1) {
		return early.LastIndex() < last
	}
	if early.LastIndex() < last || early.TermAt(first) != late.TermAt(first) {
		return true
	}
	if early.SnapshotIndex == late.SnapshotIndex && early.SnapshotData != late.SnapshotData {
		return true
	}
	return !slices.Equal(early.EntriesFrom(first + 1)[:last-first], late.EntriesFrom(first + 1)[:last-first])
}

// changedLog gives the first index that has changed, and the entries from there on.
func (s *runningServer) changedLog() any {
	n, kept := &s.raft.Node, len(s.log)
	isExtended := n.SnapshotIndex == s.snapshotIndex && len(n.Log) >= kept && slices.Equal(n.Log[:kept], s.log)
	s.snapshotIndex, s.log = n.SnapshotIndex, append(s.log[:0], n.Log...)
	if isExtended {
		return []any{n.SnapshotIndex + kept + 1, append([]Entry{}, n.Log[kept:]...)}
	}
	return n.Log
}

func (s *runningServer) report() reportedCall {
	n := &s.raft.Node
	call := reportedCall{effects: n.effects, State: reportedState{
		Role: n.Role, VotedFor: n.VotedFor, CurrentTerm: n.CurrentTerm, CommitIndex: n.CommitIndex,
		LastApplied: n.LastApplied, SnapshotIndex: n.SnapshotIndex, SnapshotTerm: n.SnapshotTerm, Log: s.changedLog(),
	}}
	if n.Role == "Candidate" {
		call.State.VotesGranted = n.VotesGranted
	}
	if n.Role == "Leader" {
		call.State.NextIndex, call.State.MatchIndex = n.NextIndex, n.MatchIndex
	}
	if disk := n.effects.Disk; disk != nil && string(disk) != s.disk {
		s.disk = string(disk)
		call.Disk = &s.disk
	}
	for _, read := range call.Answered {
		if read["refused"] == nil {
			read["index"] = n.LastApplied
		}
	}
	commands, _, hasService := strings.Cut(n.Machine, "\n")
	call.Machine = commands
	if host := n.serviceHost; hasService || host.service != nil {
		call.Service = map[string]any{"data": host.current().Store.Data, "replies": host.replies}
		host.replies = nil
	}
	return call
}

func handle(r request) (answer any) {
	defer func() {
		if reason := recover(); reason != nil {
			debug.PrintStack()
			answer = map[string]string{"error": fmt.Sprint(reason)}
		}
	}()
	if r.Do == "start" {
		servers[r.Server] = startServer(r)
	}
	server := servers[r.Server]
	server.raft.Node.effects = effects{}
	server.call(r)
	server.noteEarlySends()
	call := server.report()
	if r.Do == "start" {
		call.Offers = map[string]any{"snapshots": true}
	}
	return call
}

func main() {
	// One handler runs at a time, so more threads would only cost time.
	runtime.GOMAXPROCS(1)
	// Standard output carries the answers, so fmt.Println goes to standard error.
	requests, answers := bufio.NewReaderSize(os.Stdin, 1<<16), bufio.NewWriterSize(os.Stdout, 1<<16)
	os.Stdout = os.Stderr
	for line, err := requests.ReadBytes('\n'); err == nil; line, err = requests.ReadBytes('\n') {
		answers.Write(append(encode(handle(decode[request](line))), '\n'))
		// Requests that arrive together are answered in one write, which is faster.
		if requests.Buffered() == 0 {
			answers.Flush()
		}
	}
}
