package etcdharm

import (
	"testing"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

func removedLeader(t *testing.T, stepsDown bool) {
	c := newCluster(raft.Config{StepDownOnRemoval: stepsDown}, 1, 2)
	c.n[1].rn.Campaign()
	c.run(all)
	must(c.n[1].rn.Propose([]byte("old")))
	c.run(all)
	must(c.n[1].rn.ProposeConfChange(&pb.ConfChange{Type: pb.ConfChangeRemoveNode.Enum(), NodeId: new(uint64(1))}))
	c.run(all)

	c.ticks(30, without(1))
	must(c.n[2].rn.Propose([]byte("new")))
	c.run(without(1))
	if c.n[2].value != "new" {
		t.Fatal("n2 has not committed the write")
	}
	c.n[1].rn.ReadIndex([]byte("r"))
	c.run(without(1))
	if got, isServed := c.n[1].answers["r"]; isServed && got != "new" {
		t.Errorf("HARM: the write of \"new\" was acknowledged, and a later ReadIndex read at the removed leader gave %q", got)
	}
}
func TestRemovedLeader(t *testing.T)                  { removedLeader(t, false) }
func TestRemovedLeader_ControlStepsDown(t *testing.T) { removedLeader(t, true) }
