package example

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"lockstep-raft.test/hashicorp/rafttrace"
)

var offers = []string{"compact", "members", "read", "inspect", "transfer", "unplug", "alone"}
var known = []string{"--expect", "known.txt"}

func TestChaos(t *testing.T) {
	// The library never ends some requests of a server that has shut down, so their goroutines stay.
	defer func() {
		if cause := recover(); cause != nil && !strings.Contains(fmt.Sprint(cause), "blocked goroutines remain") {
			panic(cause)
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		// The last goroutines must end.
		defer time.Sleep(time.Minute)
		testChaos(t)
	})
}

func testChaos(t *testing.T) {
	chaos := rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout, Virtual: true, Offers: offers, Header: rafttrace.AllWrites, Check: known}
	chaos.Test(t, func(run *rafttrace.ChaosRun) {
		cluster := newCluster(t, run.Servers, run.Voters)
		for step := run.Next(); step != nil; step = run.Next() {
			switch name, server := step.Server, cluster.servers[step.Server]; step.Kind {
			case "start":
				cluster.start(name, run.Network.Start(name).NewRaft, run.BeforeWrite)
			case "stop", "unplug":
				run.Network.Stop(name)
				run.Report(cluster.stop(name, step.Kind == "unplug"))
			case "propose":
				go server.propose(step.Command, run)
			case "read":
				go server.read(step.Command, run)
			case "inspect":
				run.Answered(step.Command, server.machine.list())
			case "compact", "add", "remove", "transfer":
				go server.administer(step.Kind, step.Member, step.Command, run)
			case "wait":
				time.Sleep(timeout / 10)
			}
		}
	})
}
