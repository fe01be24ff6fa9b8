package hcharm

import (
	"errors"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

const never = time.Hour

type server struct {
	*raft.Raft
	name      string
	disk      *raft.InmemStore
	transport *raft.InmemTransport
	machine   *fsm
	crashAt   string        // The write of this key is the first that does not happen.
	crashed   chan struct{} // closed then
	held      chan struct{} // If set, a request for a vote waits until it is closed.
}

// crashingStore fails the write of one key.
type crashingStore struct {
	*raft.InmemStore
	key     string
	crashed chan struct{}
}

func (s crashingStore) crashesAt(key []byte) error {
	if string(key) != s.key {
		return nil
	}
	close(s.crashed)
	return errors.New("the power is off")
}

func (s crashingStore) Set(key, value []byte) error {
	if err := s.crashesAt(key); err != nil {
		return err
	}
	return s.InmemStore.Set(key, value)
}

func (s crashingStore) SetUint64(key []byte, value uint64) error {
	if err := s.crashesAt(key); err != nil {
		return err
	}
	return s.InmemStore.SetUint64(key, value)
}

type slowVotes struct {
	*raft.InmemTransport
	held chan struct{}
}

func (t slowVotes) RequestVote(id raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, reply *raft.RequestVoteResponse) error {
	if t.held != nil {
		<-t.held
	}
	return t.InmemTransport.RequestVote(id, to, request, reply)
}

func (s *server) config(timeout time.Duration) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = raft.ServerID(s.name), io.Discard
	config.HeartbeatTimeout, config.LeaderLeaseTimeout, config.ElectionTimeout = timeout, timeout, never
	return config
}

// start runs the server from its disk. It reaches only `peers`, and campaigns once after `timeout`.
func (s *server) start(t *testing.T, timeout time.Duration, peers ...*server) {
	_, s.transport = raft.NewInmemTransport(raft.ServerAddress(s.name))
	s.connect(peers...)
	s.machine, s.crashed = &fsm{}, make(chan struct{})
	started, err := raft.NewRaft(s.config(timeout), s.machine, s.disk, crashingStore{s.disk, s.crashAt, s.crashed}, raft.NewInmemSnapshotStore(), slowVotes{s.transport, s.held})
	must(t, err)
	s.Raft, s.crashAt = started, ""
}

func (s *server) connect(peers ...*server) {
	for _, peer := range peers {
		s.transport.Connect(peer.transport.LocalAddr(), peer.transport)
		peer.transport.Connect(s.transport.LocalAddr(), s.transport)
	}
}

func (s *server) leads() bool { return s.State() == raft.Leader }

func stop(servers ...*server) {
	for _, each := range servers {
		_ = each.Shutdown().Error()
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func becomes(condition func() bool) bool {
	for end := time.Now().Add(6 * time.Second); time.Now().Before(end) && !condition(); {
		time.Sleep(5 * time.Millisecond)
	}
	return condition()
}

func await(t *testing.T, condition func() bool) {
	t.Helper()
	if !becomes(condition) {
		t.Fatal("a step did not happen")
	}
}

func tornVote(t *testing.T, isTorn bool) {
	const soon = 300 * time.Millisecond
	a, b, c := &server{name: "a"}, &server{name: "b"}, &server{name: "c"}
	for _, each := range []*server{a, b, c} {
		each.disk = raft.NewInmemStore()
		_, transport := raft.NewInmemTransport(raft.ServerAddress(each.name))
		must(t, raft.BootstrapCluster(each.config(never), each.disk, each.disk, raft.NewInmemSnapshotStore(), transport, voters("a", "b", "c")))
	}

	// Term 2: b votes for a.
	b.start(t, never)
	a.start(t, soon, b)
	await(t, a.leads)
	c.start(t, never, a)
	await(t, func() bool { return c.LastIndex() == 2 })
	stop(a, b, c)

	// Term 3: a elects c.
	a.start(t, never)
	c.start(t, 2*time.Second, a)
	await(t, func() bool { return c.leads() && a.LastIndex() == 3 })
	stop(a)

	// a wins a pre-vote, and campaigns for term 4. Its request is slow. Meanwhile c and b commit x.
	b.start(t, never)
	a.held = make(chan struct{})
	a.start(t, soon, b)
	await(t, func() bool { return a.CurrentTerm() == 4 })
	c.connect(b)
	x := c.Apply([]byte("x"), 0)
	must(t, x.Error())
	stop(b, c)

	// b campaigns for term 4 too, and crashes while it stores its own vote.
	c.start(t, never)
	b.crashAt = "LastVoteTerm"
	if isTorn {
		b.crashAt = "LastVoteCand"
	}
	b.start(t, soon, c)
	await(t, func() bool { return b.CurrentTerm() == 4 })
	<-b.crashed
	stop(b, c)

	// The request of a arrives. a lacks x.
	b.start(t, never, a)
	close(a.held)
	defer stop(a, b)
	if !becomes(a.leads) {
		return
	}
	must(t, a.Apply([]byte("y"), 0).Error())
	await(t, func() bool { return b.machine.v.Load() == "y" })
	var entry raft.Log
	must(t, b.disk.GetLog(x.Index(), &entry))
	if string(entry.Data) != "x" {
		t.Errorf("HARM: x was acknowledged at index %d, and a has committed another entry there", x.Index())
	}
}

func TestTornVote(t *testing.T)                        { simulate(t, tornVote, true) }
func TestTornVote_ControlCrashBeforeBoth(t *testing.T) { simulate(t, tornVote, false) }
