package main

import (
	"fmt"
	"math/rand"
	"slices"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"lockstep-raft.test/peers/hashicorp-raft/rafttrace"
)

// cluster is the servers of one run, and the network between them.
type cluster struct {
	*rand.Rand
	membersChange bool
	slowServer    string // its timers are ten times as slow
	config        raft.Config
	trace         *rafttrace.Trace
	names         []string
	servers       map[string]*server
	network       []packet
	counts        map[string]int
	lines, now    int
}

func (c *cluster) run(path string) {
	c.config = chooseConfig(c.Rand)
	c.begin(path, 3+c.Intn(3))
	for ; c.lines < *lines && c.now < 20_000; c.now++ {
		c.tick()
		c.disturb(c.pick())
		c.settle(nil)
	}
	must(c.trace.Close())
}

// tick lets one millisecond pass, and delivers what is due.
func (c *cluster) tick() {
	time.Sleep(time.Millisecond)
	c.settle(nil)
	for {
		at := slices.IndexFunc(c.network, func(p packet) bool { return p.due <= c.now })
		if at < 0 {
			break
		}
		due := c.network[at]
		c.network = slices.Delete(c.network, at, at+1)
		c.deliver(due)
	}
}

func chooseConfig(random *rand.Rand) raft.Config {
	config := *raft.DefaultConfig()
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	config.CommitTimeout = timeout / 3
	config.PreVoteDisabled, config.ShutdownOnRemove = random.Intn(2) == 0, false
	config.MaxAppendEntries = []int{1, 3, 64}[random.Intn(3)]
	config.TrailingLogs = uint64(random.Intn(4))
	config.Logger = hclog.NewNullLogger()
	return config
}

func (c *cluster) configOf(name string) raft.Config {
	config := c.config
	if name == c.slowServer {
		config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = 10*timeout, 10*timeout, 10*timeout
	}
	return config
}

func (c *cluster) begin(path string, size int) {
	c.servers = map[string]*server{}
	var members raft.Configuration
	for place := range size {
		name := fmt.Sprint("n", place+1)
		c.names = append(c.names, name)
		c.servers[name] = &server{name: name, store: raft.NewInmemStore(), snapshots: &snapshots{}}
		if place < 3 || !c.membersChange {
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
		}
	}
	voters := c.names[:len(members.Servers)]
	var err error
	c.trace, err = rafttrace.Open(path, c.names, "", rafttrace.Header{"voters": voters})
	must(err)
	for _, name := range c.names {
		s := c.servers[name]
		if slices.Contains(voters, name) {
			c.config.LocalID = raft.ServerID(name)
			must(raft.BootstrapCluster(&c.config, &s.log, s.store, s.snapshots, nil, members))
		}
		s.start(c.configOf(name), c.counts)
		must(c.trace.Initial(name, s.state()))
	}
}

func (c *cluster) pick() *server { return c.servers[c.names[c.Intn(len(c.names))]] }

// disturb may cause a fault, or ask a server for something.
func (c *cluster) disturb(s *server) {
	other := c.pick().name
	id, address, node := raft.ServerID(other), raft.ServerAddress(other), s.node
	switch chance := c.Intn(1000); {
	case node == nil:
		if chance < 60 {
			s.start(c.configOf(s.name), c.counts)
			c.trace.Restarted(s.name)
			c.settle(s)
			c.counts["restart"]++
		}
	case chance < 4:
		s.crash()
	case chance < 10:
		sides := 1 + c.Intn(2)
		for _, name := range c.names {
			c.servers[name].side = c.Intn(sides)
		}
		c.counts["partition"] += sides - 1
	case chance < 25:
		go node.Snapshot()
	case chance >= 990:
		go s.clients.write(fmt.Sprint("c", c.now), fmt.Sprint("set ", c.now))
	case node.State() != raft.Leader:
	case chance >= 900:
		go s.clients.read(fmt.Sprint("r", c.now))
	case chance < 32:
		go node.LeadershipTransferToServer(id, address)
	case chance < 150:
		go s.clients.write(fmt.Sprint("c", c.now), fmt.Sprint("set ", c.now))
	case chance < 200 && c.membersChange:
		c.counts["change"]++
		switch c.Intn(6) {
		case 0:
			go node.RemoveServer(id, 0, 0)
		case 1:
			go node.DemoteVoter(id, 0, 0)
		case 2:
			go node.AddNonvoter(id, address, 0, 0)
		default:
			go node.AddVoter(id, address, 0, 0)
		}
	}
}

// settle waits until the library rests. It logs the server that was called, and each that did something.
func (c *cluster) settle(called *server, received ...rafttrace.Message) {
	synctest.Wait()
	for _, name := range c.names {
		s := c.servers[name]
		if s.node == nil {
			continue
		}
		var events []rafttrace.Message
		if s == called {
			events = received
		}
		events = append(events, s.clients.takeEvents()...)
		for _, sent := range s.takeSent() {
			c.counts["message"]++
			sent.logged["id"] = c.counts["message"]
			events = append(events, rafttrace.To(sent.to, sent.logged))
			c.send(sent)
		}
		if summary := s.summary(); s == called || len(events) > 0 || summary != s.logged {
			must(c.trace.Call(name, s.state(), append(events, rafttrace.Applied(s.applied))...))
			s.logged, s.applied = summary, nil
			c.lines++
		}
	}
}

// send loses a message, or lets it arrive once or twice, sometimes after its sender has given up.
func (c *cluster) send(p packet) {
	for _, percent := range []int{97, 3} {
		if c.Intn(100) >= percent {
			continue
		}
		p.due = c.now + 1 + c.Intn(8)
		if c.Intn(30) == 0 {
			p.due += c.Intn(200)
		}
		c.network = append(c.network, p)
	}
}

func (c *cluster) deliver(p packet) {
	to := c.servers[p.to]
	if to.node == nil || to.side != c.servers[p.from].side || !to.receive(p) {
		return
	}
	if p.logged["type"] == "InstallSnapshotRequest" {
		c.counts["snapshot"]++
	}
	c.settle(to, rafttrace.From(p.from, p.logged))
}
