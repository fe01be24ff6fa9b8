// Writes pairs of commands, and runs in which an old entry changes. See whole-commands.costly.test.ts.
package main

import (
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/rand"
	"os"
	"time"

	"cases/other"
	"cases/rafttrace"
)

type any = interface{}

type Entry struct {
	Term    int
	Command any
}

type (
	Put     string
	Delete  string
	Add     int
	Take    int
	GetAll  []any
	DropAll []any
	Merge   map[string]any
	Replace map[string]any
	Set     struct{ Key any }
	Unset   struct{ Key any }
	hidden  struct{ Key, value any }
	Lease   struct{ Term, Key any }
	Revoke  struct{ Term, Key any }
	Join    struct{ Voters any }
	Leave   struct{ Voters any }
	Shadow  struct {
		Key any
		Set
	}
	Twice struct {
		Set
		*Unset
	}
	Optional struct {
		Key any `json:",omitempty"`
		Set
	}
	Stamped struct {
		time.Time
		Key any
	}
	Nested struct {
		Stamped
		Value any
	}
	Pair  struct{ A, B string }
	Open  struct{ key string }
	Close struct{ key string }
)

func (o Open) MarshalText() ([]byte, error)  { return []byte(o.key), nil }
func (c Close) MarshalText() ([]byte, error) { return []byte(c.key), nil }

var leaves = []any{
	nil, true, false, 0, 1, 1.5, int64(1) << 60, int64(1)<<60 + 1, math.NaN(), math.Inf(1), 1i,
	"", "k", "1", "true", "NaN", "+Inf", "\xfe", "\xff", "/w==", "\ufffd", []byte("k"), []byte("l"),
	Put(""), Delete(""), Put("k"), Delete("k"), other.Put("k"), Put("\xff"), Add(1), Take(1),
	Open{"k"}, Close{"k"}, Open{"\xfe"}, Open{"\xff"}, time.Unix(0, 0).UTC(), time.Unix(0, 1).UTC(), big.NewInt(7),
	map[Pair]int{{"a b", ""}: 1}, map[Pair]int{{"a", "b "}: 1}, map[string]int{"\xfe": 1}, map[string]int{"\xff": 1},
	map[any]int{1: 1}, map[any]int{"1": 1}, map[any]int{Put("k"): 1}, map[any]int{Delete("k"): 1},
}

var shapes = []func(a, b any) any{
	func(a, b any) any { return []any{a, b} },
	func(a, b any) any { return GetAll{a, b} },
	func(a, b any) any { return DropAll{a, b} },
	func(a, b any) any { return map[string]any{"Key": a, "term": b} },
	func(a, b any) any { return Merge{"Key": a, "term": b} },
	func(a, b any) any { return Replace{"Key": a, "term": b} },
	func(a, b any) any { return map[string]any{"$type": "main.Set", "Key": []any{a, b}} },
	func(a, b any) any { return Set{[]any{a, b}} },
	func(a, b any) any { return other.Set{Key: []any{a, b}} },
	func(a, b any) any { return &Unset{[]any{a, b}} },
	func(a, b any) any { return hidden{a, b} },
	func(a, b any) any { return Lease{a, b} },
	func(a, b any) any { return Revoke{a, b} },
	func(a, b any) any { return Join{[]any{a, b}} },
	func(a, b any) any { return Leave{[]any{a, b}} },
	func(a, b any) any { return Shadow{a, Set{b}} },
	func(a, b any) any { return Twice{Set{a}, &Unset{b}} },
	func(a, b any) any { return Optional{a, Set{b}} },
	func(a, b any) any { return Stamped{time.Unix(0, 0).UTC(), []any{a, b}} },
	func(a, b any) any { return Nested{Stamped{time.Unix(0, 0).UTC(), a}, b} },
}

// generate gives a command and its recipe. Different recipes give different commands.
func generate(random *rand.Rand, depth int) (any, string) {
	if depth == 0 {
		leaf := random.Intn(len(leaves))
		return leaves[leaf], fmt.Sprint(leaf)
	}
	a, first := generate(random, random.Intn(depth))
	b, second := generate(random, random.Intn(depth))
	shape := random.Intn(len(shapes))
	return shapes[shape](a, b), fmt.Sprintf("%d(%s,%s)", shape, first, second)
}

// commands logs each command in all four places. The id of its request is its recipe.
func commands() {
	trace, _ := rafttrace.Open("commands.txt", []string{"a"}, "")
	log := func(command any, recipe string) {
		entries := []Entry{{1, command}}
		trace.Restarted("a")
		must(trace.Call("a", rafttrace.State{Log: entries}, rafttrace.Asked(recipe, command),
			rafttrace.To("a", struct{ Entries []Entry }{entries}), rafttrace.Applied([]any{command})))
	}
	for number, leaf := range leaves {
		log(leaf, fmt.Sprint(number))
		for shape, build := range shapes {
			log(build(leaf, nil), fmt.Sprintf("%d(%d,0)", shape, number))
			log(build(nil, leaf), fmt.Sprintf("%d(0,%d)", shape, number))
		}
	}
	random := rand.New(rand.NewSource(1))
	for i := 0; i < 1000; i++ {
		log(generate(random, 1+i%3))
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// server is a sole voter that has committed its whole log.
type server struct {
	trace    *rafttrace.Trace
	log      []Entry
	snapshot int
}

func (s *server) call(messages ...rafttrace.Message) error {
	state := rafttrace.State{CurrentTerm: 1, VotedFor: "a", Role: "Leader", CommitIndex: s.snapshot + len(s.log), Log: s.log}
	if s.snapshot > 0 {
		state.SnapshotIndex, state.SnapshotTerm = s.snapshot, 1
	}
	return s.trace.Call("a", state, messages...)
}

func run(name string, count int, command func(i int) any, then func(s *server)) {
	trace, _ := rafttrace.Open(name+".ndjson", []string{"a"}, "")
	s := &server{trace: trace}
	for i := 0; i < count; i++ {
		s.log = append(s.log, Entry{1, command(i)})
	}
	must(s.call())
	then(s)
	must(trace.Close())
}

func compactions() {
	text := func(i int) any { return fmt.Sprint("x=", i) }
	data := func(i int) any { return []byte(fmt.Sprint("x=", i)) }
	ways := map[string]func(s *server){
		"slice": func(s *server) { s.log = s.log[100:] },
		"copy":  func(s *server) { s.log = append([]Entry{}, s.log[100:]...) },
		"move":  func(s *server) { s.log = s.log[:copy(s.log, s.log[100:])] },
		"move-and-copy": func(s *server) {
			s.log = append([]Entry{}, s.log[:copy(s.log, s.log[100:])]...)
		},
		"clear": func(s *server) { copy(s.log, make([]Entry, 100)); s.log = s.log[100:] },
		"mark":  func(s *server) { s.log[99].Command = "snapshot"; s.log = s.log[100:] },
	}
	for way, compact := range ways {
		end := func(s *server) { compact(s); s.snapshot = 100; must(s.call()) }
		run(way, 300, text, end)
		run("corrupt-bytes-"+way, 300, data, func(s *server) { s.log[4].Command.([]byte)[0]++; end(s) })
		run("corrupt-announced-"+way, 300, text, func(s *server) {
			s.log[4].Command = "evil"
			must(s.trace.BeforeCompaction("a"))
			end(s)
		})
		if way == "slice" || way == "copy" {
			run("corrupt-"+way, 300, text, func(s *server) { s.log[4].Command = "evil"; must(s.call()); end(s) })
		}
	}
	run("announced-reuse", 300, data, func(s *server) {
		must(s.trace.BeforeCompaction("a"))
		s.log[4].Command.([]byte)[0]++
		s.log, s.snapshot = s.log[100:], 100
		must(s.call())
	})
	for _, position := range []int{0, 1} {
		run(fmt.Sprint("corrupt-close-", position), 300, text, func(s *server) { s.log[position].Command = "evil" })
	}
	run("rejected-channel", 1, text, func(s *server) {
		s.log = append(s.log, Entry{1, Set{errors.New("fine")}}, Entry{1, Set{make(chan int)}})
		s.call()
	})
}

type PutEntry struct {
	Term int
	Key  string
}
type DeleteEntry PutEntry

// leader logs one call of a sole voter for each log.
func leader(name string, logs []any, messages ...rafttrace.Message) {
	trace, _ := rafttrace.Open(name+".ndjson", []string{"a"}, "")
	for _, log := range logs {
		must(trace.Call("a", rafttrace.State{CurrentTerm: 1, VotedFor: "a", Role: "Leader", CommitIndex: 1, Log: log}, messages...))
	}
}

func states() {
	leader("corrupt-type-of-entry", []any{[]any{PutEntry{1, "k"}}, []any{DeleteEntry{1, "k"}}})
	type Typed struct {
		Term    int
		Command Put
	}
	answered := rafttrace.Answered("c", 1)
	leader("converted", []any{[]Typed{{1, "k"}}}, rafttrace.Asked("c", "k"), answered, rafttrace.Applied([]Put{"k"}))
	leader("batch", []any{[]Entry{{1, GetAll{Put("k"), Put("l")}}}}, rafttrace.Asked("c", Put("l")), answered)
	leader("applies-entries", []any{[]Entry{{1, Lease{2, "k"}}}}, rafttrace.Applied([]*Entry{{1, Lease{2, "k"}}}))
	leader("corrupt-applied", []any{[]Entry{{1, Lease{2, "k"}}}}, rafttrace.Applied([]Revoke{{2, "k"}}))

	trace, _ := rafttrace.Open("end-of-log.txt", []string{"a"}, "")
	trace.LeaveOut("log")
	trace.EndOfLog("a", 1, 0)
	// Without the names of its fields, so that a new field of State breaks this test before a user's program.
	must(trace.Call("a", rafttrace.State{1, "a", "Leader", 0, 0, []Entry{{1, "x"}}, 0, 0, nil, nil, nil}))
}

// ordinary has correct programs that were written for the first release.
func ordinary() {
	put := func() any { type op struct{ Key, Value string }; return op{"k", "v"} }
	drop := func() any { type op struct{ Key string }; return op{"k"} }
	get := func() any { type op struct{ Key string }; return op{"k"} }
	leader("local-types", []any{[]Entry{{1, put()}, {1, drop()}, {1, put()}}})
	trace, _ := rafttrace.Open("twins.txt", []string{"a"}, "")
	if trace.Call("a", rafttrace.State{Log: []Entry{{1, put()}, {1, drop()}, {1, get()}}}) == nil {
		panic("two types with the same name and fields were logged alike")
	}

	type WithMeta struct {
		Term int
		Data Put
		Meta any `json:",omitempty"`
	}
	leader("typed-data", []any{[]WithMeta{{1, "k", nil}}}, rafttrace.Applied([]Put{"k"}))
	leader("corrupt-typed-data", []any{[]WithMeta{{1, "k", nil}}}, rafttrace.Applied([]Put{"l"}))

	run("placeholder-in-place", 3, func(i int) any { return []any{i} }, func(s *server) {
		s.log[1].Command.([]any)[0] = "snapshot"
		s.log, s.snapshot = s.log[2:], 2
		must(s.call())
	})
}

// withoutTypes applies what a wire format has made of a command.
func withoutTypes() {
	log := []any{[]Entry{{1, Set{Put("k")}}}}
	leader("types-ignored", log, rafttrace.Applied([]any{map[string]any{"Key": "k"}}))
	leader("corrupt-types-ignored", log, rafttrace.Applied([]any{map[string]any{"Key": "l"}}))
}

// follow lets a new leader replace entries that are not committed, in the call that also compacts.
func follow(name string, isAnnounced bool) {
	trace, _ := rafttrace.Open(name+".ndjson", []string{"a", "b", "c"}, "")
	defer trace.Close()
	from, to := rafttrace.From, rafttrace.To
	type fields = map[string]any
	old, fresh := []Entry{{1, "a"}, {1, "b"}, {1, "c"}, {1, "d"}}, []Entry{{2, "x"}, {2, "y"}, {2, "z"}}
	state := func(term int, vote, role string, commit int, log []Entry) rafttrace.State {
		return rafttrace.State{CurrentTerm: term, VotedFor: vote, Role: role, CommitIndex: commit, Log: log}
	}
	elect := func(leader string, term int, log []Entry) {
		ask, yes := fields{"type": "RequestVote", "term": term, "lastLogIndex": 0, "lastLogTerm": 0}, fields{"term": term, "voteGranted": true}
		must(trace.Call(leader, state(term, leader, "Candidate", 0, nil), to("c", ask)))
		must(trace.Call("c", state(term, leader, "Follower", 0, nil), from(leader, ask), to(leader, yes)))
		must(trace.Call(leader, state(term, leader, "Leader", 0, log), from("c", yes)))
	}
	request := func(commit int) fields {
		return fields{"term": 2, "prevLogIndex": 0, "prevLogTerm": 0, "entries": fresh, "leaderCommit": commit}
	}
	ok := fields{"term": 2, "success": true, "matchIndex": 3}
	elect("a", 1, old)
	must(trace.Call("b", state(1, "b", "Candidate", 0, nil)))
	elect("b", 2, fresh)
	must(trace.Call("b", state(2, "b", "Leader", 0, fresh), to("c", request(0))))
	must(trace.Call("c", state(2, "b", "Follower", 0, fresh), from("b", request(0)), to("b", ok)))
	must(trace.Call("b", state(2, "b", "Leader", 3, fresh), from("c", ok), to("a", request(3))))
	old = append(old[:0], fresh...)
	if isAnnounced {
		must(trace.BeforeCompaction("a"))
	}
	compacted := state(2, "", "Follower", 3, old[2:])
	compacted.SnapshotIndex, compacted.SnapshotTerm = 2, 2
	must(trace.Call("a", compacted, from("b", request(3)), to("b", ok)))
}

func main() {
	follow("follows", false)
	follow("follows-announced", true)
	commands()
	compactions()
	states()
	ordinary()
	must(os.Setenv("LOCKSTEP_TYPES", "ignore"))
	withoutTypes()
}
