package hcharm

import (
	"io"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"
)

// truncated is a follower among five voters. The test plays the leaders.
type truncated struct {
	store   *raft.InmemStore
	accepts func(raft.AppendEntriesRequest) bool
}

var ofTerm3 = raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 1, PrevLogTerm: 1, Entries: []*raft.Log{{Index: 2, Term: 3}}}

// The follower gets the entries 2 and 3 of term 2. Then the leader of term 3 replaces them.
func truncate(t *testing.T, writeFails bool) truncated {
	_, leader := raft.NewInmemTransport("1")
	_, transport := raft.NewInmemTransport("2")
	leader.Connect("2", transport)
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = "2", io.Discard
	store, isArmed := raft.NewInmemStore(), new(atomic.Bool)
	follower, err := raft.NewRaft(config, &fsm{}, failsOnce{store, isArmed}, store, raft.NewInmemSnapshotStore(), transport)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { follower.Shutdown().Error() })

	accepts := func(request raft.AppendEntriesRequest) bool {
		var reply raft.AppendEntriesResponse
		request.RPCHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("1"), Addr: []byte("1")}
		if err := leader.AppendEntries("2", "2", &request, &reply); err != nil {
			t.Fatal(err)
		}
		return reply.Success
	}
	members := raft.EncodeConfiguration(voters("1", "2", "3", "4", "5"))
	old := []*raft.Log{{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: members}, {Index: 2, Term: 2}, {Index: 3, Term: 2}}
	if !accepts(raft.AppendEntriesRequest{Term: 2, Entries: old}) {
		t.Fatal("the follower rejected the first entries")
	}
	isArmed.Store(writeFails)
	if accepts(ofTerm3) == writeFails {
		t.Fatal("the reply does not match the result of the write")
	}
	return truncated{store, accepts}
}

// The leader of term 2 is elected again, and sends the entry after its old ones.
func acknowledgesGap(t *testing.T, writeFails bool) {
	follower := truncate(t, writeFails)
	next := raft.AppendEntriesRequest{Term: 4, PrevLogEntry: 3, PrevLogTerm: 2, Entries: []*raft.Log{{Index: 4, Term: 4}}}
	if follower.accepts(next) && follower.store.GetLog(3, &raft.Log{}) != nil {
		t.Error("HARM: the follower acknowledged the log up to entry 4, but it does not have entry 3")
	}
}

// The leader of term 3 sends its entry again, and the store works.
func neverCatchesUp(t *testing.T, writeFails bool) {
	follower := truncate(t, writeFails)
	for range 10 {
		if follower.accepts(ofTerm3) {
			return
		}
	}
	t.Error("HARM: the store works again, but the follower rejected the same entry ten more times")
}

func TestFailedTruncationGap(t *testing.T)                        { simulate(t, acknowledgesGap, true) }
func TestFailedTruncationGap_ControlWriteSucceeds(t *testing.T)   { simulate(t, acknowledgesGap, false) }
func TestFailedTruncationStall(t *testing.T)                      { simulate(t, neverCatchesUp, true) }
func TestFailedTruncationStall_ControlWriteSucceeds(t *testing.T) { simulate(t, neverCatchesUp, false) }
