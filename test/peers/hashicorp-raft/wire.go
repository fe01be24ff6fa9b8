package main

import (
	"fmt"
	"io"
	"maps"
	"math/rand"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"lockstep-raft.test/peers/hashicorp-raft/rafttrace"
)

// wireCluster is a run with -wire. The library's goroutines run freely, and only messages are logged.
type wireCluster struct {
	config  raft.Config
	network *rafttrace.Network
	names   []string
	// newRaft starts a server on that network.
	newRaft func(*raft.Config, *wireServer, raft.Transport) (*raft.Raft, error)
	starts  sync.RWMutex // is locked for good when the run ends

	mutex      sync.Mutex
	servers    map[string]*raft.Raft // those that are up
	transports map[string]*raft.InmemTransport
	counts     map[string]int
}

// wireServer is the storage and the state machine of a server, for all its incarnations.
type wireServer struct {
	*raft.InmemStore // for the term and the vote
	cluster          *wireCluster
	name             string
	log              logStore
	snapshots        snapshots
	crashes          chan struct{}
}

// runOnWire has 3 or 5 servers. In every second run only three vote at first, and the members change.
func runOnWire(path string, number int) map[string]int {
	membersChange, size := number%2 == 0, 3+(number&2)
	random := rand.New(rand.NewSource(int64(number)))
	c := newWireCluster(random, size)
	voters := c.names
	if membersChange {
		voters = c.names[:3]
	}
	trace, err := rafttrace.OpenWire(path, c.names, "", rafttrace.Header{"voters": voters})
	must(err)
	c.network = rafttrace.NewNetwork(trace)
	c.network.StartFaults(int64(number), timeout)
	c.newRaft = func(config *raft.Config, s *wireServer, transport raft.Transport) (*raft.Raft, error) {
		return c.network.Start(s.name).NewRaft(config, s, &s.log, s, &s.snapshots, transport)
	}
	return c.run(random, voters, 1000, membersChange)
}

// runAsTest is recorded as a test of a user's suite is, and runs on the real clock. It has 3, 4 or 5 servers.
// In every tenth run, only one votes at first, and the members change. With -churn they change in every second run.
func runAsTest(t *testing.T, number int) map[string]int {
	membersChange, size := number%10 == 0 || *churn && number%2 == 0, 3+number%3
	random := rand.New(rand.NewSource(int64(number)))
	c := newWireCluster(random, size)
	voters := c.names
	if number%10 == 0 {
		voters = c.names[:1]
	} else if membersChange {
		voters = c.names[:3]
	}
	c.network = rafttrace.RecordAs(t, fmt.Sprintf("run_%03d", number))
	c.network.StartFaults(int64(number), timeout)
	c.newRaft = func(config *raft.Config, s *wireServer, transport raft.Transport) (*raft.Raft, error) {
		// After the end of its recording, NewRaft would begin another one.
		c.starts.RLock()
		defer c.starts.RUnlock()
		return rafttrace.NewRaft(t, config, s, &s.log, s, &s.snapshots, transport)
	}
	return c.run(random, voters, 400, membersChange)
}

func newWireCluster(random *rand.Rand, size int) *wireCluster {
	c := &wireCluster{config: chooseConfig(random), counts: map[string]int{}}
	c.servers, c.transports = map[string]*raft.Raft{}, map[string]*raft.InmemTransport{}
	for place := range size {
		c.names = append(c.names, fmt.Sprint("n", place+1))
	}
	return c
}

// run starts the servers, and disturbs them ten times in each election timeout.
func (c *wireCluster) run(random *rand.Rand, voters []string, steps int, membersChange bool) map[string]int {
	size := len(c.names)
	var members raft.Configuration
	for _, name := range voters {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	var all []*wireServer
	for _, name := range c.names {
		s := &wireServer{InmemStore: raft.NewInmemStore(), cluster: c, name: name, crashes: make(chan struct{})}
		config := c.config
		config.LocalID = raft.ServerID(name)
		if slices.Contains(voters, name) {
			must(raft.BootstrapCluster(&config, &s.log, s, &s.snapshots, nil, members))
		}
		all = append(all, s)
		go s.live(config)
	}
	if *suite {
		c.awaitLeader()
	}
	for step := range steps {
		time.Sleep(timeout / 10)
		go c.disturb(all[random.Intn(size)], c.names[random.Intn(size)], random.Intn(1000), step, membersChange)
	}
	c.starts.Lock()
	must(c.network.Close())
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return maps.Clone(c.counts)
}

// awaitLeader begins a test as a user's does. The first message starts the plan of the faults, which
// takes seconds on a busy machine.
func (c *wireCluster) awaitLeader() {
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(timeout) {
		c.mutex.Lock()
		hasLeader := c.counts["leader"] > 0
		c.mutex.Unlock()
		if hasLeader {
			return
		}
	}
}

func (c *wireCluster) count(what string, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err == nil {
		c.counts[what]++
	}
}

// disturb may crash a server, or ask it for something. It counts what succeeds.
func (c *wireCluster) disturb(s *wireServer, other string, chance, step int, membersChange bool) {
	c.mutex.Lock()
	server := c.servers[s.name]
	c.mutex.Unlock()
	id, address := raft.ServerID(other), raft.ServerAddress(other)
	switch {
	case server == nil:
	case chance < 8:
		s.crash()
	case chance < 60:
		c.count("snapshot taken", server.Snapshot().Error())
	case server.State() != raft.Leader:
	case chance < 80:
		c.count("transfer", server.LeadershipTransferToServer(id, address).Error())
	case chance < 800 || !membersChange:
		c.count("command", server.Apply([]byte(fmt.Sprint("set ", step)), 0).Error())
	case chance < 825:
		c.count("change", server.RemoveServer(id, 0, 0).Error())
	case chance < 850:
		c.count("change", server.DemoteVoter(id, 0, 0).Error())
	case chance < 875:
		c.count("change", server.AddNonvoter(id, address, 0, 0).Error())
	default:
		c.count("change", server.AddVoter(id, address, 0, 0).Error())
	}
}

// live starts the server, and starts it again after each crash.
func (s *wireServer) live(config raft.Config) {
	c := s.cluster
	leads := make(chan bool, 1)
	config.NotifyCh = leads
	go func() {
		for isLeader := range leads {
			if isLeader {
				c.count("leader", nil)
			}
		}
	}()
	for {
		server, err := c.newRaft(&config, s, c.connect(s.name))
		must(err)
		c.setServer(s.name, server)
		<-s.crashes
		c.setServer(s.name, nil)
		c.network.Stop(s.name)
		must(server.Shutdown().Error())
		time.Sleep(time.Duration(rand.Intn(2)*rand.Intn(5)) * timeout)
		c.count("restart", nil)
	}
}

func (c *wireCluster) setServer(name string, server *raft.Raft) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.servers[name] = server
}

// connect gives a server a new transport of the library, in place of its old one.
func (c *wireCluster) connect(name string) raft.Transport {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	address, transport := raft.NewInmemTransportWithTimeout(raft.ServerAddress(name), timeout/2)
	c.transports[name] = transport
	for _, other := range c.transports {
		other.Connect(address, transport)
		transport.Connect(other.LocalAddr(), other)
	}
	return transport
}

func (s *wireServer) crash() {
	select {
	case s.crashes <- struct{}{}:
	default:
	}
}

// Set stores a vote. A forgotten one shows only if the server restarts soon after it.
func (s *wireServer) Set(key, value []byte) error {
	if rand.Intn(10) == 0 {
		time.AfterFunc(time.Microsecond, s.crash)
	}
	return s.InmemStore.Set(key, value)
}

// Restore is also called at a start, while the server is not yet up.
func (s *wireServer) Restore(io.ReadCloser) error {
	s.cluster.mutex.Lock()
	defer s.cluster.mutex.Unlock()
	if s.cluster.servers[s.name] != nil {
		s.cluster.counts["snapshot installed"]++
	}
	return nil
}

func (s *wireServer) Apply(*raft.Log) any                  { return nil }
func (s *wireServer) Snapshot() (raft.FSMSnapshot, error)  { return s, nil }
func (s *wireServer) Persist(sink raft.SnapshotSink) error { return sink.Close() }
func (s *wireServer) Release()                             {}
