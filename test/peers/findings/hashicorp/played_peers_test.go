package hcharm

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// playedPeers stands for n2 and n3. They grant each vote, and `deliver` decides whether an append succeeds.
type playedPeers struct {
	raft.Transport
	deliver func(*raft.AppendEntriesRequest) error
}

func (playedPeers) RequestVote(_ raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest, reply *raft.RequestVoteResponse) error {
	reply.Term, reply.Granted = request.Term, true
	return nil
}
func (p playedPeers) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, request *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse) error {
	reply.Term, reply.Success = request.Term, true
	return p.deliver(request)
}
func (playedPeers) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// startLeader returns n1 as the leader of term 2 with two committed entries, and a transport that reaches it.
func startLeader(t *testing.T, deliver func(*raft.AppendEntriesRequest) error) (*raft.Raft, raft.Transport) {
	_, own := raft.NewInmemTransport("1")
	_, peer := raft.NewInmemTransport("2")
	peer.Connect("1", own)
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = "1", io.Discard
	store, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	if err := raft.BootstrapCluster(config, store, store, snapshots, own, voters("1", "2", "3")); err != nil {
		t.Fatal(err)
	}
	leader, err := raft.NewRaft(config, &fsm{}, store, store, snapshots, playedPeers{own, deliver})
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(5 * time.Second)
	if leader.State() != raft.Leader || leader.CurrentTerm() != 2 || leader.CommitIndex() != 2 {
		t.Fatal("n1 does not lead term 2", leader.Stats())
	}
	return leader, peer
}

// simulate runs a test on a simulated clock, and lets the library's timers end.
func simulate(t *testing.T, test func(*testing.T, bool), condition bool) {
	synctest.Test(t, func(t *testing.T) { test(t, condition); time.Sleep(time.Minute) })
}
