package main

import (
	"fmt"
	"io"
	"maps"
	"math/rand"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"lockstep-raft.test/peers/hashicorp-raft/rafttrace"
)

// wireCluster is a run with -wire. The library's goroutines run freely, and only messages are logged.
type wireCluster struct {
	config  raft.Config
	network *rafttrace.Network
	names   []string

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
	random := rand.New(rand.NewSource(int64(number)))
	membersChange, size := number%2 == 0, 3+(number&2)
	c := &wireCluster{config: chooseConfig(random), counts: map[string]int{}}
	c.servers, c.transports = map[string]*raft.Raft{}, map[string]*raft.InmemTransport{}
	var members raft.Configuration
	for place := range size {
		name := fmt.Sprint("n", place+1)
		c.names = append(c.names, name)
		if place < 3 || !membersChange {
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
		}
	}
	voters := c.names[:len(members.Servers)]
	trace, err := rafttrace.OpenWire(path, c.names, "", rafttrace.Header{"voters": voters})
	must(err)
	c.network = rafttrace.NewNetwork(trace)
	c.network.StartFaults(int64(number), timeout)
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
	for step := range 1000 {
		time.Sleep(timeout / 10)
		go c.disturb(all[random.Intn(size)], c.names[random.Intn(size)], random.Intn(1000), step, membersChange)
	}
	must(c.network.Close())
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return maps.Clone(c.counts)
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
		node := c.network.Start(s.name)
		server, err := raft.NewRaft(&config, node.FSM(s), &s.log, s, &s.snapshots, node.Transport(c.connect(s.name)))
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
