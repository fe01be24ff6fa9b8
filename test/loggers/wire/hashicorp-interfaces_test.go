package rafttrace

import (
	"testing"

	"github.com/hashicorp/raft"
)

func TestWrapperHasTheInterfacesOfItsStateMachine(t *testing.T) {
	type both struct {
		raft.BatchingFSM
		memberStore
	}
	list := func(fsm raft.FSM) [2]bool {
		_, batches := fsm.(raft.BatchingFSM)
		_, stores := fsm.(raft.ConfigurationStore)
		return [2]bool{batches, stores}
	}
	for _, inner := range []raft.FSM{struct{ raft.FSM }{}, struct{ raft.BatchingFSM }{}, struct{ raft.ConfigurationStore }{}, both{}} {
		if got := list(new(Node).FSM(inner)); got != list(inner) {
			t.Errorf("the wrapper of %T has %v, not %v", inner, got, list(inner))
		}
	}
}
