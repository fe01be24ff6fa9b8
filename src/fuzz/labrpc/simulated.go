// Built with host.go, it runs the server in simulated time. Only the order "sleep" lets time pass.
// See simulated-time.ts.
package main

import (
	"bufio"
	"os"
	"testing"
	"testing/synctest"
)

func init() {
	// An old go.mod selects the old timers, which synctest does not support.
	os.Setenv("GODEBUG", os.Getenv("GODEBUG")+",asynctimerchan=0")
	buffer := bufio.NewWriterSize(output, 64<<10)
	output = buffer
	settle = func() {
		synctest.Wait()
		buffer.WriteString("\x1esettled\n")
		buffer.Flush()
	}
	run = func() {
		inBubble := func(t *testing.T) {
			synctest.Test(t, func(*testing.T) {
				serve()
				// synctest would wait for the Raft's goroutines, which never end.
				os.Exit(0)
			})
		}
		matchAll := func(string, string) (bool, error) { return true, nil }
		testing.Main(matchAll, []testing.InternalTest{{Name: "Raft", F: inBubble}}, nil, nil)
	}
}
