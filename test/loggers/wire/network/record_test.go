package network

import (
	"cases/rafttrace"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
)

func ping(from *rafttrace.Node, to string) bool {
	return from.Wrap(to, echo)("Raft.AppendEntries", &Args{Entries: []int{1}}, &Reply{})
}

// outline has each header of a file, and the server and the seq of each line.
func outline(path string) (all string) {
	text, _ := os.ReadFile(path)
	for each := range strings.Lines(string(text)) {
		var line struct {
			Server          string
			Seq             int
			Servers, Voters []string
			LateStart       bool
		}
		_ = json.Unmarshal([]byte(each), &line)
		if line.Server == "" {
			all += fmt.Sprint("\n", line.Servers, line.Voters, line.LateStart)
		} else {
			all += fmt.Sprint(" ", line.Server, line.Seq)
		}
	}
	return all
}

func TestRecord(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("LOCKSTEP_TRACES", folder)
	network := rafttrace.Record(t)
	network.Voters("a")
	a := network.Start("a")
	expect(t, ping(a, "b"), "a call to a server that starts later is dropped")
	rafttrace.Record(t).Start("b")
	ping(network.Start("ax"), "y")
	_ = network.Forced(func() error {
		expect(t, ping(a, "b"), "a call in a forced step is dropped")
		return nil
	}, "a", "b")
	ping(a, "b")
	expect(t, network.Close() == nil && ping(a, "b"), "a server that outlives its test is cut off")

	rafttrace.Record(t).Start("a")
	expect(t, rafttrace.Record(t).Close() == nil, "the second trace has an error")
	got := outline(folder+"/TestRecord.ndjson") + outline(folder+"/TestRecord-2.ndjson")
	expect(t, got == `
[a b] [a] false a1 b1 b2 a2
[ax y] [] false ax1 y1 y2 ax2
[a b] [a b] true a1 b1 b2 a2
[ax] [] true
[y] [] true
[a] [] false`, got)
}

func TestRecordAs(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("LOCKSTEP_TRACES", folder)
	for _, server := range []string{"a", "b"} {
		network := rafttrace.RecordAs(t, "/own/name of "+server)
		expect(t, rafttrace.Record(t) == network, "Record gives another network")
		network.Start(server)
		expect(t, network.Close() == nil, "the trace has an error")
		got := outline(folder + "/own/name_of_" + server + ".ndjson")
		expect(t, got == "\n["+server+"] [] false", got)
	}
}

func TestNamesAServerThatTheHeaderLacks(t *testing.T) {
	trace, _ := rafttrace.OpenWire(t.TempDir()+"/trace.ndjson", []string{"a"}, "")
	network := rafttrace.NewNetwork(trace)
	expect(t, ping(network.Start("a"), "c"), "the call is dropped")
	expect(t, strings.Contains(fmt.Sprint(network.Close()), "c replies"), "the mistake is not named")
}
