// Chaos tests in one process. go.costly.test.ts runs each, and reads its report.

package cases

import (
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"cases/rafttrace"
)

// plant says whether the variable PLANT names this bug.
func plant(name string) bool { return os.Getenv("PLANT") == name }

type cluster struct {
	run          *rafttrace.ChaosRun
	incarnations sync.Map
}

type incarnation struct {
	*cluster
	life     rafttrace.Life
	server   *server
	disk     stored
	commands []string
	waiting  sync.Map
}

func (i *incarnation) save(state stored) error {
	err := i.run.BeforeWrite(i.life, false)
	if err == nil {
		i.disk = state
	}
	return err
}

func (i *incarnation) send(m message) {
	if i.run.Trace.Sent(i.life, rafttrace.To(m.To, m)) != nil {
		return
	}
	i.run.Carry(m.From, m.To, func() {
		if peer := i.find(m.To); peer != nil && i.run.Trace.Received(peer.life, rafttrace.From(m.From, m)) == nil {
			go peer.server.receive(m)
		}
	})
}

func (i *incarnation) apply(index int, command any) {
	_ = i.run.Trace.Applied(i.life, index, command)
	if text, isCommand := command.(string); isCommand {
		i.commands = append(i.commands, text)
		if _, isAwaited := i.waiting.LoadAndDelete(text); isAwaited {
			i.run.Answered(text)
		}
	}
}

func (c *cluster) find(name string) *incarnation {
	found, _ := c.incarnations.Load(name)
	last, _ := found.(*incarnation)
	return last
}

func (c *cluster) start(name string) {
	c.run.Network.Start(name)
	next := &incarnation{cluster: c, life: c.run.Trace.Life(name)}
	if last := c.find(name); last != nil {
		next.disk = last.disk
	}
	next.server = startServer(name, c.run.Servers, next.disk, next)
	next.server.step(func() { next.server.votesTwice = plant("second vote") })
	c.incarnations.Store(name, next)
}

func (i *incarnation) propose(command string) {
	i.waiting.Store(command, true)
	if isTaken := i.server.propose(command); !isTaken || plant("wrong refusal") {
		i.waiting.Delete(command)
		i.run.Refused(command)
	} else if plant("early answer") {
		i.waiting.Delete(command)
		i.run.Answered(command)
	}
}

func play(run *rafttrace.ChaosRun) {
	c := &cluster{run: run}
	for step := run.Next(); step != nil; step = run.Next() {
		switch last := c.find(step.Server); step.Kind {
		case "start":
			c.start(step.Server)
		case "stop":
			last.server.stop()
		case "propose":
			last.propose(step.Command)
		case "inspect":
			last.server.step(func() {
				state := slices.Clone(last.commands)
				if plant("wrong state") {
					slices.Reverse(state)
				}
				run.Answered(step.Command, state)
			})
		case "wait":
			time.Sleep(timeout / 10)
		}
	}
}

var chaos = rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout, Runs: 6, Together: 3, Offers: []string{"inspect"}}

// In virtual time, a busy machine starves no run.
func TestRaft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The clock stops when this function returns, so the last goroutines must end first.
		defer time.Sleep(time.Minute)
		virtual := chaos
		virtual.Virtual = true
		virtual.Test(t, play)
	})
}

// The run with the seed 2 panics in a goroutine, just after a note.
func TestKnownPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute)
		known := chaos
		known.Virtual, known.Together, known.Check = true, 1, []string{"--expect", "known.txt"}
		known.Test(t, func(run *rafttrace.ChaosRun) {
			t.Log("plays the seed", run.Seed)
			if run.Seed == 2 {
				time.AfterFunc(20*timeout, func() {
					run.Note("n1", "the last words")
					panic("the known bug")
				})
			}
			play(run)
		})
	})
}

func TestEcho(t *testing.T) {
	chaos.Test(t, func(run *rafttrace.ChaosRun) {
		run.Note("n1", strings.Join(run.Voters, ","))
		node := run.Network.Start("n2")
		run.Network.Stop("n2")
		node.Stored(rafttrace.StoredTerm(5))
		run.Unknown("c1")
		run.ReportAt("n2", errors.New("the planted bug"))
	})
}

func TestWithoutLinks(t *testing.T) { rafttrace.Chaos{ElectionTimeout: timeout}.Test(t, play) }

func TestUnknownOffer(t *testing.T) {
	rafttrace.Chaos{Links: rafttrace.Ordered, ElectionTimeout: timeout, Offers: []string{"dance"}}.Test(t, play)
}

func TestTakesNoStep(t *testing.T) { chaos.Test(t, func(*rafttrace.ChaosRun) {}) }

func TestAppliesWhileItStops(t *testing.T) {
	rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout, Runs: 1}.Test(t, func(run *rafttrace.ChaosRun) {
		node := run.Network.Start("n1")
		run.Network.Stop("n1")
		node.Applied(1, "before the restart")
		run.Network.Start("n1")
		node.Applied(2, "after the restart")
	})
}

type ping struct{ Number int }

// withoutVerdict is for a test that has no Raft.
type withoutVerdict struct{ *testing.T }

func (withoutVerdict) Fatalf(string, ...any) {}

type pings struct {
	answered, lost, copies, overtaken, crashes, heardAfterCrash, slowWrites atomic.Int32
}

// n1 writes and then calls n2, in each wait. It leaves before the faults end.
func (p *pings) play(run *rafttrace.ChaosRun) {
	var node *rafttrace.Node
	var latest atomic.Int32
	for step, number := run.Next(), 0; step != nil && number < 300; step, number = run.Next(), number+1 {
		switch {
		case step.Kind == "start":
			if started := run.Network.Start(step.Server); step.Server == "n1" {
				node = started
			}
		case step.Kind == "stop":
			run.Network.Stop(step.Server)
		case step.Kind == "wait":
			before := time.Now()
			hasCrashed := run.BeforeWrite("n1", false) != nil
			count(&p.slowWrites, time.Since(before) > 0)
			var arrivals atomic.Int32
			own := int32(number)
			isAnswered := node.Wrap("n2", func(string, any, any) bool {
				count(&p.copies, arrivals.Add(1) > 1)
				count(&p.overtaken, latest.Swap(own) > own)
				count(&p.heardAfterCrash, hasCrashed)
				return true
			})("Ping", &ping{number}, &ping{})
			count(&p.crashes, hasCrashed)
			count(&p.answered, isAnswered)
			count(&p.lost, !isAnswered && !hasCrashed)
			time.Sleep(timeout / 10)
		}
	}
}

// callbacks counts the calls from n1 to n2. The handler of each replies only when the next one has begun.
type callbacks struct {
	begun, answered, failed, overtaken, wrong atomic.Int32
}

func (c *callbacks) play(run *rafttrace.ChaosRun) {
	var node *rafttrace.Node
	var lock sync.Mutex
	latest, replyToLast := 0, func() {}
	handle := func(_ string, args any, done func(any)) {
		lock.Lock()
		reply, number := replyToLast, args.(*ping).Number
		count(&c.overtaken, number < latest)
		latest, replyToLast = number, func() { done(args) }
		lock.Unlock()
		reply()
	}
	for step, number := run.Next(), 0; step != nil && number < 900; step = run.Next() {
		switch step.Kind {
		case "start":
			if started := run.Network.Start(step.Server); step.Server == "n1" {
				node = started
			}
		case "stop":
			run.Network.Stop(step.Server)
		case "wait":
			for range 3 {
				number++
				c.begun.Add(1)
				own := number
				node.WrapAsync("n2", handle)("Ping", &ping{own}, func(reply any) {
					count(&c.failed, reply == nil)
					count(&c.answered, reply != nil)
					count(&c.wrong, reply != nil && reply.(*ping).Number != own)
				})
			}
			time.Sleep(timeout / 10)
		}
	}
}

func TestRepliesByCallback(t *testing.T) {
	for _, links := range []rafttrace.Links{rafttrace.Unordered, rafttrace.Ordered} {
		synctest.Test(t, func(t *testing.T) {
			var c callbacks
			rafttrace.Chaos{Links: links, ElectionTimeout: timeout, Runs: 3, Together: 3}.Test(withoutVerdict{t}, c.play)
			time.Sleep(time.Minute)
			begun, answered, failed, overtaken := c.begun.Load(), c.answered.Load(), c.failed.Load(), c.overtaken.Load()
			if answered == 0 || failed == 0 || answered+failed != begun || c.wrong.Load() > 0 || overtaken > 0 != (links == rafttrace.Unordered) {
				t.Errorf("links %d: of %d calls, %d answered, %d failed, %d overtaken, %d wrong", links, begun, answered, failed, overtaken, c.wrong.Load())
			}
		})
	}
}

func count(counter *atomic.Int32, holds bool) {
	if holds {
		counter.Add(1)
	}
}

func TestCallsFollowThePlan(t *testing.T) {
	for _, links := range []rafttrace.Links{rafttrace.Unordered, rafttrace.Ordered} {
		synctest.Test(t, func(t *testing.T) {
			var p pings
			rafttrace.Chaos{Links: links, ElectionTimeout: timeout, Runs: 12, Together: 12}.Test(withoutVerdict{t}, p.play)
			time.Sleep(time.Minute)
			expect := func(what string, counter *atomic.Int32, isExpected bool) {
				if counter.Load() > 0 != isExpected {
					t.Errorf("links %d: %d %s", links, counter.Load(), what)
				}
			}
			expect("answered calls", &p.answered, true)
			expect("lost calls", &p.lost, true)
			expect("crashes", &p.crashes, true)
			expect("slow writes", &p.slowWrites, true)
			expect("requests of a crashed server", &p.heardAfterCrash, false)
			expect("repeated requests", &p.copies, links == rafttrace.Unordered)
			expect("overtaken requests", &p.overtaken, links == rafttrace.Unordered)
		})
	}
}
