package hcharm

import (
	"io"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// The test plays the leaders of terms 2 and 3. In the control, the follower's log ends before the snapshot.
func conflictKept(t *testing.T, conflicts bool) {
	_, leader := raft.NewInmemTransport("1")
	_, transport := raft.NewInmemTransport("2")
	leader.Connect("2", transport)
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = "2", io.Discard
	store := raft.NewInmemStore()
	follower, err := raft.NewRaft(config, &restoringFSM{}, store, store, raft.NewInmemSnapshotStore(), transport)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { follower.Shutdown().Error() }()

	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("1"), Addr: []byte("1")}
	accepts := func(request raft.AppendEntriesRequest) bool {
		var reply raft.AppendEntriesResponse
		request.RPCHeader = header
		if err := leader.AppendEntries("2", "2", &request, &reply); err != nil {
			t.Fatal(err)
		}
		return reply.Success
	}
	members := raft.EncodeConfiguration(voters("1", "2", "3"))
	old := []*raft.Log{{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: members}, {Index: 2, Term: 2}}
	if conflicts {
		old = append(old, &raft.Log{Index: 3, Term: 2}, &raft.Log{Index: 4, Term: 2})
	}
	if !accepts(raft.AppendEntriesRequest{Term: 2, Entries: old}) {
		t.Fatal("the follower rejected the first entries")
	}
	for range 10 {
		var reply raft.InstallSnapshotResponse
		err := leader.InstallSnapshot("2", "2", &raft.InstallSnapshotRequest{
			RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: 3, LastLogIndex: 3, LastLogTerm: 3,
			Configuration: members, ConfigurationIndex: 1, Size: 3,
		}, &reply, strings.NewReader("new"))
		if err != nil || !reply.Success {
			t.Fatal("the follower rejected the snapshot", err)
		}
		if accepts(raft.AppendEntriesRequest{Term: 3, PrevLogEntry: 3, PrevLogTerm: 3, Entries: []*raft.Log{{Index: 4, Term: 3}}}) {
			return
		}
	}
	t.Error("HARM: the follower installed the snapshot ten times, and each time rejected the entry after it")
}
func TestConflictKept(t *testing.T)                   { simulate(t, conflictKept, true) }
func TestConflictKept_ControlNoConflict(t *testing.T) { simulate(t, conflictKept, false) }
