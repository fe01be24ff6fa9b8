package hcharm

import (
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Entry 3 of n1 reaches nobody. In the control those calls hang instead of failing, so there is no backoff.
func oldTerm(t *testing.T, callsFail bool) {
	var sentUnderOldTerm atomic.Bool
	end := make(chan struct{})
	n1, n2 := startLeader(t, func(request *raft.AppendEntriesRequest) error {
		if len(request.Entries) == 0 || request.Entries[len(request.Entries)-1].Index < 3 {
			return nil
		}
		if request.Term == 2 && request.Entries[len(request.Entries)-1].Term == 3 && request.LeaderCommitIndex == 3 {
			sentUnderOldTerm.Store(true)
		}
		if !callsFail {
			<-end
		}
		return io.ErrClosedPipe
	})
	defer func() { close(end); n1.Shutdown().Error() }()
	n1.Apply([]byte("old"), 0)
	time.Sleep(time.Minute)

	var reply raft.AppendEntriesResponse
	err := n2.AppendEntries("1", "1", &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("2"), Addr: []byte("2")},
		Term:      3, PrevLogEntry: 2, PrevLogTerm: 2, LeaderCommitIndex: 3,
		Entries: []*raft.Log{{Index: 3, Term: 3, Type: raft.LogNoop}},
	}, &reply)
	if err != nil || !reply.Success {
		t.Fatal("n1 did not follow n2", err)
	}
	time.Sleep(time.Minute)
	if sentUnderOldTerm.Load() {
		t.Error("BROKEN RULE: n1 sent a request of term 2 with an entry of term 3, and called that entry committed")
	}
}
func TestOldTerm(t *testing.T)                  { simulate(t, oldTerm, true) }
func TestOldTerm_ControlNoBackoff(t *testing.T) { simulate(t, oldTerm, false) }
