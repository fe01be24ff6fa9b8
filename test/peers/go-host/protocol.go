// Package host is the part of an adapter for `lockstep fuzz --exec` that does not depend on the
// Raft library: the protocol, the state machine, the waiting clients, and work that ends later.
package host

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
)

// ElectionTicks is the shortest election timeout. It is small, because each tick is a call.
const ElectionTicks = 5

var (
	without = flag.String("without", "", "offers to leave out, such as ticks,writesLater")
	expose  = flag.String("expose", "", "known faults of the library that the adapter does not avoid")
	lease   = flag.Bool("lease", false, "serve reads by the leader's lease, if the library can")
)

// Witness is the server that stores no commands, or 0. An adapter sets it before the first start.
var Witness uint64

func offers(name string) bool { return !slices.Contains(strings.Split(*without, ","), name) }

// Avoids reports whether the adapter works around a known fault of its library.
func Avoids(fault string) bool { return !slices.Contains(strings.Split(*expose, ","), fault) }

// UsesLease reports whether reads rest on the leader's lease.
func UsesLease() bool { return *lease }

type request struct {
	Do, Server, Command, ID, To string
	Servers, Voters, Learners   []string
	Seed                        uint64
	Disk                        *int
	Message                     struct{ Wire []byte }
}

type answer struct {
	State          *shownState      `json:"state,omitempty"`
	Sent           []Message        `json:"sent,omitempty"`
	Applied        []Entry          `json:"applied,omitempty"`
	Answered       []map[string]any `json:"answered,omitempty"`
	Disk           int              `json:"disk,omitempty"`
	Machine        *uint32          `json:"machine,omitempty"`
	PendingWrites  int              `json:"pendingWrites,omitempty"`
	PendingApplies int              `json:"pendingApplies,omitempty"`
	Coverage       []uint32         `json:"coverage,omitempty"`
	Offers         map[string]any   `json:"offers,omitempty"`
	Settings       map[string]any   `json:"settings,omitempty"`
	Stopped        bool             `json:"stopped,omitempty"`
	Error          string           `json:"error,omitempty"`
}

// Message is a message as the trace has it. Its field "wire" has the library's own bytes.
type Message = map[string]any

// Entry is an entry of the log as the trace has it.
type Entry struct {
	Term          uint64   `json:"term"`
	Command       string   `json:"command"`
	Configuration *Members `json:"configuration,omitempty"`
}

// Name gives "s1" for 1, and "" for nobody.
func Name(id uint64) string {
	if id == 0 {
		return ""
	}
	return "s" + strconv.FormatUint(id, 10)
}

func idOf(name string) uint64 {
	id, _ := strconv.ParseUint(strings.TrimPrefix(name, "s"), 10, 64)
	return id
}

func idsOf(names []string) (ids []uint64) {
	for _, name := range names {
		ids = append(ids, idOf(name))
	}
	return ids
}

// run is what outlives the crash of a server. The disks stay in this process, and an answer's
// "disk" only counts the writes, so that no answer repeats the whole log.
type run struct {
	hosts map[string]*Host
	// The members after each entry that leaves a joint configuration, by index and term.
	afterLeaving map[[2]uint64]*Members
}

// Serve answers the simulator until its input ends. start makes a server from its Host.Disk.
// It makes the offers that all our libraries share, and those in more.
func Serve(start func(*Host) Server, more ...string) {
	moreOffers = more
	flag.Parse()
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(400)
	in, buffered := bufio.NewReaderSize(os.Stdin, 1<<16), bufio.NewWriterSize(os.Stdout, 1<<16)
	out := json.NewEncoder(buffered)
	var current run
	for {
		var r request
		if line, err := in.ReadBytes('\n'); err != nil || json.Unmarshal(line, &r) != nil {
			return
		}
		out.Encode(current.answer(r, start))
		// Requests that came in one write are answered in one write.
		if in.Buffered() == 0 {
			buffered.Flush()
		}
	}
}

func (run *run) answer(r request, start func(*Host) Server) (a answer) {
	defer func() {
		if reason := recover(); reason != nil {
			os.Stderr.Write(debug.Stack())
			a = answer{Error: fmt.Sprint(reason)}
		}
	}()
	coverage = nil
	if r.Do != "start" {
		return run.hosts[r.Server].handle(r)
	}
	if r.Disk == nil && r.Server == r.Servers[0] {
		run.hosts, run.afterLeaving = map[string]*Host{}, map[[2]uint64]*Members{}
		settings = map[string]any{}
	}
	h := newHost(run, r)
	run.hosts[r.Server] = h
	h.server = start(h)
	a = h.handle(r)
	a.Disk, a.Offers = h.writeCount, allOffers(h.promises)
	a.Settings, settings = settings, nil
	return a
}

var moreOffers []string

// needs has the offer that each of these extends.
var needs = map[string]string{"slowClock": "ticks", "stickyLeader": "preVotes", "stalledDisks": "writesLater"}

func allOffers(promises []string) map[string]any {
	all := map[string]any{
		"snapshots": true, "handover": true, "seed": true, "members": "apply", "answers": true,
		"reads": "quorum", "writesLater": true, "appliesLater": true, "ticks": true, "longSeries": true,
		"storageFails": true, "handoverAnywhere": offers("handover"), "everyRead": offers("reads"),
	}
	for _, name := range slices.Concat(moreOffers, promises) {
		all[name] = needs[name] == "" || offers(needs[name])
	}
	if Witness != 0 {
		all["witnesses"] = []string{Name(Witness)}
	}
	if *lease {
		all["reads"] = "lease"
	}
	if offers("ticks") {
		all["electionTicks"] = ElectionTicks
	}
	for name := range all {
		if !offers(name) {
			delete(all, name)
		}
	}
	return all
}
