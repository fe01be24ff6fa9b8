package rafttrace

import (
	"testing"
	"time"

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
		if Unwrap(new(Node).FSM(new(Node).FSM(inner))) != inner {
			t.Errorf("the wrapper of %T does not give it back", inner)
		}
		if got := list(new(Node).FSM(inner)); got != list(inner) {
			t.Errorf("the wrapper of %T has %v, not %v", inner, got, list(inner))
		}
	}
}

func TestPipelineKeepsItsOrderWithoutFaults(t *testing.T) {
	t.Setenv("LOCKSTEP_TRACES", t.TempDir())
	trace, _ := OpenWire(t.TempDir()+"/trace.ndjson", []string{"a", "b"}, "")
	const count = 500
	for _, network := range []*Network{NewNetwork(trace), Record(t)} {
		_, a := raft.NewInmemTransportWithTimeout("a", time.Minute)
		_, b := raft.NewInmemTransport("b")
		a.Connect("b", b)
		pipeline, _ := network.Start("a").Transport(a).AppendEntriesPipeline("b", "b")
		go func() {
			for index := uint64(0); index < count; index++ {
				_, _ = pipeline.AppendEntries(&raft.AppendEntriesRequest{PrevLogEntry: index}, &raft.AppendEntriesResponse{})
			}
		}()
		go func() {
			for arrival := uint64(0); arrival < count; arrival++ {
				call := <-b.Consumer()
				call.Respond(&raft.AppendEntriesResponse{LastLog: arrival}, nil)
			}
		}()
		for index := uint64(0); index < count; index++ {
			if arrival := (<-pipeline.Consumer()).Response().LastLog; arrival != index {
				t.Fatalf("request %d has arrived as number %d", index, arrival)
			}
		}
		_ = pipeline.Close()
	}
}
