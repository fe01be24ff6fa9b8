// These tests use only the public API: real NodeHosts, with a transport in memory that can lose messages.
// A test fails if it sees harm. A control passes.
package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/raftio"
	pb "github.com/lni/dragonboat/v4/raftpb"
	sm "github.com/lni/dragonboat/v4/statemachine"
)

// Election timeouts, in ticks of 10 ms. They let a test choose who campaigns.
const soon, never = 100, 1_000_000

// patience is how long a test waits for what must happen on a healthy network.
const patience = 10 * time.Second

type cluster struct {
	t        *testing.T
	hosts    map[uint64]*dragonboat.NodeHost
	handlers sync.Map
	lock     sync.Mutex
	loses    func(pb.Message) bool
}

func address(id uint64) string { return fmt.Sprint("n", id) }

// newCluster starts n1 as the only voter.
func newCluster(t *testing.T) *cluster {
	for _, name := range []string{"raft", "rsm", "transport", "dragonboat", "logdb", "tan", "config", "registry"} {
		logger.GetLogger(name).SetLevel(logger.CRITICAL)
	}
	c := &cluster{t: t, hosts: map[uint64]*dragonboat.NodeHost{}}
	c.start(config.Config{ReplicaID: 1, ElectionRTT: soon}, map[uint64]string{1: address(1)})
	write(c.hosts[1], "old")
	return c
}

func (c *cluster) start(replica config.Config, members map[uint64]string) {
	settings := config.NodeHostConfig{NodeHostDir: c.t.TempDir(), RTTMillisecond: 10, RaftAddress: address(replica.ReplicaID)}
	settings.Expert.LogDBFactory, settings.Expert.TransportFactory = factory{}, c
	host, err := dragonboat.NewNodeHost(settings)
	must(err)
	c.t.Cleanup(host.Close)
	replica.ShardID, replica.HeartbeatRTT = 1, 2
	must(host.StartReplica(members, members == nil, func(uint64, uint64) sm.IStateMachine { return &list{} }, replica))
	c.hosts[replica.ReplicaID] = host
}

// add returns when the new member has caught up.
func (c *cluster) add(replica config.Config) {
	c.start(replica, nil)
	request := c.hosts[1].SyncRequestAddReplica
	if replica.IsNonVoting {
		request = c.hosts[1].SyncRequestAddNonVoting
	}
	retry(func(ctx context.Context) error {
		return request(ctx, 1, replica.ReplicaID, address(replica.ReplicaID), 0)
	})
	read(c.hosts[replica.ReplicaID])
}

func (c *cluster) remove(leader, id uint64) {
	retry(func(ctx context.Context) error { return c.hosts[leader].SyncRequestDeleteReplica(ctx, 1, id, 0) })
}

// lose says which messages are lost from now on. With nil, the network is healthy.
func (c *cluster) lose(loses func(pb.Message) bool) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.loses = loses
}

func (c *cluster) isLost(m pb.Message) bool {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.loses != nil && c.loses(m)
}

func (c *cluster) deliver(m pb.Message) {
	if handler, ok := c.handlers.Load(address(m.To)); ok {
		handler.(raftio.MessageHandler)(pb.MessageBatch{
			Requests: []pb.Message{m}, SourceAddress: address(m.From), DeploymentId: 1, BinVer: raftio.TransportBinVersion,
		})
	}
}

// offer keeps a message if the channel has room for it.
func offer(kept chan pb.Message, m pb.Message) {
	select {
	case kept <- m:
	default:
	}
}

func (c *cluster) await(kept chan pb.Message) pb.Message {
	select {
	case m := <-kept:
		return m
	case <-time.After(time.Minute):
		panic("an expected message was not sent")
	}
}

// succeeds repeats a request until the patience ends.
func succeeds(request func(context.Context) error) bool {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		err := request(ctx)
		cancel()
		if err == nil {
			return true
		}
	}
	return false
}

func (c *cluster) Validate(string) bool { return true }
func (c *cluster) Create(host config.NodeHostConfig, handler raftio.MessageHandler, _ raftio.ChunkHandler) raftio.ITransport {
	c.handlers.Store(host.RaftAddress, handler)
	return transport{c, host.RaftAddress}
}

type transport struct {
	cluster *cluster
	address string
}

func (transport) Name() string   { return "memory" }
func (transport) Start() error   { return nil }
func (t transport) Close() error { t.cluster.handlers.Delete(t.address); return nil }
func (t transport) GetConnection(context.Context, string) (raftio.IConnection, error) {
	return connection{t.cluster}, nil
}
func (transport) GetSnapshotConnection(context.Context, string) (raftio.ISnapshotConnection, error) {
	return nil, errors.New("these tests take no snapshots")
}

type connection struct{ cluster *cluster }

func (connection) Close() {}
func (c connection) SendMessageBatch(batch pb.MessageBatch) error {
	// The receiver must not share memory with the sender.
	var copied pb.MessageBatch
	pb.MustUnmarshal(&copied, pb.MustMarshal(&batch))
	for _, m := range copied.Requests {
		if !c.cluster.isLost(m) {
			c.cluster.deliver(m)
		}
	}
	return nil
}
