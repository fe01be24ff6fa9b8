// An ordinary cluster of hashicorp/raft, whose servers can restart. It knows nothing of Lockstep.

package example

import (
	"encoding/json"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const timeout = 50 * time.Millisecond

type cluster struct {
	t          *testing.T
	servers    map[string]*server
	disks      map[string]*disk
	transports map[string]*raft.InmemTransport
}

// newCluster bootstraps only the first voters. The other servers wait until they are added.
func newCluster(t *testing.T, names, voters []string) *cluster {
	c := &cluster{t, map[string]*server{}, map[string]*disk{}, map[string]*raft.InmemTransport{}}
	var members raft.Configuration
	for _, name := range voters {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	for _, name := range names {
		c.disks[name] = newDisk()
	}
	for _, name := range voters {
		store := store{c.disks[name], func(bool) error { return nil }}
		if err := raft.BootstrapCluster(configOf(name), store, store, store, c.connect(name), members); err != nil {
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

func (c *cluster) start(name string, newRaft constructor, beforeWrite func(name any, mayFail bool) error) {
	store := store{c.disks[name], func(mayFail bool) error { return beforeWrite(name, mayFail) }}
	machine := &machine{}
	started, err := newRaft(configOf(name), machine, store, store, store, c.connect(name))
	if err != nil {
		c.t.Fatal(err)
	}
	c.servers[name] = &server{Raft: started, machine: machine}
}

// stop with losesPower keeps only the writes that have ended. The library expects that each of those is flushed.
func (c *cluster) stop(name string, losesPower bool) error {
	if losesPower {
		c.disks[name] = c.disks[name].clone()
	}
	return c.servers[name].Shutdown().Error()
}

func configOf(name string) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger = raft.ServerID(name), hclog.NewNullLogger()
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	// With the default of 10,240 trailing entries, a short test would never send a snapshot.
	config.CommitTimeout, config.TrailingLogs = timeout/4, 2
	// A removed server may be added again.
	config.ShutdownOnRemove = false
	return config
}

type server struct {
	*raft.Raft
	machine *machine
	// The last term in which this server, as the leader, has applied all earlier entries.
	readyTerm atomic.Uint64
}

// client hears how each request has ended.
type client interface {
	Answered(id string, state ...[]string)
	Refused(id string)
	Unknown(id string)
}

func report(id string, err error, to client) {
	switch err {
	case nil:
		to.Answered(id)
	case raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress:
		// Only these come before the entry is in the log. After ErrLeadershipLost, it may still run.
		to.Refused(id)
	default:
		to.Unknown(id)
	}
}

func (s *server) propose(command string, to client) {
	report(command, s.Apply([]byte(command), timeout).Error(), to)
}

// read writes one barrier in each term. Later reads of that term only confirm the leader.
func (s *server) read(id string, to client) {
	term := s.CurrentTerm()
	if s.readyTerm.Load() == term || s.Barrier(timeout).Error() == nil {
		s.readyTerm.Store(term)
		if s.VerifyLeader().Error() == nil && s.CurrentTerm() == term {
			to.Answered(id, s.machine.list())
			return
		}
	}
	to.Unknown(id)
}

// administer reports only a change of the members. The server may reject the other requests.
func (s *server) administer(kind, member, request string, to client) {
	switch id, address := raft.ServerID(member), raft.ServerAddress(member); kind {
	case "compact":
		s.Snapshot()
	case "add":
		report(request, s.AddVoter(id, address, 0, timeout).Error(), to)
	case "remove":
		report(request, s.RemoveServer(id, 0, timeout).Error(), to)
	case "transfer":
		s.LeadershipTransferToServer(id, address)
	}
}

// machine is the list of its commands.
type machine struct {
	mutex    sync.Mutex
	commands []string
}

func (m *machine) list() []string {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return slices.Clone(m.commands)
}

func (m *machine) Apply(entry *raft.Log) any {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.commands = append(m.commands, string(entry.Data))
	return nil
}

func (m *machine) Restore(from io.ReadCloser) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.commands = nil
	return json.NewDecoder(from).Decode(&m.commands)
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) { return listSnapshot(m.list()), nil }

type listSnapshot []string

// The library closes the sink.
func (s listSnapshot) Persist(to raft.SnapshotSink) error { return json.NewEncoder(to).Encode(s) }
func (listSnapshot) Release()                             {}
