package users

import (
	"cases/rafttrace"
	"os"
	"strings"
	"testing"
)

func TestElection(t *testing.T) {
	folder := t.TempDir()
	allow := rafttrace.Header{"allow": append([]string{}, strings.Fields(os.Getenv("ALLOW"))...)}
	trace, _ := rafttrace.Open(folder+"/trace.ndjson", []string{"a", "b", "c"}, "", allow)
	trace.Call("a", rafttrace.State{CurrentTerm: 0, Role: "Follower", Log: []int{}})
	role := "Candidate"
	if os.Getenv("BUG") != "" {
		role = "Leader"
	}
	trace.Call("a", rafttrace.State{CurrentTerm: 1, VotedFor: "a", Role: role, Log: []int{}})
	trace.Close()
	rafttrace.Check(t, folder)
}
