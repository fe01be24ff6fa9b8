// Tests of rafttrace_network.go. They run in virtual time.
package network

import (
	"cases/rafttrace"
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

type Args struct {
	Term, PrevLogIndex int
	Entries            []int
}

type Reply struct{ Echo int }

type line struct {
	Server         string
	Restarted      bool
	Sent, Received map[string]any
	Applied        map[string]any
}

// record runs a network with the servers a and b, and gives the lines of its trace.
func record(t *testing.T, run func(network *rafttrace.Network, a, b *rafttrace.Node)) (lines []line) {
	path := t.TempDir() + "/trace.ndjson"
	synctest.Test(t, func(t *testing.T) {
		trace, _ := rafttrace.OpenWire(path, []string{"a", "b"}, "")
		network := rafttrace.NewNetwork(trace)
		run(network, network.Start("a"), network.Start("b"))
		time.Sleep(time.Minute)
		expect(t, network.Close() == nil, "the trace has an error")
	})
	text, _ := os.ReadFile(path)
	for _, each := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		lines = append(lines, line{})
		expect(t, json.Unmarshal([]byte(each), &lines[len(lines)-1]) == nil, each)
	}
	return lines
}

func expect(t *testing.T, holds bool, otherwise ...any) {
	t.Helper()
	if !holds {
		t.Error(otherwise...)
	}
}

func echo(_ string, args, reply any) bool {
	reply.(*Reply).Echo = args.(*Args).Entries[0]
	return true
}

func TestMakesEachFaultAndHeals(t *testing.T) {
	var mutex sync.Mutex
	var arrivals []int
	lines := record(t, func(network *rafttrace.Network, a, _ *rafttrace.Node) {
		call := a.Wrap("b", func(method string, args, reply any) bool {
			mutex.Lock()
			defer mutex.Unlock()
			arrivals = append(arrivals, args.(*Args).Entries[0])
			return echo(method, args, reply)
		})
		network.StartFaults(1, time.Second)
		// A caller may use its arguments again while a copy of them is late.
		args := &Args{Entries: []int{0}}
		for number := 1; number <= 1100; number++ {
			if number == 1001 {
				network.EndFaults()
			}
			var reply Reply
			args.Entries[0] = number
			isAnswered := call("Raft.AppendEntries", args, &reply)
			expect(t, isAnswered == (reply.Echo == number), "call", number, "has the reply", reply)
			expect(t, isAnswered || number <= 1000, "a call fails after the faults")
		}
	})
	different := len(slices.Compact(slices.Sorted(slices.Values(arrivals))))
	expect(t, different < 1050, "few requests are lost")
	expect(t, different < len(arrivals), "no request is repeated")
	expect(t, !slices.IsSorted(arrivals), "no request is overtaken")
	var received []int
	for _, each := range lines {
		if each.Server == "b" && each.Received != nil {
			received = append(received, int(each.Received["id"].(float64)))
		}
	}
	slices.Sort(received)
	slices.Sort(arrivals)
	expect(t, slices.Equal(received, arrivals), "the trace does not have what arrived")
}

func TestLosesTheReplyOfAnOldLife(t *testing.T) {
	lines := record(t, func(network *rafttrace.Network, a, b *rafttrace.Node) {
		restarts := a.Wrap("b", func(string, any, any) bool { return network.Start("b") != nil })
		expect(t, !restarts("Raft.AppendEntries", &Args{}, &Reply{}), "the reply arrives")
		expect(t, !b.Wrap("a", echo)("Raft.AppendEntries", &Args{}, &Reply{}), "the old incarnation sends")
		b.Applied(1, "x")
	})
	expect(t, len(lines) == 3 && lines[2].Restarted, lines)
}

func TestCutsOffAStoppedServer(t *testing.T) {
	lines := record(t, func(network *rafttrace.Network, a, b *rafttrace.Node) {
		network.Stop("b")
		expect(t, !a.Wrap("b", echo)("Raft.AppendEntries", &Args{}, &Reply{}), "it receives")
		expect(t, !b.Wrap("a", echo)("Raft.AppendEntries", &Args{}, &Reply{}), "it sends")
	})
	expect(t, len(lines) == 1 && lines[0].Server == "a", lines)
}

func TestNamesMessages(t *testing.T) {
	for method, name := range map[string]string{
		"Raft.HandleRequestVote": "RequestVote", "/pb.Raft/PreVote": "PreVote",
		"Raft.Snapshot": "InstallSnapshot", "Raft.Heartbeat": "AppendEntries",
	} {
		lines := record(t, func(_ *rafttrace.Network, a, _ *rafttrace.Node) {
			a.Wrap("b", echo)(method, &Args{Entries: []int{1}}, &Reply{})
		})
		expect(t, lines[0].Sent["type"] == name+"Request" && lines[3].Received["type"] == name+"Response", method, lines)
	}
}

func TestLogsTheCommandsOfAChannel(t *testing.T) {
	type ApplyMsg struct {
		CommandValid bool
		CommandIndex int
		Command      any
	}
	lines := record(t, func(network *rafttrace.Network, a, _ *rafttrace.Node) {
		out := make(chan ApplyMsg, 3)
		in := a.ApplyChannel(out).(chan ApplyMsg)
		in <- ApplyMsg{}
		in <- ApplyMsg{true, 1, "x"}
		synctest.Wait()
		network.Stop("a")
		in <- ApplyMsg{true, 2, "y"}
		close(in)
		synctest.Wait()
		expect(t, len(out) == 2, "the state machine gets", len(out), "messages")
	})
	expect(t, len(lines) == 1 && lines[0].Applied["command"] == "x", lines)
}

func TestTellsEntriesApartThatWereSentBefore(t *testing.T) {
	type Put struct{ Key string }
	type Delete struct{ Key string }
	type Entry struct {
		Term    int
		Command any
	}
	shared := &Put{"x"}
	lines := record(t, func(_ *rafttrace.Network, a, _ *rafttrace.Node) {
		call := a.Wrap("b", func(string, any, any) bool { return false })
		args := struct{ Entries []Entry }{[]Entry{{1, Put{"x"}}, {1, Delete{"x"}}, {1, shared}}}
		call("Raft.AppendEntries", args, &Reply{})
		shared.Key = "y"
		call("Raft.AppendEntries", args, &Reply{})
	})
	first, second := lines[0].Sent["Entries"].([]any), lines[2].Sent["Entries"].([]any)
	expect(t, reflect.DeepEqual(first[:2], second[:2]), "a repeated entry differs:", second)
	expect(t, !reflect.DeepEqual(second[0], second[1]), "a type is lost:", second)
	expect(t, !reflect.DeepEqual(first[2], second[2]), "a change is lost:", second)
}
