// Ordinary tests of a program that uses hashicorp/raft. clusters.long.test.ts checks their traces.
package rafttrace

import (
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

type counter struct{}

func (counter) Apply(*raft.Log) interface{}         { return nil }
func (counter) Snapshot() (raft.FSMSnapshot, error) { return nil, io.EOF }
func (counter) Restore(io.ReadCloser) error         { return nil }

type member struct {
	*raft.Raft
	config    *raft.Config
	store     *raft.InmemStore
	transport *raft.InmemTransport
}

// reopened is another object with the same content, as a store on a disk is after a restart.
type reopened struct{ *raft.InmemStore }

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// prepare connects servers whose addresses begin with the shard's name.
func prepare(shard string, names ...string) (all []*member) {
	for _, name := range names {
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput = raft.ServerID(name), io.Discard
		config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = 300*time.Millisecond, 300*time.Millisecond, 300*time.Millisecond
		_, transport := raft.NewInmemTransport(raft.ServerAddress(shard + name))
		all = append(all, &member{config: config, store: raft.NewInmemStore(), transport: transport})
	}
	connect(all)
	return all
}

func connect(all []*member) {
	for _, one := range all {
		for _, other := range all {
			one.transport.Connect(other.transport.LocalAddr(), other.transport)
		}
	}
}

func configure(all ...*member) (members raft.Configuration) {
	for _, each := range all {
		members.Servers = append(members.Servers, raft.Server{ID: each.config.LocalID, Address: each.transport.LocalAddr()})
	}
	return members
}

func bootstrap(t *testing.T, all []*member) []*member {
	for _, each := range all {
		succeed(t, raft.BootstrapCluster(each.config, each.store, each.store, raft.NewInmemSnapshotStore(), each.transport, configure(all...)))
	}
	return all
}

func start(t *testing.T, all ...*member) []*member {
	for _, each := range all {
		each.startWith(t, each.store, each.store)
	}
	return all
}

func (m *member) startWith(t *testing.T, logs raft.LogStore, stable raft.StableStore) {
	started, err := NewRaft(t, m.config, counter{}, logs, stable, raft.NewInmemSnapshotStore(), m.transport)
	succeed(t, err)
	m.Raft = started
	t.Cleanup(func() { started.Shutdown().Error() })
}

func stop(t *testing.T, all ...*member) {
	for _, each := range all {
		succeed(t, each.Shutdown().Error())
	}
}

func three(t *testing.T, shard string) []*member {
	return bootstrap(t, prepare(shard, "n1", "n2", "n3"))
}

// write waits until all these servers have applied a new command, and gives their leader.
func write(t *testing.T, all ...*member) *member {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		for _, leader := range all {
			result := leader.Apply([]byte(fmt.Sprint(time.Now().UnixNano())), time.Second)
			if result.Error() != nil {
				continue
			}
			for _, each := range all {
				for each.AppliedIndex() < result.Index() && time.Now().Before(end) {
					time.Sleep(10 * time.Millisecond)
				}
			}
			return leader
		}
	}
	t.Fatal("no write")
	return nil
}

func grow(t *testing.T, all []*member) {
	succeed(t, start(t, all[0])[0].BootstrapCluster(configure(all[0])).Error())
	for count, joiner := range start(t, all[1:]...) {
		succeed(t, write(t, all[:count+1]...).AddVoter(joiner.config.LocalID, joiner.transport.LocalAddr(), 0, 0).Error())
	}
	write(t, all...)
}

func TestJoinInTwoShards(t *testing.T) {
	grow(t, prepare("a", "[::1]:1", "n2", "n3"))
	grow(t, prepare("b", "[::1]:1", "n2", "n3"))
}

func TestTwoShards(t *testing.T) {
	a, b := three(t, "a"), three(t, "b")
	start(t, a[0], b[0], b[1], a[1], b[2], a[2])
	write(t, a...)
	write(t, b...)
	stop(t, a[0], b[0])
	a[0].startWith(t, reopened{a[0].store}, reopened{a[0].store})
	start(t, b[0])
	connect(a)
	connect(b)
	write(t, b...)
	write(t, a...)
}

func TestOverlappingNames(t *testing.T) {
	a, b := start(t, three(t, "a")...), start(t, bootstrap(t, prepare("b", "n4", "n2", "n3"))...)
	write(t, b...)
	write(t, a...)
}

func TestInTurn(t *testing.T) {
	for i := 0; i < 2; i++ {
		all := start(t, three(t, "")...)
		write(t, all...)
		stop(t, all...)
	}
}

// The library's State() is Follower again if Shutdown meets a request of a later term.
func TestStopDuringRequest(t *testing.T) {
	all := start(t, three(t, "")...)
	leader := write(t, all...)
	stopping := make(chan raft.Future, len(all))
	for _, each := range all {
		var once sync.Once
		each.RegisterObserver(raft.NewObserver(nil, false, func(seen *raft.Observation) bool {
			if request, isVote := seen.Data.(raft.RequestVoteRequest); isVote && request.Term > seen.Raft.CurrentTerm() {
				once.Do(func() { stopping <- seen.Raft.Shutdown() })
			}
			return false
		}))
	}
	// The next term begins with a handover, or with a timeout if that fails.
	leader.LeadershipTransfer().Error()
	leader.Shutdown().Error()
	succeed(t, (<-stopping).Error())
	stop(t, all...)
	write(t, start(t, three(t, "")...)...)
}

func TestAllReopen(t *testing.T) {
	all := start(t, three(t, "")...)
	write(t, all...)
	stop(t, all...)
	connect(all)
	for _, each := range all {
		each.startWith(t, reopened{each.store}, reopened{each.store})
	}
	write(t, all...)
}

func TestRestartInSubtest(t *testing.T) {
	all := start(t, three(t, "")...)
	write(t, all...)
	t.Run("restart", func(t *testing.T) {
		stop(t, all[0])
		connect(all)
		start(t, all[0])
		write(t, all...)
	})
}

// A subtest's own cluster has the names and the addresses of the enclosing one.
func TestOwnClusterInSubtest(t *testing.T) {
	all := start(t, three(t, "")...)
	write(t, all...)
	t.Run("beside", func(t *testing.T) { write(t, start(t, three(t, "")...)...) })
	stop(t, all...)
	t.Run("after", func(t *testing.T) { write(t, start(t, three(t, "")...)...) })
}

// The unsafe twin of TestInTurn: two servers lose their disks, and go on without the committed entry.
func TestLostDisks(t *testing.T) {
	all := start(t, three(t, "")...)
	leader := write(t, all...)
	for i, fresh := range three(t, "") {
		if all[i] != leader {
			stop(t, all[i])
			all[i] = fresh
		}
	}
	var others []*member
	for _, each := range all {
		if each != leader {
			others = append(others, each)
		}
	}
	write(t, start(t, others...)...)
}

func TestSetUp(t *testing.T) {
	all := start(t, three(t, "")...)
	write(t, all...)
	EndSetUp(t)
	write(t, all...)
}

func TestSameAddresses(t *testing.T) {
	a, b := start(t, three(t, "")...), start(t, three(t, "")...)
	write(t, b...)
	write(t, a...)
}
