package host

import (
	"slices"
	"strings"
)

// Server is one server of a Raft library.
type Server interface {
	Tick()
	// SetElectionTimeout replaces the library's random timeout, so that a run can be repeated.
	SetElectionTimeout(ticks int)
	Receive(wire []byte)
	// Propose returns false if the command will never run.
	Propose(command string) bool
	Read(id string)
	Change(voters, learners []uint64)
	Handover(to uint64)
	Compact()
	// Process takes the library's output, and passes it to the Host. It returns false if there is none.
	Process() bool
	State() State
	// Members gives the members that the library uses, and those of the stored snapshot.
	Members() (inUse, ofSnapshot Members)
	// EntryAt gives an entry of the log in memory, whether it is stored or not.
	EntryAt(index uint64) Entry
}

// Host is the program around one server, from one start to the next crash.
type Host struct {
	ID uint64
	// FirstVoters are the voters before the first change.
	FirstVoters []uint64
	// Disk is the server's own value. It is nil at the first start, and survives a crash.
	Disk    any
	Machine Machine

	run             *run
	server          Server
	seed            uint64
	writes, applies queue
	writeCount      int
	storageFails    bool
	lostPreVotes    uint64
	promises        []string
	clients         clients
	shown           shown
	out             answer
}

// queue holds work in order. If it is late, only the simulator ends a piece of it.
type queue struct {
	work   []func()
	isLate bool
}

func (q *queue) doNext() bool {
	if len(q.work) == 0 {
		return false
	}
	next := q.work[0]
	q.work = q.work[1:]
	next()
	return true
}

func newHost(run *run, r request) *Host {
	h := &Host{ID: idOf(r.Server), FirstVoters: idsOf(r.Voters), run: run, seed: r.Seed, writeCount: 1}
	if r.Voters == nil {
		h.FirstVoters = idsOf(r.Servers)
	}
	if r.Disk != nil {
		crashed := run.hosts[r.Server]
		if *r.Disk != crashed.writeCount {
			panic("the adapter can only restart a server from its last disk")
		}
		h.Disk, h.writeCount = crashed.Disk, crashed.writeCount
	}
	h.writes.isLate = offers("writesLater") && !h.OneIn(3, "writes at once")
	h.applies.isLate = offers("appliesLater") && !h.OneIn(3, "applies at once")
	h.clients = clients{commands: map[string]string{}, reads: map[string]bool{}}
	return h
}

// Promise makes an offer for this run only, because it depends on what the seed has chosen.
func (h *Host) Promise(offer string) { h.promises = append(h.promises, offer) }

// Write does work when the earlier writes have ended. The work may change the Disk.
// The libraries leave writes to the program, which must stop if one fails.
func (h *Host) Write(work func()) {
	h.writes.work = append(h.writes.work, func() {
		if h.StorageFails() {
			panic(failedWrite{})
		}
		work()
	})
}

type failedWrite struct{}

// StorageFails reports whether this write or load is the one that the simulator makes fail.
func (h *Host) StorageFails() bool {
	fails := h.storageFails
	h.storageFails = false
	return fails
}

// FinishWrites ends all pending writes now.
func (h *Host) FinishWrites() {
	for h.writes.doNext() {
	}
}

// Wrote records that the Disk has changed.
func (h *Host) Wrote() {
	h.writeCount++
	h.out.Disk = h.writeCount
}

// ApplyLater does work when the state machine has finished its earlier work.
func (h *Host) ApplyLater(work func()) { h.applies.work = append(h.applies.work, work) }

// Send puts a message on the network. Without "from", a search begins with a trial of that field.
func (h *Host) Send(m Message) {
	m["from"] = Name(h.ID)
	h.out.Sent = append(h.out.Sent, m)
}

// work does what a request asks for, and all that follows from it.
func (h *Host) work(r request) {
	defer func() {
		if reason := recover(); reason == (failedWrite{}) {
			h.out.Stopped = true
		} else if reason != nil {
			panic(reason)
		}
	}()
	switch s := h.server; r.Do {
	case "failStorage":
		h.storageFails = true
	case "tick", "heartbeat":
		h.tick()
	case "timeout":
		for ticks := 0; ticks < 2*ElectionTicks && !h.tick(); ticks++ {
		}
	case "receive":
		s.Receive(r.Message.Wire)
	case "propose":
		h.propose(r.ID, r.Command)
	case "read":
		h.clients.reads[r.ID] = true
		s.Read(r.ID)
	case "change":
		s.Change(idsOf(r.Voters), idsOf(r.Learners))
	case "handover":
		s.Handover(idOf(r.To))
	case "snapshot":
		s.Compact()
	case "flush":
		h.writes.doNext()
	case "apply":
		h.applies.doNext()
	}
	for h.server.Process() || !h.writes.isLate && h.writes.doNext() || !h.applies.isLate && h.applies.doNext() {
	}
	h.serveReads()
}

func (h *Host) handle(r request) answer {
	h.work(r)
	a := h.out
	h.out = answer{}
	a.Coverage = coverage
	a.PendingWrites, a.PendingApplies = len(h.writes.work), len(h.applies.work)
	// A library may loop over a map of its peers.
	slices.Sort(a.Coverage)
	slices.SortStableFunc(a.Sent, func(one, other Message) int {
		return strings.Compare(one["to"].(string), other["to"].(string))
	})
	return h.withState(a, r.Do == "tick" && !a.Stopped)
}

// tick reports whether the election timer has elapsed.
func (h *Host) tick() bool {
	before := h.server.State()
	// The libraries draw a new timeout in a new term and after a lost pre-vote, not for each pre-vote.
	h.server.SetElectionTimeout(ElectionTicks + h.Choose(ElectionTicks, "timeout", h.ID, before.Term, h.lostPreVotes))
	h.server.Tick()
	after := h.server.State()
	return after.ElapsedTicks <= before.ElapsedTicks && after.Role != "Leader"
}
