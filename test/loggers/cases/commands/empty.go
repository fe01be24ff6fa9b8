// Two servers replicate one entry through encoding/gob, which decodes an empty slice or map as nil.
// Each trace is named after its verdict.
package main

import (
	"bytes"
	"encoding/gob"

	"example.test/run/rafttrace"
)

type Put struct {
	Key    string
	Value  []byte
	Tags   []string
	Fields map[string]int
}
type Blob []byte

type Entry[Command any] struct {
	Term    int
	Command Command
}
type RequestVoteArgs struct{ Term, LastLogIndex, LastLogTerm int }
type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}
type AppendEntriesArgs[Command any] struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry[Command]
}
type AppendEntriesReply struct {
	Term    int
	Success bool
}
type InstallSnapshotArgs struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func pass[Message any](trace *rafttrace.WireTrace, from, to string, id int, sent Message) (received Message) {
	var wire bytes.Buffer
	must(trace.Sent(from, rafttrace.To(to, sent).WithID(id)))
	must(gob.NewEncoder(&wire).Encode(sent))
	must(gob.NewDecoder(&wire).Decode(&received))
	must(trace.Received(to, rafttrace.From(from, received).WithID(id)))
	return received
}

// The follower applies what it has decoded, or else the wrong command.
func replicate[Command any](name string, command Command, wrong ...Command) {
	trace, err := rafttrace.OpenWire(name+".ndjson", []string{"n1", "n2"}, "")
	must(err)
	pass(trace, "n1", "n2", 1, RequestVoteArgs{Term: 1})
	pass(trace, "n2", "n1", 1, RequestVoteReply{1, true})
	copied := pass(trace, "n1", "n2", 2, AppendEntriesArgs[Command]{Term: 1, Entries: []Entry[Command]{{1, command}}})
	pass(trace, "n2", "n1", 2, AppendEntriesReply{1, true})
	must(trace.Applied("n1", 1, command))
	pass(trace, "n1", "n2", 3, AppendEntriesArgs[Command]{1, 1, 1, 1, []Entry[Command]{}})
	must(trace.Applied("n2", 1, append(wrong, copied.Entries[0].Command)[0]))
	pass(trace, "n1", "n2", 4, InstallSnapshotArgs{1, 1, 1, []byte{}})
	must(trace.Close())
}

func main() {
	gob.Register(Put{})
	empty := Put{"k", []byte{}, []string{}, map[string]int{}}
	replicate("passes-bytes", []byte{})
	replicate("passes-named-bytes", Blob{})
	replicate("passes-list", []string{})
	replicate("passes-map", map[string]int{})
	replicate("passes-nested", [][]byte{{}, {1}})
	replicate("passes-fields", empty)
	replicate[any]("passes-interface", empty)
	replicate("fails-lost-bytes", []byte{0}, []byte{})
	replicate("fails-added-bytes", []byte{}, []byte{0})
	replicate("fails-lost-tag", Put{Key: "k", Tags: []string{""}}, empty)
}
