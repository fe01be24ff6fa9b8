package etcdharm

import (
	"testing"

	"go.etcd.io/raft/v3"
)

// The leader's disk stands still. Each write goes to all servers, so any leader would take it.
func stalledLeader(t *testing.T, limit uint64) {
	c := newCluster(raft.Config{AsyncStorageWrites: true, CheckQuorum: true, MaxUncommittedEntriesSize: limit}, 1, 2, 3)
	c.n[1].rn.Campaign()
	c.run(all)
	c.n[1].slowDisk = true
	for _, value := range []string{"early", "late"} {
		for range 100 {
			for _, n := range c.n {
				n.rn.Propose([]byte(value))
			}
			c.ticks(10, all)
		}
	}
	if c.n[2].value != "late" {
		t.Errorf("HARM: n2 and n3 have working disks, but committed none of the last 300 writes in 1,000 ticks")
	}
}
func TestStalledLeader(t *testing.T)                { stalledLeader(t, 100) }
func TestStalledLeader_ControlNoLimit(t *testing.T) { stalledLeader(t, 0) }
