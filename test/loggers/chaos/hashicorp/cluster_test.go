// An ordinary cluster of hashicorp/raft, whose servers can restart. It knows nothing of Lockstep.

package example

import (
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const timeout = 50 * time.Millisecond

type cluster struct {
	t          *testing.T
	servers    map[string]*raft.Raft
	stores     map[string]*raft.InmemStore
	snapshots  map[string]*raft.InmemSnapshotStore
	transports map[string]*raft.InmemTransport
}

func newCluster(t *testing.T, names []string) *cluster {
	c := &cluster{t, map[string]*raft.Raft{}, map[string]*raft.InmemStore{}, map[string]*raft.InmemSnapshotStore{}, map[string]*raft.InmemTransport{}}
	var members raft.Configuration
	for _, name := range names {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	for _, name := range names {
		c.stores[name], c.snapshots[name] = raft.NewInmemStore(), raft.NewInmemSnapshotStore()
		if err := raft.BootstrapCluster(configOf(name), c.stores[name], c.stores[name], c.snapshots[name], c.connect(name), members); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// connect gives a server a new transport, so that it gets no request of its last incarnation.
func (c *cluster) connect(name string) raft.Transport {
	address, transport := raft.NewInmemTransportWithTimeout(raft.ServerAddress(name), 2*timeout)
	c.transports[name] = transport
	for _, other := range c.transports {
		other.Connect(address, transport)
		transport.Connect(other.LocalAddr(), other)
	}
	return transport
}

type constructor func(*raft.Config, raft.FSM, raft.LogStore, raft.StableStore, raft.SnapshotStore, raft.Transport) (*raft.Raft, error)

func (c *cluster) start(name string, newRaft constructor, beforeWrite func() error) {
	logs := hookedLogs{c.stores[name], beforeWrite}
	server, err := newRaft(configOf(name), &raft.MockFSM{}, logs, c.stores[name], c.snapshots[name], c.connect(name))
	if err != nil {
		c.t.Fatal(err)
	}
	c.servers[name] = server
}

// setVoter asks a server for the change, and does not wait for the result.
func (c *cluster) setVoter(name, member string, votes bool) {
	if votes {
		c.servers[name].AddVoter(raft.ServerID(member), raft.ServerAddress(member), 0, time.Millisecond)
	} else {
		c.servers[name].RemoveServer(raft.ServerID(member), 0, time.Millisecond)
	}
}

func configOf(name string) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger = raft.ServerID(name), hclog.NewNullLogger()
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	// With the default of 10,240 trailing entries, a short test would never send a snapshot.
	config.CommitTimeout, config.TrailingLogs = timeout/4, 2
	return config
}

type hookedLogs struct {
	raft.LogStore
	beforeWrite func() error
}

func (l hookedLogs) StoreLogs(logs []*raft.Log) error {
	if err := l.beforeWrite(); err != nil {
		return err
	}
	return l.LogStore.StoreLogs(logs)
}

func (l hookedLogs) DeleteRange(first, last uint64) error {
	if err := l.beforeWrite(); err != nil {
		return err
	}
	return l.LogStore.DeleteRange(first, last)
}
