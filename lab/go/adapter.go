// Connects your Raft to Lockstep: one line of JSON in, one line out. You need not change this file.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
)

type request struct {
	Do, Server, Command string
	Servers             []string
	Disk                *Disk
	Message             json.RawMessage
}

var servers = map[string]*Raft{}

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
	}
}

func handle(r request) (answer any) {
	defer func() {
		if reason := recover(); reason != nil {
			debug.PrintStack()
			answer = map[string]string{"error": fmt.Sprint(reason)}
		}
	}()
	if r.Do == "start" {
		servers[r.Server] = &Raft{Node: Node{
			ID: r.Server, Peers: slices.DeleteFunc(r.Servers, func(each string) bool { return each == r.Server }),
			Role: "Follower", VotesGranted: map[string]bool{}, NextIndex: map[string]int{}, MatchIndex: map[string]int{},
		}}
	}
	raft := servers[r.Server]
	raft.effects = effects{}
	switch r.Do {
	case "start":
		if r.Disk != nil {
			raft.OnRestart(*r.Disk)
		}
	case "timeout":
		raft.OnElectionTimeout()
	case "heartbeat":
		raft.OnHeartbeatTimeout()
	case "propose":
		raft.OnClientCommand(r.Command)
	case "snapshot":
		raft.OnSnapshotDue()
	case "receive":
		receive(raft, r.Message)
	}
	state := raft.Node
	if state.Role != "Candidate" {
		state.VotesGranted = nil
	}
	if state.Role != "Leader" {
		state.NextIndex, state.MatchIndex = nil, nil
	}
	return struct {
		effects
		State   Node
		Machine string
		Offers  map[string]bool
	}{raft.effects, state, raft.Machine, map[string]bool{"snapshots": true}}
}

func main() {
	// Standard output carries the answers, so fmt.Println goes to standard error.
	requests, answers := json.NewDecoder(os.Stdin), os.Stdout
	os.Stdout = os.Stderr
	for r := (request{}); requests.Decode(&r) == nil; r = (request{}) {
		answers.Write(append(encode(handle(r)), '\n'))
	}
}
