// Writes the run that wire.costly.test.ts describes.
package main

import (
	"cases/rafttrace"
	"sync"
	"time"
)

type Put struct {
	Key  string
	tags []string
}

type Entry struct {
	Term    int
	Command Put
}

type RequestVoteArgs struct{ Term, LastLogIndex, LastLogTerm int }

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

type AppendEntriesArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

type AppendEntriesReply struct {
	Term    int
	Success bool
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func open(path string) *rafttrace.WireTrace {
	trace, err := rafttrace.OpenWire(path, []string{"n1", "n2", "n3"}, "run 1")
	must(err)
	return trace
}

func write(path, applied string) {
	trace := open(path)
	call := func(id int, request, reply interface{}) {
		must(trace.Sent("n1", rafttrace.To("n2", request).WithID(id)))
		must(trace.Received("n2", rafttrace.From("n1", request).WithID(id)))
		must(trace.Sent("n2", rafttrace.To("n1", reply).WithID(id)))
		must(trace.Received("n1", rafttrace.From("n2", reply).WithID(id)))
	}
	var threads sync.WaitGroup
	appendAll := func(first, count, commit int) {
		defer threads.Done()
		for id := first; id < first+count; id++ {
			call(id, &AppendEntriesArgs{1, 0, 0, commit, []Entry{{1, Put{"x", []string{"a"}}}}}, AppendEntriesReply{1, true})
		}
	}
	call(1, RequestVoteArgs{1, 0, 0}, RequestVoteReply{1, true})
	threads.Add(5)
	for first := 100; first < 500; first += 100 {
		go appendAll(first, 50, 0)
	}
	life := trace.Life("n3")
	for id := 1000; trace.Sent(life, rafttrace.To("n1", RequestVoteArgs{1, 0, 0}).WithID(id)) != rafttrace.ErrOldLife; id++ {
		if id == 1000 {
			go func() {
				defer threads.Done()
				_, err := trace.Restarted("n3")
				must(err)
			}()
		}
		// On a busy machine, a loop without a pause writes a very long trace.
		time.Sleep(100 * time.Microsecond)
	}
	threads.Wait()
	threads.Add(1)
	appendAll(2, 1, 1)
	must(trace.Close())
	trace = open(path)
	must(trace.Applied("n2", 1, Put{applied, []string{"a"}}))
	must(trace.Digest("n2", 1, "5f"))
	must(trace.Close())
}

func main() {
	write("right.ndjson", "x")
	write("wrong.ndjson", "y")
}
