// Runs clusters of etcd's raft under random faults, and writes every event of raft's own tracer.
// Build it with -tags with_tla. raft draws its own election timeouts, so a seed does not repeat a run.
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type server struct {
	id      uint64
	node    *raft.RawNode // nil while the server is down
	storage *raft.MemoryStorage
	applied uint64
	members pb.ConfState
	side    int // of a partition
}

type cluster struct {
	*rand.Rand
	config  raft.Config
	servers []*server
	network []pb.Message
	trace   bytes.Buffer
	counts  map[string]int
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (c *cluster) TraceEvent(event *raft.TracingEvent) {
	must(json.NewEncoder(&c.trace).Encode(map[string]any{"event": event}))
}

func (c *cluster) start(s *server) {
	snapshot, err := s.storage.Snapshot()
	must(err)
	s.applied, s.members = snapshot.Metadata.Index, snapshot.Metadata.ConfState
	config := c.config
	config.ID, config.Storage, config.Applied = s.id, s.storage, s.applied
	s.node, err = raft.NewRawNode(&config)
	must(err)
}

// flush persists, sends and applies what is ready. A server that is to crash only persists.
func (c *cluster) flush(s *server, crashes bool) {
	for s.node.HasReady() {
		ready := s.node.Ready()
		if !raft.IsEmptySnap(ready.Snapshot) {
			must(s.storage.ApplySnapshot(ready.Snapshot))
			s.applied, s.members = ready.Snapshot.Metadata.Index, ready.Snapshot.Metadata.ConfState
			c.counts["snapshot"]++
		}
		if !raft.IsEmptyHardState(ready.HardState) {
			must(s.storage.SetHardState(ready.HardState))
		}
		must(s.storage.Append(ready.Entries))
		if crashes {
			return
		}
		c.network = append(c.network, ready.Messages...)
		for _, entry := range ready.CommittedEntries {
			c.apply(s, entry)
		}
		s.node.Advance(ready)
	}
}

func (c *cluster) apply(s *server, entry pb.Entry) {
	s.applied = entry.Index
	switch entry.Type {
	case pb.EntryConfChange:
		var change pb.ConfChange
		must(change.Unmarshal(entry.Data))
		s.members = *s.node.ApplyConfChange(change)
	case pb.EntryConfChangeV2:
		var change pb.ConfChangeV2
		must(change.Unmarshal(entry.Data))
		s.members = *s.node.ApplyConfChange(change)
		c.counts["change"]++
	default:
		c.counts["command"]++
	}
}

// change proposes a simple change, a joint one, or the end of a joint phase. One voter always stays.
func (c *cluster) change(s *server) {
	change := pb.ConfChangeV2{}
	if len(s.members.VotersOutgoing) == 0 {
		change.Transition = pb.ConfChangeTransition(c.Intn(5) % 3)
		stays := s.members.Voters[c.Intn(len(s.members.Voters))]
		for _, place := range c.Perm(len(c.servers))[:1+c.Intn(2)] {
			one := pb.ConfChangeSingle{NodeID: uint64(place + 1), Type: pb.ConfChangeAddNode}
			if one.NodeID != stays && c.Intn(2) == 0 {
				one.Type = []pb.ConfChangeType{pb.ConfChangeRemoveNode, pb.ConfChangeAddLearnerNode}[c.Intn(2)]
			}
			change.Changes = append(change.Changes, one)
		}
	}
	_ = s.node.ProposeConfChange(change) // raft may drop a proposal
}

// deliver takes any message from the network, and loses, delivers or repeats it.
func (c *cluster) deliver() *server {
	at := c.Intn(len(c.network))
	message := c.network[at]
	if c.Intn(20) > 0 || message.Type == pb.MsgProp {
		c.network = slices.Delete(c.network, at, at+1)
	}
	from, to := c.servers[message.From-1], c.servers[message.To-1]
	status := raft.SnapshotFailure
	if to.node != nil && from.side == to.side && c.Intn(25) > 0 {
		status = raft.SnapshotFinish
		_ = to.node.Step(message) // raft rejects replies of servers that it does not know
	}
	if message.Type == pb.MsgSnap && from.node != nil {
		from.node.ReportSnapshot(to.id, status)
	}
	return to
}

func (c *cluster) move(membersChange bool) {
	s := c.servers[c.Intn(len(c.servers))]
	leads := s.node != nil && s.node.BasicStatus().RaftState == raft.StateLeader
	switch chance := c.Intn(100); {
	case c.Intn(len(c.network)+3) >= 3:
		s = c.deliver()
	case s.node == nil:
		if chance < 30 {
			c.start(s)
			c.counts["restart"]++
		}
	case chance < 3:
		if chance == 0 {
			c.flush(s, true)
		}
		s.node = nil
	case chance < 6:
		sides := 1 + c.Intn(2)
		for _, each := range c.servers {
			each.side = c.Intn(sides)
		}
		c.counts["partition"] += sides - 1
	case chance < 14:
		if _, err := s.storage.CreateSnapshot(s.applied, &s.members, nil); err == nil {
			_ = s.storage.Compact(s.applied - uint64(c.Intn(2))) // it may be compacted that far already
		}
	case chance < 16 && leads:
		s.node.TransferLeader(uint64(1 + c.Intn(len(c.servers))))
	case chance < 30 && leads && membersChange:
		c.change(s)
	case chance < 20 || chance < 55 && leads:
		_ = s.node.Propose([]byte(fmt.Sprint(c.Int())))
	default:
		s.node.Tick()
	}
	// Some steps wait for a later Ready, so a crash can take them back.
	if s.node != nil && c.Intn(5) > 0 {
		c.flush(s, false)
	}
}

func (c *cluster) run(moves int, membersChange bool) {
	// A planted bug can trip one of raft's assertions. The trace up to there is still checked.
	defer func() {
		if reason := recover(); reason != nil {
			fmt.Fprintln(os.Stderr, reason)
			c.counts["panic"]++
		}
	}()
	c.config = raft.Config{
		ElectionTick: 5, HeartbeatTick: 1, PreVote: c.Intn(2) == 0, CheckQuorum: c.Intn(2) == 0,
		MaxSizePerMsg: 1 << (10 * c.Intn(2)), MaxInflightMsgs: 1 + c.Intn(8),
		StepDownOnRemoval: c.Intn(2) == 0, TraceLogger: c,
	}
	var peers []raft.Peer
	for id, size := uint64(1), uint64(3+c.Intn(3)); id <= size; id++ {
		c.servers = append(c.servers, &server{id: id, storage: raft.NewMemoryStorage()})
		if id <= 3 || !membersChange {
			peers = append(peers, raft.Peer{ID: id})
		}
	}
	for place, s := range c.servers {
		c.start(s)
		if place < len(peers) {
			must(s.node.Bootstrap(peers))
			c.flush(s, false)
		}
	}
	for range moves {
		c.move(membersChange)
	}
}

func main() {
	out := flag.String("out", "traces", "the folder for the traces")
	runs := flag.Int("runs", 200, "how many runs; the members change in every second one")
	first := flag.Int("seed", 1, "the number of the first run, which is its seed")
	moves := flag.Int("moves", 800, "how many moves a run has")
	flag.Parse()
	must(os.MkdirAll(*out, 0o755))
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	counts := map[string]int{}
	var mutex sync.Mutex
	var all sync.WaitGroup
	slots := make(chan struct{}, 20) // the tracer sleeps at every message
	for run := *first; run < *first+*runs; run++ {
		all.Add(1)
		slots <- struct{}{}
		go func() {
			defer all.Done()
			c := &cluster{Rand: rand.New(rand.NewSource(int64(run))), counts: map[string]int{}}
			c.run(*moves, run%2 == 0)
			must(os.WriteFile(filepath.Join(*out, fmt.Sprintf("run-%03d.ndjson", run)), c.trace.Bytes(), 0o644))
			mutex.Lock()
			defer mutex.Unlock()
			for what, count := range c.counts {
				counts[what] += count
			}
			<-slots
		}()
	}
	all.Wait()
	must(json.NewEncoder(os.Stdout).Encode(counts))
}
