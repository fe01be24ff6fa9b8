// Package raft is a small Raft of our own, in the interface of MIT's lab. The tests plant bugs in it.
package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"sync"
	"time"

	"standin/labrpc"
	"standin/raftapi"
	"standin/tester1"
)

const timeout = 150 * time.Millisecond

type Entry struct {
	Term    int
	Payload interface{}
}

// Log[0] stands for the snapshot, which ends at index Base.
type durable struct {
	Term, Vote, Base int
	Log              []Entry
}

type Raft struct {
	mu sync.Mutex
	durable
	snapshot        []byte
	peers           []*labrpc.ClientEnd
	persister       *tester.Persister
	me              int
	leads           bool
	commit, applied int
	next, match     []int
	deadline        time.Time
	random          *rand.Rand
}

type VoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

type VoteReply struct {
	Term        int
	VoteGranted bool
}

type AppendArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

type AppendReply struct {
	Term, Retry int
	Success     bool
}

type SnapshotArgs struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
}

type SnapshotReply struct{ Term int }

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, snapshot: persister.ReadSnapshot()}
	rf.random = rand.New(rand.NewSource(time.Now().UnixNano() + int64(me)))
	if state := persister.ReadRaftState(); len(state) == 0 {
		rf.durable = durable{Vote: -1, Log: []Entry{{}}}
	} else if err := gob.NewDecoder(bytes.NewReader(state)).Decode(&rf.durable); err != nil {
		panic(err)
	}
	rf.commit, rf.applied = rf.Base, rf.Base
	rf.wait()
	// Many solutions print, also without a newline.
	fmt.Print("started ", me)
	go rf.tick()
	go rf.apply(applyCh)
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.leads
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.leads {
		rf.Log = append(rf.Log, Entry{rf.Term, command})
		rf.save()
		rf.broadcast()
	}
	return rf.last(), rf.Term, rf.leads
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.Base {
		rf.Log, rf.Base, rf.snapshot = rf.Log[index-rf.Base:], index, snapshot
		rf.save()
	}
}

func (rf *Raft) RequestVote(args *VoteArgs, reply *VoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isFree := rf.isCurrent(args.Term) && (rf.Vote == -1 || rf.Vote == args.CandidateId)
	lastTerm := rf.termAt(rf.last())
	if isFree && (args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= rf.last()) {
		rf.Vote, reply.VoteGranted = args.CandidateId, true
		rf.save() // the vote
		rf.wait()
	}
	reply.Term = rf.Term
}

func (rf *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isCurrent := rf.isCurrent(args.Term)
	reply.Term, reply.Retry = rf.Term, rf.commit+1
	if !isCurrent {
		return
	}
	rf.wait()
	index := args.PrevLogIndex
	if index < rf.Base || index > rf.last() || rf.termAt(index) != args.PrevLogTerm {
		return
	}
	for _, entry := range args.Entries {
		if index++; index > rf.last() || rf.termAt(index) != entry.Term {
			rf.Log = append(rf.Log[:index-rf.Base], entry)
		}
	}
	rf.save() // the entries
	if args.LeaderCommit < index {
		index = args.LeaderCommit
	}
	if index > rf.commit {
		rf.commit = index
	}
	reply.Success = true
}

func (rf *Raft) InstallSnapshot(args *SnapshotArgs, reply *SnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	isCurrent := rf.isCurrent(args.Term)
	reply.Term = rf.Term
	index := args.LastIncludedIndex
	if !isCurrent || index <= rf.commit {
		return
	}
	rf.wait()
	if index <= rf.last() && rf.termAt(index) == args.LastIncludedTerm {
		rf.Log = rf.Log[index-rf.Base:]
	} else {
		rf.Log = []Entry{{Term: args.LastIncludedTerm}}
	}
	rf.Base, rf.commit, rf.snapshot = index, index, args.Data
	rf.save()
}

func (rf *Raft) last() int { return rf.Base + len(rf.Log) - 1 }

func (rf *Raft) termAt(index int) int { return rf.Log[index-rf.Base].Term }

func (rf *Raft) wait() {
	rf.deadline = time.Now().Add(timeout + time.Duration(rf.random.Int63n(int64(timeout))))
}

func (rf *Raft) save() {
	var state bytes.Buffer
	if err := gob.NewEncoder(&state).Encode(rf.durable); err != nil {
		panic(err)
	}
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

// Adopts a larger term.
func (rf *Raft) isCurrent(term int) bool {
	if term > rf.Term {
		if rf.leads {
			rf.wait()
		}
		rf.Term, rf.Vote, rf.leads = term, -1, false
		rf.save()
	}
	return term == rf.Term
}

func (rf *Raft) tick() {
	for count := 0; ; count++ {
		time.Sleep(timeout / 10)
		rf.mu.Lock()
		if rf.leads && count%4 == 0 {
			rf.broadcast()
		} else if !rf.leads && time.Now().After(rf.deadline) {
			rf.campaign()
		}
		rf.mu.Unlock()
	}
}

// Calls a peer without the lock. Then it handles the reply, if the term is still the same.
func (rf *Raft) call(peer int, method string, args, reply interface{}, replyTerm *int, handle func()) {
	term := rf.Term
	go func() {
		if !rf.peers[peer].Call("Raft."+method, args, reply) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		if rf.isCurrent(*replyTerm) && term == rf.Term {
			handle()
		}
	}()
}

func (rf *Raft) campaign() {
	rf.Term, rf.Vote = rf.Term+1, rf.me
	rf.save()
	rf.wait()
	votes := 1
	for peer := range rf.peers {
		if peer == rf.me {
			continue
		}
		reply := &VoteReply{}
		rf.call(peer, "RequestVote", &VoteArgs{rf.Term, rf.me, rf.last(), rf.termAt(rf.last())}, reply, &reply.Term, func() {
			if !reply.VoteGranted {
				return
			}
			if votes++; votes == len(rf.peers)/2+1 {
				rf.lead()
			}
		})
	}
}

func (rf *Raft) lead() {
	rf.leads, rf.next, rf.match = true, make([]int, len(rf.peers)), make([]int, len(rf.peers))
	for peer := range rf.peers {
		rf.next[peer] = rf.last() + 1
	}
	rf.broadcast()
}

func (rf *Raft) broadcast() {
	for peer := range rf.peers {
		if peer != rf.me {
			rf.replicate(peer)
		}
	}
}

func (rf *Raft) replicate(peer int) {
	previous, base, last := rf.next[peer]-1, rf.Base, rf.last()
	if previous < base {
		reply := &SnapshotReply{}
		args := &SnapshotArgs{rf.Term, base, rf.termAt(base), rf.snapshot}
		rf.call(peer, "InstallSnapshot", args, reply, &reply.Term, func() { rf.matched(peer, base) })
		return
	}
	reply := &AppendReply{}
	entries := append([]Entry{}, rf.Log[previous+1-base:]...)
	rf.call(peer, "AppendEntries", &AppendArgs{rf.Term, previous, rf.termAt(previous), rf.commit, entries}, reply, &reply.Term, func() {
		if reply.Success {
			rf.matched(peer, last)
		} else if reply.Retry <= rf.last()+1 {
			rf.next[peer] = reply.Retry
		}
	})
}

func (rf *Raft) matched(peer, index int) {
	if index > rf.match[peer] {
		rf.match[peer] = index
	}
	rf.next[peer] = rf.match[peer] + 1
	copies := 1
	for _, match := range rf.match {
		if match >= index {
			copies++
		}
	}
	if index > rf.commit && copies > len(rf.peers)/2 && rf.termAt(index) == rf.Term {
		rf.commit = index
	}
}

func (rf *Raft) apply(applyCh chan raftapi.ApplyMsg) {
	for {
		if message := rf.nextToApply(); message != nil {
			applyCh <- *message
		} else {
			time.Sleep(timeout / 10)
		}
	}
}

func (rf *Raft) nextToApply() *raftapi.ApplyMsg {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.applied < rf.Base {
		rf.applied = rf.Base
		return &raftapi.ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.Base, SnapshotTerm: rf.termAt(rf.Base)}
	}
	if rf.applied >= rf.commit {
		return nil
	}
	rf.applied++
	return &raftapi.ApplyMsg{CommandValid: true, Command: rf.Log[rf.applied-rf.Base].Payload, CommandIndex: rf.applied}
}
