//go:build ignore

// Unchanged etcd raft v3.6.0 with AsyncStorageWrites elects a leader that lacks a committed entry.
// Run it with -tags with_tla, beside go.mod of test/peers/etcd-raft. It writes the trace to stdout.
package main

import (
	"encoding/json"
	"fmt"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"io"
	"log"
	"os"
)

type out struct{}

func (out) TraceEvent(e *raft.TracingEvent) { json.NewEncoder(os.Stdout).Encode(e) }

var N [4]*raft.RawNode
var D [4]*raft.MemoryStorage
var slowDisk, hold, cut bool
var held []pb.Message

func start(i uint64) {
	N[i], _ = raft.NewRawNode(&raft.Config{ID: i, ElectionTick: 10, HeartbeatTick: 1, Storage: D[i], MaxSizePerMsg: 999, MaxInflightMsgs: 16, AsyncStorageWrites: true, TraceLogger: out{}})
}

func send(m pb.Message) {
	if hold && m.Type == pb.MsgVoteResp {
		held = append(held, m)
	} else if !cut || m.To == 1 {
		N[m.To].Step(m)
	}
}

func drain() {
	for k := 0; k < 20; k++ {
		for i := 1; i < 4; i++ {
			if !N[i].HasReady() {
				continue
			}
			for _, m := range N[i].Ready().Messages {
				if m.To < 4 {
					send(m)
					continue
				}
				if i == 1 && slowDisk {
					continue
				}
				if m.To == raft.LocalAppendThread {
					if m.Term > 0 {
						D[i].SetHardState(pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit})
					}
					D[i].Append(m.Entries)
				}
				for _, r := range m.Responses {
					send(r)
				}
			}
		}
	}
}

func main() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	for i := uint64(1); i < 4; i++ {
		D[i] = raft.NewMemoryStorage()
		D[i].ApplySnapshot(pb.Snapshot{Metadata: pb.SnapshotMetadata{Index: 1, Term: 1, ConfState: pb.ConfState{Voters: []uint64{1, 2, 3}}}})
		D[i].SetHardState(pb.HardState{Term: 1, Commit: 1})
		start(i)
	}
	N[2].Campaign()
	drain()
	slowDisk = true
	N[2].Propose([]byte("x"))
	drain()
	hold = true
	N[1].Campaign()
	drain()
	start(1)
	slowDisk, hold, cut = false, false, true
	N[1].Campaign()
	drain()
	for _, m := range held {
		send(m)
	}
	drain()
	for i := 1; i < 4; i++ {
		s := N[i].BasicStatus()
		e, _ := D[i].Entries(3, 4, 999)
		fmt.Fprintln(os.Stderr, i, s.RaftState, "term", s.Term, "commit", s.Commit, "entry 3: term", e[0].Term, string(e[0].Data))
	}
}
