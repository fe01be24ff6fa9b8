// A small Raft as somebody writes it who has read the paper, in a simulated network.
//
//	go run . TRACE SEED
package main

import (
	"math/rand"
	"os"
	"slices"
	"strconv"

	"example.com/raft/rafttrace"
)

type LogEntry struct {
	Term    int
	Command any
}

type RequestVoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }
type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}
type AppendEntriesArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm int
	Entries                                   []LogEntry
	LeaderCommit                              int
}
type AppendEntriesReply struct {
	Term    int
	Success bool
}

type Raft struct {
	me, currentTerm, votedFor, commitIndex, lastApplied int
	state                                               string
	log                                                 []LogEntry // begins with an entry at index 0
	votes                                               map[int]bool
	nextIndex, matchIndex                               map[int]int
}

// A packet is a request and, on its way back, the reply to it.
type packet struct {
	from, to int
	args     any
	reply    any
}

var peers = []int{0, 1, 2}

func newRaft(me int) *Raft {
	log := []LogEntry{{}, {Term: 1, Command: "members"}}
	return &Raft{me: me, currentTerm: 1, votedFor: -1, state: "Follower", log: log, commitIndex: 1}
}

func (rf *Raft) last() int { return len(rf.log) - 1 }

func (rf *Raft) traced() rafttrace.State {
	state := rafttrace.State{
		CurrentTerm: rf.currentTerm, VotedFor: rf.votedFor, Role: rf.state, Log: rf.log[1:],
		CommitIndex: rf.commitIndex, LastApplied: rf.lastApplied,
	}
	if rf.state == "Leader" {
		state.NextIndex, state.MatchIndex = rf.nextIndex, rf.matchIndex
	}
	return state
}

func (rf *Raft) adopt(term int) {
	if term > rf.currentTerm {
		rf.currentTerm, rf.votedFor, rf.state = term, -1, "Follower"
	}
}

func (rf *Raft) toAll(request func(peer int) any) (sent []packet) {
	for _, peer := range peers {
		if peer != rf.me {
			sent = append(sent, packet{from: rf.me, to: peer, args: request(peer)})
		}
	}
	return sent
}

func (rf *Raft) replicate(peer int) any {
	before := rf.nextIndex[peer] - 1
	return &AppendEntriesArgs{rf.currentTerm, rf.me, before, rf.log[before].Term, slices.Clone(rf.log[before+1:]), rf.commitIndex}
}

func (rf *Raft) tick() []packet {
	if rf.state == "Leader" {
		return rf.toAll(rf.replicate)
	}
	rf.currentTerm++
	rf.votedFor, rf.state, rf.votes = rf.me, "Candidate", map[int]bool{rf.me: true}
	return rf.toAll(func(int) any {
		return &RequestVoteArgs{rf.currentTerm, rf.me, rf.last(), rf.log[rf.last()].Term}
	})
}

func (rf *Raft) start(command int) []packet {
	if rf.state != "Leader" {
		return nil
	}
	rf.log = append(rf.log, LogEntry{rf.currentTerm, command})
	return rf.toAll(rf.replicate)
}

func (rf *Raft) requestVote(args *RequestVoteArgs) *RequestVoteReply {
	rf.adopt(args.Term)
	mine := rf.log[rf.last()].Term
	fresh := args.LastLogTerm > mine || args.LastLogTerm == mine && args.LastLogIndex >= rf.last()
	granted := args.Term == rf.currentTerm && fresh && (rf.votedFor == -1 || rf.votedFor == args.CandidateId)
	if granted {
		rf.votedFor = args.CandidateId
	}
	return &RequestVoteReply{rf.currentTerm, granted}
}

func (rf *Raft) appendEntries(args *AppendEntriesArgs) *AppendEntriesReply {
	rf.adopt(args.Term)
	if args.Term < rf.currentTerm {
		return &AppendEntriesReply{rf.currentTerm, false}
	}
	rf.state = "Follower"
	if args.PrevLogIndex > rf.last() || rf.log[args.PrevLogIndex].Term != args.PrevLogTerm {
		return &AppendEntriesReply{rf.currentTerm, false}
	}
	for i, entry := range args.Entries {
		index := args.PrevLogIndex + 1 + i
		if index > rf.last() || rf.log[index].Term != entry.Term {
			rf.log = append(slices.Clone(rf.log[:index]), entry)
		}
	}
	rf.commitIndex = max(rf.commitIndex, min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
	rf.lastApplied = rf.commitIndex
	return &AppendEntriesReply{rf.currentTerm, true}
}

func (rf *Raft) handleReply(p packet) []packet {
	switch reply := p.reply.(type) {
	case *RequestVoteReply:
		rf.adopt(reply.Term)
		if rf.state != "Candidate" || reply.Term != rf.currentTerm || !reply.VoteGranted {
			return nil
		}
		rf.votes[p.from] = true
		if 2*len(rf.votes) <= len(peers) {
			return nil
		}
		rf.state, rf.nextIndex, rf.matchIndex = "Leader", map[int]int{}, map[int]int{}
		for _, peer := range peers {
			rf.nextIndex[peer], rf.matchIndex[peer] = rf.last()+1, 0
		}
		return rf.toAll(rf.replicate)
	case *AppendEntriesReply:
		rf.adopt(reply.Term)
		args := p.args.(*AppendEntriesArgs)
		if rf.state != "Leader" || args.Term != rf.currentTerm || reply.Term != rf.currentTerm {
			return nil
		}
		if !reply.Success {
			rf.nextIndex[p.from] = max(rf.matchIndex[p.from], args.PrevLogIndex-1) + 1
			return nil
		}
		rf.matchIndex[p.from] = max(rf.matchIndex[p.from], args.PrevLogIndex+len(args.Entries))
		rf.nextIndex[p.from] = rf.matchIndex[p.from] + 1
		rf.matchIndex[rf.me] = rf.last()
		for index := rf.last(); index > rf.commitIndex && rf.log[index].Term == rf.currentTerm; index-- {
			held := 0
			for _, match := range rf.matchIndex {
				if match >= index {
					held++
				}
			}
			if 2*held > len(peers) {
				rf.commitIndex, rf.lastApplied = index, index
			}
		}
	}
	return nil
}

func (rf *Raft) receive(p packet) []packet {
	switch args := p.args.(type) {
	case *RequestVoteArgs:
		if p.reply == nil {
			return []packet{{rf.me, p.from, args, rf.requestVote(args)}}
		}
	case *AppendEntriesArgs:
		if p.reply == nil {
			return []packet{{rf.me, p.from, args, rf.appendEntries(args)}}
		}
	}
	return rf.handleReply(p)
}

func (p packet) content() any {
	if p.reply != nil {
		return p.reply
	}
	return p.args
}

func main() {
	seed, _ := strconv.Atoi(os.Args[2])
	random := rand.New(rand.NewSource(int64(seed)))
	trace, err := rafttrace.Open(os.Args[1], []string{"0", "1", "2"}, os.Getenv("EXECUTION"))
	if err != nil {
		panic(err)
	}
	rafts := []*Raft{newRaft(0), newRaft(1), newRaft(2)}
	for _, rf := range rafts {
		if err := trace.Initial(rf.me, rf.traced()); err != nil {
			panic(err)
		}
	}
	applied := map[int]int{}
	var network []packet
	for step := 0; step < 1500; step++ {
		rf := rafts[random.Intn(len(rafts))]
		var messages []rafttrace.Message
		var sent []packet
		switch chance := random.Intn(100); {
		case chance < 5:
			sent = rf.tick()
		case chance < 15:
			sent = rf.start(step)
		case len(network) > 0:
			at := random.Intn(min(4, len(network)))
			p := network[at]
			network = slices.Delete(network, at, at+1)
			if random.Intn(20) == 0 {
				continue
			}
			rf = rafts[p.to]
			sent = rf.receive(p)
			messages = append(messages, rafttrace.From(p.from, p.content()))
		default:
			continue
		}
		for _, p := range sent {
			messages = append(messages, rafttrace.To(p.to, p.content()))
		}
		messages = append(messages, rafttrace.Applied(rf.log[applied[rf.me]+1:rf.lastApplied+1]))
		applied[rf.me] = rf.lastApplied
		trace.StateDigest(rf.me, strconv.Itoa(rf.lastApplied))
		if err := trace.Call(rf.me, rf.traced(), messages...); err != nil {
			panic(err)
		}
		network = append(network, sent...)
	}
}
