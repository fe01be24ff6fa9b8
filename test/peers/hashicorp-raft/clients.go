package main

import (
	"slices"
	"sync"

	"github.com/hashicorp/raft"
	"lockstep-raft.test/peers/hashicorp-raft/rafttrace"
)

// clients is what one incarnation of a server does for its clients.
type clients struct {
	node   *raft.Raft
	mutex  sync.Mutex
	events []rafttrace.Message
	reads  []read
	// The last term in which this server committed a barrier. Before that its commit index may be old.
	readyTerm uint64
	counts    map[string]int
}

// read waits until the state machine has applied an index.
type read struct {
	id    string
	index uint64
}

func (c *clients) locked(change func()) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	change()
}

func (c *clients) log(what string, event rafttrace.Message) {
	c.locked(func() {
		c.events = append(c.events, event)
		c.counts[what]++
	})
}

func (c *clients) write(id, command string) {
	c.log("command", rafttrace.Asked(id, command))
	future := c.node.Apply([]byte(command), 0)
	switch future.Error() {
	case nil:
		c.log("command answered", rafttrace.Answered(id, future.Index()))
	case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress:
		c.log("command rejected", rafttrace.Refused(id))
	}
}

// read goes through the log with a barrier. With -verify, it does so only once in a term, and then asks
// the followers with VerifyLeader.
func (c *clients) read(id string) {
	c.log("read", rafttrace.AskedToRead(id))
	term, index, isReady := c.node.CurrentTerm(), c.node.CommitIndex(), false
	c.locked(func() { isReady = c.readyTerm == term })
	var err error
	if isReady && *verify {
		err = c.node.VerifyLeader().Error()
	} else {
		err = c.node.Barrier(0).Error()
	}
	if err != nil || c.node.CurrentTerm() != term {
		c.log("read rejected", rafttrace.Refused(id))
		return
	}
	c.locked(func() { c.readyTerm, c.reads = term, append(c.reads, read{id, index}) })
}

// takeEvents serves the reads that can be served, and gives what happened since the last call. The
// library must rest.
func (c *clients) takeEvents() (events []rafttrace.Message) {
	applied := c.node.AppliedIndex()
	c.reads = slices.DeleteFunc(c.reads, func(r read) bool {
		if r.index <= applied {
			c.log("read answered", rafttrace.Answered(r.id, applied))
		}
		return r.index <= applied
	})
	events, c.events = c.events, nil
	return events
}
