package hcharm

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// The test plays n1 and n3. n2 asks for pre-votes, and then hears from its leader n1 for the last time.
func leaderKept(t *testing.T, isSnapshot bool) {
	_, peers := raft.NewInmemTransport("1")
	_, transport := raft.NewInmemTransport("2")
	peers.Connect("2", transport)
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = "2", io.Discard
	store, snapshots, members := raft.NewInmemStore(), raft.NewInmemSnapshotStore(), voters("1", "2", "3")
	must(t, raft.BootstrapCluster(config, store, store, snapshots, transport, members))
	server, err := raft.NewRaft(config, &restoringFSM{}, store, store, snapshots, transport)
	must(t, err)
	defer func() { server.Shutdown().Error() }()

	from := func(name string) raft.RPCHeader {
		return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(name), Addr: []byte(name)}
	}
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: from("1"), Term: 2}
	must(t, peers.AppendEntries("2", "2", heartbeat, &raft.AppendEntriesResponse{}))
	await(t, func() bool { return server.State() == raft.Candidate })
	if isSnapshot {
		must(t, peers.InstallSnapshot("2", "2", &raft.InstallSnapshotRequest{
			RPCHeader: from("1"), SnapshotVersion: raft.SnapshotVersionMax, Term: 2, LastLogIndex: 3, LastLogTerm: 2,
			Configuration: raft.EncodeConfiguration(members), ConfigurationIndex: 1, Size: 3,
		}, &raft.InstallSnapshotResponse{}, strings.NewReader("new")))
	} else {
		must(t, peers.AppendEntries("2", "2", heartbeat, &raft.AppendEntriesResponse{}))
	}

	time.Sleep(10 * time.Minute)
	var reply raft.RequestPreVoteResponse
	must(t, peers.RequestPreVote("2", "2", &raft.RequestPreVoteRequest{RPCHeader: from("3"), Term: 3, LastLogIndex: 4, LastLogTerm: 2}, &reply))
	if !reply.Granted {
		t.Error("HARM: n2 rejects a pre-vote for a longer log, ten minutes after it has heard a leader")
	}
}

func TestLeaderKept(t *testing.T)                  { simulate(t, leaderKept, true) }
func TestLeaderKept_ControlHeartbeat(t *testing.T) { simulate(t, leaderKept, false) }
