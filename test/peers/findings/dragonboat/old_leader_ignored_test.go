package main

import (
	"context"
	"errors"
	"testing"

	"github.com/lni/dragonboat/v4/config"
	pb "github.com/lni/dragonboat/v4/raftpb"
)

// In the control, n3 does not campaign while it is cut off.
func oldLeaderIgnored(t *testing.T, timeoutOfN3 uint64) {
	c := newCluster(t)
	c.add(config.Config{ReplicaID: 2, ElectionRTT: never})
	c.add(config.Config{ReplicaID: 3, ElectionRTT: timeoutOfN3})
	campaigns := make(chan pb.Message, 1)
	c.lose(func(m pb.Message) bool {
		if m.Type == pb.RequestVote && m.From == 3 {
			offer(campaigns, m)
		}
		return m.From == 3 || m.To == 3
	})
	c.add(config.Config{ReplicaID: 4, ElectionRTT: 3 * soon})
	c.add(config.Config{ReplicaID: 5, ElectionRTT: never})
	retry(func(context.Context) error {
		if leader, _, _, _ := c.hosts[4].GetLeaderID(1); leader == 4 {
			return nil
		}
		return errors.Join(errors.New("n4 does not lead"), c.hosts[1].RequestLeaderTransfer(1, 4))
	})
	for _, id := range []uint64{1, 2} {
		c.remove(4, id)
		c.hosts[id].StopShard(1) // It may have stopped itself.
	}
	_, term, _, err := c.hosts[4].GetLeaderID(1)
	must(err)
	for timeoutOfN3 != never && c.await(campaigns).Term <= term {
	}
	must(c.hosts[5].StopShard(1))
	c.lose(nil)
	if !succeeds(func(ctx context.Context) error {
		_, err := c.hosts[4].SyncPropose(ctx, c.hosts[4].GetNoOPSession(1), []byte("new"))
		return err
	}) {
		t.Error("HARM: n3 and n4 are a connected majority, but committed nothing for 10 s")
	}
}
func TestOldLeaderIgnored(t *testing.T)                   { oldLeaderIgnored(t, soon) }
func TestOldLeaderIgnored_ControlNoCampaign(t *testing.T) { oldLeaderIgnored(t, never) }
