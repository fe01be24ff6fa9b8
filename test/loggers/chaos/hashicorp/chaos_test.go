package example

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"lockstep-raft.test/hashicorp/rafttrace"
)

func TestChaos(t *testing.T) {
	rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout}.Test(t, func(run *rafttrace.ChaosRun) {
		cluster := newCluster(t, run.Servers)
		for step := run.Next(); step != nil; step = run.Next() {
			switch name := step.Server; step.Kind {
			case "start":
				node := run.Network.Start(name)
				beforeWrite := func() error { return run.BeforeWrite(name, true) }
				cluster.start(name, node.FSM(&raft.MockFSM{}), node.Transport(cluster.connect(name)), beforeWrite)
			case "stop":
				run.Network.Stop(name)
				run.Report(cluster.servers[name].Shutdown().Error())
			case "propose":
				cluster.servers[name].Apply([]byte(step.Command), time.Millisecond)
			case "wait":
				time.Sleep(timeout / 10)
			}
		}
	})
}
