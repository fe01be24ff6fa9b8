package main

import (
	"context"
	"testing"
	"time"

	"github.com/lni/dragonboat/v4/config"
	pb "github.com/lni/dragonboat/v4/raftpb"
)

func pendingRead(t *testing.T, reads bool) {
	c := newCluster(t)
	c.add(config.Config{ReplicaID: 2, ElectionRTT: never})
	c.add(config.Config{ReplicaID: 3, ElectionRTT: never, IsNonVoting: true})
	confirmation := make(chan pb.Message, 1)
	c.lose(func(m pb.Message) bool {
		if m.Type == pb.HeartbeatResp && m.Hint != 0 {
			offer(confirmation, m)
		}
		return m.Type == pb.HeartbeatResp && m.From == 2
	})
	if reads {
		_, err := c.hosts[1].ReadIndex(1, time.Second)
		must(err)
		c.await(confirmation)
	}
	c.remove(1, 2)

	// n3 misses one write. Only a heartbeat or another write makes the leader send it again.
	c.lose(func(m pb.Message) bool { return m.To == 3 || m.From == 2 })
	write(c.hosts[1], "new")
	time.Sleep(time.Second)
	heartbeats := make(chan pb.Message, 1)
	c.lose(func(m pb.Message) bool {
		if m.Type == pb.Heartbeat && m.To == 3 {
			offer(heartbeats, m)
		}
		return false
	})
	served := succeeds(func(ctx context.Context) error { _, err := c.hosts[3].SyncRead(ctx, 1, nil); return err })
	if !served && len(heartbeats) == 0 {
		t.Error("HARM: for 10 s on a healthy network, the non-voting replica got no heartbeat and served no read")
	} else if !served {
		t.Error("n3 got heartbeats, but served no read")
	}
}
func TestPendingRead(t *testing.T)               { pendingRead(t, true) }
func TestPendingRead_ControlNoRead(t *testing.T) { pendingRead(t, false) }
