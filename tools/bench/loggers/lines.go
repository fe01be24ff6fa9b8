// Times a line of rafttrace.go beside a plain line of JSON. See ../loggers.ts.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"syscall"

	"lines/rafttrace"
)

const turns = 10

type Put struct {
	Op, Key string
	Value   int
}

type Entry struct {
	Term    int
	Command any
}

type AppendEntriesRequest struct {
	Term, PrevLogIndex, PrevLogTerm int
	Entries                         []Entry
	LeaderCommit                    int
}

type line struct {
	Server string `json:"server"`
	Seq    int    `json:"seq"`
	Sent   any    `json:"sent"`
}

// serial makes each entry a new one, so that no cache of entries can help.
var serial int

func asStruct(count int) any {
	entries := []Entry{}
	for at := range count {
		serial++
		entries = append(entries, Entry{3, Put{"put", fmt.Sprint("k", at), serial}})
	}
	return &AppendEntriesRequest{3, 4, 3, entries, 4}
}

func asMap(count int) any {
	entries := []any{}
	for at := range count {
		command := map[string]any{"op": "put", "key": fmt.Sprint("k", at), "value": at}
		entries = append(entries, map[string]any{"term": 3, "command": command})
	}
	return map[string]any{"type": "AppendEntriesRequest", "term": 3, "prevLogIndex": 4, "prevLogTerm": 3, "entries": entries, "leaderCommit": 4}
}

func must[Value any](value Value, err error) Value {
	if err != nil {
		panic(err)
	}
	return value
}

func cpuTime() int64 {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return usage.Utime.Nano() + usage.Stime.Nano()
}

func nanosecondsOf(write func(any), messages []any) int64 {
	begin := cpuTime()
	for _, message := range messages {
		write(message)
	}
	return cpuTime() - begin
}

func main() {
	trace := must(rafttrace.OpenWire("trace.ndjson", []string{"n1", "n2", "n3"}, ""))
	file := must(os.OpenFile("plain.ndjson", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644))
	log := func(message any) { must(0, trace.Sent("n1", rafttrace.To("n2", message))) }
	writePlain := func(message any) { must(file.Write(append(must(json.Marshal(line{"n1", 1, message})), '\n'))) }
	compare := func(form string, count int, create func(int) any) {
		messages := make([]any, 10000/(count+8))
		var logged, plain int64
		for range turns {
			for at := range messages {
				messages[at] = create(count)
			}
			logged += nanosecondsOf(log, messages)
			plain += nanosecondsOf(writePlain, messages)
		}
		calls := int64(turns * len(messages))
		fmt.Println(form, count, logged/calls, plain/calls)
	}
	for _, count := range []int{0, 1, 64} {
		compare("map", count, asMap)
		compare("class", count, asStruct)
	}
}
