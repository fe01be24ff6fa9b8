package hcharm

import (
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// The peers answer, but their replies are delayed. No request that is sent after VerifyLeader reaches them.
func oldReplies(t *testing.T, repliesArrive bool) {
	var isSlow, isCut atomic.Bool
	release := make(chan struct{})
	n1, _ := startLeader(t, func(*raft.AppendEntriesRequest) error {
		if isCut.Load() {
			return io.ErrClosedPipe
		}
		if isSlow.Load() {
			<-release
			if !repliesArrive {
				return io.ErrClosedPipe
			}
		}
		return nil
	})
	defer func() { n1.Shutdown().Error() }()
	isSlow.Store(true)
	time.Sleep(200 * time.Millisecond)
	isCut.Store(true)
	verified := n1.VerifyLeader()
	synctest.Wait()
	close(release)
	if verified.Error() == nil {
		t.Error("BROKEN RULE: VerifyLeader succeeded, although no request reached a peer after the call")
	}
}
func TestOldReplies(t *testing.T)             { simulate(t, oldReplies, true) }
func TestOldReplies_ControlLost(t *testing.T) { simulate(t, oldReplies, false) }
