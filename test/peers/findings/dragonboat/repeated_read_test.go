package main

import (
	"context"
	"strings"
	"testing"

	"github.com/lni/dragonboat/v4/config"
	pb "github.com/lni/dragonboat/v4/raftpb"
)

func repeatedRead(t *testing.T, duplicates bool) {
	c := newCluster(t)
	c.add(config.Config{ReplicaID: 2, ElectionRTT: 3 * soon})
	c.add(config.Config{ReplicaID: 3, ElectionRTT: never})

	// n2 forwards the read A, and confirms it. The response of n3 is delayed.
	forwarded, delayed := make(chan pb.Message, 1), make(chan pb.Message, 1)
	var hintOfA uint64
	c.lose(func(m pb.Message) bool {
		if m.Type == pb.ReadIndex && hintOfA == 0 {
			hintOfA = m.Hint
			offer(forwarded, m)
		}
		isDelayed := m.Type == pb.HeartbeatResp && m.From == 3 && m.Hint != 0 && m.Hint == hintOfA
		if isDelayed {
			offer(delayed, m)
		}
		return isDelayed
	})
	read(c.hosts[2])
	readA, responseToA := c.await(forwarded), c.await(delayed)

	// n1 is cut off, and n2 replaces it. Then n1 gets the read B.
	heartbeatForB := make(chan pb.Message, 1)
	c.lose(func(m pb.Message) bool {
		if m.Type == pb.Heartbeat && m.From == 1 && m.Hint != 0 && m.Hint != hintOfA {
			offer(heartbeatForB, m)
		}
		return m.From == 1 || m.To == 1
	})
	write(c.hosts[2], "new")
	answer := make(chan any)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		value, _ := c.hosts[1].SyncRead(ctx, 1, nil)
		answer <- value
	}()
	c.await(heartbeatForB)
	if duplicates {
		c.deliver(readA)
	}
	c.deliver(responseToA)
	if value, ok := (<-answer).(string); ok && !strings.Contains(value, "new") {
		t.Error(`HARM: after "new" was acknowledged, SyncRead on n1 did not see it`)
	}
}
func TestRepeatedRead(t *testing.T)                    { repeatedRead(t, true) }
func TestRepeatedRead_ControlNoDuplicate(t *testing.T) { repeatedRead(t, false) }
