package hcharm

import (
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// failsOnce is a log store whose next write can fail, as on a full disk. It then stores nothing.
type failsOnce struct {
	*raft.InmemStore
	isArmed *atomic.Bool
}

func (s failsOnce) StoreLogs(logs []*raft.Log) error {
	if s.isArmed.Swap(false) {
		return errors.New("no space left on device")
	}
	return s.InmemStore.StoreLogs(logs)
}

// The leader n1 removes n3. Then it is cut off, and removes n2.
func failedChange(t *testing.T, writeFails bool) {
	names, isArmed := []string{"1", "2", "3"}, new(atomic.Bool)
	transports := make([]*raft.InmemTransport, len(names))
	for i, name := range names {
		_, transports[i] = raft.NewInmemTransport(raft.ServerAddress(name))
	}
	var servers []*raft.Raft
	for i, name := range names {
		for _, other := range transports {
			transports[i].Connect(other.LocalAddr(), other)
		}
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput = raft.ServerID(name), io.Discard
		if name != "1" {
			// This only makes sure that n1 wins the first two elections.
			config.HeartbeatTimeout, config.ElectionTimeout = 20*time.Second, 20*time.Second
		}
		store, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
		if err := raft.BootstrapCluster(config, store, store, snapshots, transports[i], voters(names...)); err != nil {
			t.Fatal(err)
		}
		server, err := raft.NewRaft(config, &fsm{}, failsOnce{store, isArmed}, store, snapshots, transports[i])
		if err != nil {
			t.Fatal(err)
		}
		defer func() { server.Shutdown().Error() }()
		servers = append(servers, server)
	}
	time.Sleep(5 * time.Second)

	isArmed.Store(writeFails)
	if err := servers[0].RemoveServer("3", 0, 0).Error(); (err != nil) != writeFails {
		t.Fatal("the first change has ended with", err)
	}
	time.Sleep(5 * time.Second)

	for _, other := range transports[1:] {
		transports[0].Disconnect(other.LocalAddr())
		other.Disconnect("1")
	}
	if err := servers[0].RemoveServer("2", 0, 0).Error(); err != nil {
		t.Fatal("n1 has not removed n2:", err)
	}
	time.Sleep(5 * time.Minute)

	var accepting []string
	for i, server := range servers {
		if server.Apply([]byte(names[i]), time.Second).Error() == nil {
			accepting = append(accepting, "n"+names[i])
		}
	}
	if len(accepting) == 0 {
		t.Fatal("nobody commits")
	}
	if len(accepting) > 1 {
		t.Errorf("HARM: %v each commit a write of their own, and neither has that of the other", accepting)
	}
}

func TestFailedChange(t *testing.T)                      { simulate(t, failedChange, true) }
func TestFailedChange_ControlWriteSucceeds(t *testing.T) { simulate(t, failedChange, false) }
