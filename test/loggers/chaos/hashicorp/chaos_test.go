package example

import (
	"testing"
	"time"

	"lockstep-raft.test/hashicorp/rafttrace"
)

var offers = []string{"compact", "members", "read", "inspect", "transfer", "unplug"}

func TestChaos(t *testing.T) {
	chaos := rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout, Together: 4, Offers: offers}
	chaos.Test(t, func(run *rafttrace.ChaosRun) {
		cluster := newCluster(t, run.Servers)
		for step := run.Next(); step != nil; step = run.Next() {
			switch name, server := step.Server, cluster.servers[step.Server]; step.Kind {
			case "start":
				cluster.start(name, run.Network.Start(name).NewRaft, run.BeforeWrite)
			case "stop", "unplug":
				run.Network.Stop(name)
				run.Report(cluster.stop(name, step.Kind == "unplug"))
			case "propose":
				go server.propose(step.Command, run.Answered, run.Refused)
			case "read":
				go server.read(step.Command, run.Answered)
			case "inspect":
				run.Answered(step.Command, server.machine.list())
			case "compact", "add", "remove", "transfer":
				go server.administer(step.Kind, step.Member)
			case "wait":
				time.Sleep(timeout / 10)
			}
		}
	})
}
