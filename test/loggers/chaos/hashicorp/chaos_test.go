package example

import (
	"testing"
	"time"

	"lockstep-raft.test/hashicorp/rafttrace"
)

func TestChaos(t *testing.T) {
	chaos := rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout, Offers: []string{"compact", "members"}}
	chaos.Test(t, func(run *rafttrace.ChaosRun) {
		cluster := newCluster(t, run.Servers)
		for step := run.Next(); step != nil; step = run.Next() {
			switch name := step.Server; step.Kind {
			case "start":
				cluster.start(name, run.Network.Start(name).NewRaft, func() error { return run.BeforeWrite(name, true) })
			case "stop":
				run.Network.Stop(name)
				run.Report(cluster.servers[name].Shutdown().Error())
			case "propose":
				cluster.servers[name].Apply([]byte(step.Command), time.Millisecond)
			case "compact":
				cluster.servers[name].Snapshot()
			case "add", "remove":
				cluster.setVoter(name, step.Member, step.Kind == "add")
			case "wait":
				time.Sleep(timeout / 10)
			}
		}
	})
}
