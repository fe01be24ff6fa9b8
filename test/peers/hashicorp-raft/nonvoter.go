package main

import "github.com/hashicorp/raft"

// runNonvoter scripts a stale read. The slow leader n1 reaches only the non-voter n4, while n2 and n3
// elect a leader and commit. In the control, n1 does not reach n4 either.
func (c *cluster) runNonvoter(path string, isControl bool) {
	c.config, c.slowServer, c.membersChange = chooseConfig(c.Rand), "n1", true
	c.begin(path, 4)
	n1 := c.servers["n1"]
	for n1.node.State() != raft.Leader {
		c.waitUntil(func() bool { return c.leaderOf("n1", "n2", "n3") != nil })
		if leader := c.leaderOf("n2", "n3"); leader != nil {
			c.finish(func() { leader.node.LeadershipTransferToServer("n1", "n1").Error() })
			c.waitUntil(func() bool { return c.leaderOf("n1", "n2", "n3") != nil })
		}
	}
	c.finish(func() { n1.clients.write("c1", "set old") })
	c.finish(func() { must(n1.node.AddNonvoter("n4", "n4", 0, 0).Error()) })
	// The first read of a term goes through the log, and the second uses VerifyLeader.
	*verify = true
	c.finish(func() { n1.clients.read("r1") })

	c.servers["n2"].side, c.servers["n3"].side = 1, 1
	if isControl {
		c.servers["n4"].side = 2
	}
	c.waitUntil(func() bool { return c.leaderOf("n2", "n3") != nil })
	c.finish(func() { c.leaderOf("n2", "n3").clients.write("c2", "set new") })
	c.finish(func() { n1.clients.read("r2") })
	must(c.trace.Close())
}

func (c *cluster) leaderOf(names ...string) *server {
	for _, name := range names {
		if s := c.servers[name]; s.node.State() == raft.Leader {
			return s
		}
	}
	return nil
}

// finish lets time pass until a call of the library has returned.
func (c *cluster) finish(call func()) {
	done := make(chan bool, 1)
	go func() {
		call()
		done <- true
	}()
	c.settle(nil)
	c.waitUntil(func() bool { return len(done) > 0 })
}

func (c *cluster) waitUntil(isReached func() bool) {
	for ; !isReached(); c.now++ {
		if c.now == 20_000 {
			panic("the script is stuck")
		}
		c.tick()
	}
}
