// Connects your Raft to Lockstep: one line of JSON in, one line out. docs/reference/adapters.md has the protocol.
//
// Try it as it is:  go build -o adapter adapter.go && npx lockstep fuzz --exec ./adapter --servers 1
// Then replace the inside of server with calls of your Raft, and leave out --servers.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
)

type fields = map[string]any

// Add the offers of docs/reference/adapters.md one by one: snapshots, members, handover, reads, ticks and more.
// Turn storageFails on once each write and load of your Raft goes through useStorage.
// With pre-votes, turn preVotes on, and stickyLeader if a server that hears its leader rejects them.
// With writesLater, add stalledDisks. With members, add answersChanges. List any witnesses, as in ["s3"].
var offers = fields{"seed": true, "longSeries": true, "storageFails": false, "preVotes": false, "stickyLeader": false, "witnesses": []string{}}

// stopped is the panic of a server that stops, because its storage has failed.
type stopped struct{}

type call struct {
	Do, Server, Command string
	Servers             []string
	Seed                int64
	Disk                disk
	Message             json.RawMessage
}

type entry struct {
	Term    int
	Command string
}

type disk struct {
	CurrentTerm int
	VotedFor    string
	Log         []entry
}

// server is a stand-in that works only in a cluster of one.
// Use no clock, no goroutine and no random number but from the seed.
type server struct {
	name, role   string
	peers        []string
	durable      disk
	commitIndex  int
	sent         []fields
	storageFails bool
}

// start gets an empty disk at a first start. After a crash, keep nothing but the disk.
func start(r call) *server {
	s := &server{name: r.Server, role: "Follower", durable: r.Disk}
	for _, each := range r.Servers {
		if each != s.name {
			s.peers = append(s.peers, each)
		}
	}
	return s
}

// useStorage comes before each write or load. Give your Raft its own error here, and stop only if it does.
func (s *server) useStorage() {
	if s.storageFails {
		s.storageFails = false
		panic(stopped{})
	}
}

func (s *server) electionTimeout() {
	s.useStorage()
	s.durable.CurrentTerm++
	s.durable.VotedFor, s.role = s.name, "Candidate"
	if len(s.peers) == 0 {
		s.role = "Leader"
	}
	lastIndex, lastTerm := len(s.durable.Log), 0
	if lastIndex > 0 {
		lastTerm = s.durable.Log[lastIndex-1].Term
	}
	// A message may also have a field "wire" with your own encoding. It comes back unchanged.
	for _, peer := range s.peers {
		s.sent = append(s.sent, fields{
			"type": "RequestVoteRequest", "from": s.name, "to": peer, "term": s.durable.CurrentTerm,
			"lastLogIndex": lastIndex, "lastLogTerm": lastTerm,
		})
	}
}

func (s *server) heartbeatTimeout() {
	// Let your leader send its heartbeats.
}

func (s *server) receive(message json.RawMessage) {
	// Give the message to your Raft.
}

func (s *server) propose(command string) {
	if s.role == "Leader" {
		s.useStorage()
		s.durable.Log = append(s.durable.Log, entry{s.durable.CurrentTerm, command})
		s.commitIndex = len(s.durable.Log)
	}
}

// answer gives the state after a call, what the call sent, and what is durable.
func (s *server) answer() fields {
	sent := s.sent
	s.sent = nil
	return fields{"sent": sent, "disk": s.durable, "state": fields{
		"currentTerm": s.durable.CurrentTerm, "votedFor": s.durable.VotedFor, "log": s.durable.Log,
		"role": s.role, "commitIndex": s.commitIndex,
	}}
}

var servers = map[string]*server{}

// listPlaces says where a panic comes from. With --keep-going, each place gets its own row.
func listPlaces() (text string) {
	callers := make([]uintptr, 6)
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers)])
	for at, more := frames.Next(); more; at, more = frames.Next() {
		if !strings.HasPrefix(at.Function, "runtime.") {
			text += fmt.Sprintf("\n  at %s (%s:%d)", at.Function, at.File, at.Line)
		}
	}
	return text
}

func handle(r call) (answer fields) {
	defer func() {
		if reason := recover(); reason == (stopped{}) {
			answer = fields{"stopped": true}
		} else if reason != nil {
			debug.PrintStack()
			answer = fields{"error": fmt.Sprint(reason) + listPlaces()}
		}
	}()
	s := servers[r.Server]
	switch r.Do {
	case "start":
		servers[r.Server] = start(r)
		answer = servers[r.Server].answer()
		answer["offers"] = offers
		return answer
	case "timeout":
		s.electionTimeout()
	case "heartbeat":
		s.heartbeatTimeout()
	case "receive":
		s.receive(r.Message)
	case "propose":
		s.propose(r.Command)
	case "failStorage":
		s.storageFails = true
	default:
		panic("the adapter does not handle " + r.Do + " yet")
	}
	return s.answer()
}

func main() {
	// Standard output carries the answers, so fmt.Println goes to standard error.
	calls, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr
	for {
		var r call
		err := calls.Decode(&r)
		if err == io.EOF {
			return
		}
		if err == nil {
			err = answers.Encode(handle(r))
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
