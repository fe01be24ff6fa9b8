// The plan's table, and chaos tests without a Raft. It is copied beside the logger.

package rafttrace

import (
	"errors"
	"fmt"
	"io/ioutil"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// table.ts explains the inputs.
func TestTable(t *testing.T) {
	table, err := ioutil.ReadFile("../plan.tsv")
	if err != nil {
		t.Fatal(err)
	}
	var plan *chaosPlan
	var log []string
	for _, line := range strings.Split(strings.TrimSpace(string(table)), "\n") {
		columns := strings.Split(line, "\t")
		words := strings.Fields(columns[0])
		if log = nil; words[0] == "plan" {
			seed, _ := strconv.Atoi(words[1])
			note := func(text string) { log = append(log, text) }
			plan = newChaosPlan(seed, strings.Split("abcde", ""), words[2] == "ordered", strings.Split(words[3], ","), note)
		}
		first := answer(plan, words)
		if given := strings.Join(append([]string{first}, log...), "; "); given != columns[1] {
			t.Fatalf("the table has\n%s\nand Go answers\n%s", line, given)
		}
	}
}

func answer(plan *chaosPlan, words []string) string {
	number := func(at int) int { value, _ := strconv.Atoi(words[at]); return value }
	var parts []string
	switch words[0] {
	case "waits":
		for end := plan.now + number(1); plan.now < end && plan.next() != nil; {
		}
		return strconv.Itoa(plan.now)
	case "delays":
		for _, from := range plan.all {
			for _, to := range plan.all {
				parts = append(parts, strings.NewReplacer("[]", "-", "[", "", "]", "", " ", "+").Replace(fmt.Sprint(plan.chooseDelays(from, to))))
			}
		}
		return strings.Join(parts, " ")
	case "writes":
		for turn := 0; turn < 3*len(plan.all); turn++ {
			parts = append(parts, map[bool]string{false: "0", true: "1"}[plan.allowsWrite(turn/3, words[1] == "mayFail")])
		}
		return strings.Join(parts, "")
	case "rejections":
		for turn := 0; turn < 2*len(plan.all); turn++ {
			parts = append(parts, map[bool]string{false: "0", true: "1"}[plan.allowsRejection(turn/2)])
		}
		return strings.Join(parts, "")
	case "sent":
		plan.noteSent(number(1), int64(number(2)), words[3] == "leader")
	case "applied":
		plan.noteApplied(int64(number(1)))
	}
	return map[bool]string{false: "ok", true: "committed"}[plan.hasCommitted]
}

var quick = Chaos{Links: Unordered, ElectionTimeout: time.Millisecond, Runs: 2}

func idle(run *ChaosRun) {
	for run.Next() != nil {
	}
}

func TestNeverGreenForNothing(t *testing.T) {
	for text, play := range map[string]func(*ChaosRun){
		"No run committed": idle,
		"No message has met": func(run *ChaosRun) {
			node := run.Network.Start("n1")
			for number := 1; run.Next() != nil; number++ {
				node.Applied(number, "c")
			}
		},
		"has not taken all steps": func(*ChaosRun) {},
		"LOCKSTEP_SEEDS=2 go test -run '^TestNeverGreenForNothing$'": func(run *ChaosRun) {
			if idle(run); run.Seed == 2 {
				run.Report(errors.New("broken"))
			}
		},
	} {
		if err := quick.test(t, play); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("expected %q, and got %v", text, err)
		}
	}
	if err := (Chaos{ElectionTimeout: time.Second}).test(t, idle); !strings.Contains(fmt.Sprint(err), "set Links") {
		t.Errorf("expected a question about the links, and got %v", err)
	}
}

type ping struct{ Number int }

// n1 writes and then calls n2, in each wait.
func TestNetworkFollowsThePlan(t *testing.T) {
	for _, links := range []Links{Unordered, Ordered} {
		var lost, copies, crashes, heardAfterCrash int32
		Chaos{Links: links, ElectionTimeout: time.Millisecond, Runs: 3}.Test(t, func(run *ChaosRun) {
			var node *Node
			for step, number := run.Next(), 0; step != nil; step, number = run.Next(), number+1 {
				if step.Kind == "start" && step.Server == "n1" {
					node = run.Network.Start("n1")
				}
				if step.Kind != "wait" {
					continue
				}
				hasCrashed, arrivals := run.BeforeWrite("n1", false) != nil, new(int32)
				isAnswered := node.Wrap("n2", func(string, interface{}, interface{}) bool {
					if atomic.AddInt32(arrivals, 1) > 1 {
						atomic.AddInt32(&copies, 1)
					}
					return true
				})("Ping", &ping{number}, &ping{})
				node.Applied(number, "c")
				if hasCrashed {
					crashes++
					heardAfterCrash += atomic.LoadInt32(arrivals)
				} else if !isAnswered {
					lost++
				}
			}
		})
		if hasCopies := atomic.LoadInt32(&copies) > 0; lost == 0 || crashes == 0 || heardAfterCrash > 0 || hasCopies != (links == Unordered) {
			t.Errorf("links %d: %d lost, %d crashes, %d heard after them, copies: %v", links, lost, crashes, heardAfterCrash, hasCopies)
		}
	}
}
