package hcharm

import (
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// commitStore keeps the commit index, as RestoreCommittedLogs needs it.
type commitStore struct {
	*raft.InmemStore
	commit uint64
}

func (s *commitStore) StageCommitIndex(index uint64) error { s.commit = index; return nil }
func (s *commitStore) GetCommitIndex() (uint64, error)     { return s.commit, nil }

// stateless has empty snapshots.
type stateless struct{ fsm }

func (s *stateless) Snapshot() (raft.FSMSnapshot, error) { return s, nil }
func (*stateless) Persist(raft.SnapshotSink) error       { return nil }
func (*stateless) Release()                              {}

// n1 takes a snapshot as the only voter, and adds n2 and n3. Then it restarts, cut off from them.
func restoredMembers(t *testing.T, restoresCommitted bool) {
	names := []string{"1", "2", "3"}
	var servers [3]*raft.Raft
	var stores [3]*commitStore
	var snapshots [3]*raft.InmemSnapshotStore
	var transports [3]*raft.InmemTransport
	start := func(i int) {
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput = raft.ServerID(names[i]), io.Discard
		config.RestoreCommittedLogs = restoresCommitted
		var err error
		servers[i], err = raft.NewRaft(config, &stateless{}, stores[i], stores[i], snapshots[i], transports[i])
		must(t, err)
	}
	for i, name := range names {
		stores[i], snapshots[i] = &commitStore{InmemStore: raft.NewInmemStore()}, raft.NewInmemSnapshotStore()
		_, transports[i] = raft.NewInmemTransport(raft.ServerAddress(name))
		for _, other := range transports[:i] {
			transports[i].Connect(other.LocalAddr(), other)
			other.Connect(transports[i].LocalAddr(), transports[i])
		}
		start(i)
		defer func() { servers[i].Shutdown().Error() }()
	}
	must(t, servers[0].BootstrapCluster(voters("1")).Error())
	time.Sleep(5 * time.Second)

	must(t, servers[0].Apply([]byte("a"), 0).Error())
	must(t, servers[0].Snapshot().Error())
	for _, name := range names[1:] {
		must(t, servers[0].AddVoter(raft.ServerID(name), raft.ServerAddress(name), 0, 0).Error())
	}
	must(t, servers[0].Apply([]byte("b"), 0).Error())
	time.Sleep(5 * time.Second)

	must(t, servers[0].Shutdown().Error())
	transports[0].DisconnectAll()
	for _, other := range transports[1:] {
		other.Disconnect("1")
	}
	start(0)
	time.Sleep(time.Minute)

	var accepting int
	for i, server := range servers {
		if server.Apply([]byte(names[i]), time.Second).Error() == nil {
			accepting++
		}
	}
	if accepting == 0 {
		t.Fatal("nobody commits")
	}
	if accepting > 1 {
		t.Error("HARM: two leaders each commit a write of their own, and neither has that of the other")
	}
}

func TestRestoredMembers(t *testing.T)                  { simulate(t, restoredMembers, true) }
func TestRestoredMembers_ControlOptionOff(t *testing.T) { simulate(t, restoredMembers, false) }
