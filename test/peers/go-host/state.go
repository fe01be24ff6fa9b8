package host

import (
	"reflect"
	"unsafe"
)

// State is a server's state in memory.
type State struct {
	Role                                                       string
	Term, Vote, Commit, SnapshotIndex, SnapshotTerm, LastIndex uint64
	// The ticks since the election timer was reset.
	ElapsedTicks int
}

type shownState struct {
	CurrentTerm   uint64 `json:"currentTerm"`
	VotedFor      string `json:"votedFor"`
	Role          string `json:"role"`
	Log           [2]any `json:"log"`
	CommitIndex   uint64 `json:"commitIndex"`
	LastApplied   uint64 `json:"lastApplied"`
	SnapshotIndex uint64 `json:"snapshotIndex"`
	SnapshotTerm  uint64 `json:"snapshotTerm"`

	Configuration         Members `json:"configuration"`
	SnapshotConfiguration Members `json:"snapshotConfiguration"`
}

// shown is what the simulator already knows of a server.
type shown struct {
	state           State
	applied         uint64
	writes, applies int
	// The terms of the entries after the snapshot.
	terms []uint64
}

// withState adds the state to an answer, with only the part of the log that has changed.
func (h *Host) withState(a answer, isTick bool) answer {
	now, old := h.server.State(), h.shown
	now.ElapsedTicks = 0
	if old.state.Role == "PreCandidate" && now.Role == "Follower" {
		h.lostPreVotes++
	}
	isQuiet := a.Sent == nil && a.Answered == nil && a.Disk == 0 && old.applied == h.Machine.Index &&
		old.writes == a.PendingWrites && old.applies == a.PendingApplies
	if isTick && isQuiet && now == old.state {
		return answer{}
	}
	terms := old.terms[:min(uint64(len(old.terms)), now.LastIndex-now.SnapshotIndex)]
	if now.SnapshotIndex != old.state.SnapshotIndex {
		terms = nil
	}
	next := func() uint64 { return now.SnapshotIndex + uint64(len(terms)) + 1 }
	for len(terms) > 0 && terms[len(terms)-1] != h.server.EntryAt(next()-1).Term {
		terms = terms[:len(terms)-1]
	}
	from, entries := next(), []Entry{}
	for next() <= now.LastIndex {
		entry := h.server.EntryAt(next())
		entries, terms = append(entries, entry), append(terms, entry.Term)
	}
	inUse, ofSnapshot := h.server.Members()
	a.State = &shownState{
		now.Term, Name(now.Vote), now.Role, [2]any{from, entries},
		now.Commit, h.Machine.Index, now.SnapshotIndex, now.SnapshotTerm, inUse, ofSnapshot,
	}
	if h.Machine.Index != old.applied {
		a.Machine = &h.Machine.Hash
	}
	h.shown = shown{now, h.Machine.Index, a.PendingWrites, a.PendingApplies, terms}
	return a
}

// Private points to a field that a library does not export, such as the entries that it has not stored.
func Private[T any](root any, path ...string) *T {
	value := findField(root, path)
	return reflect.NewAt(value.Type(), unsafe.Pointer(value.UnsafeAddr())).Interface().(*T)
}

// PrivateIDs gives the keys of such a field, which is a map by server.
func PrivateIDs(root any, path ...string) (ids []uint64) {
	for _, key := range findField(root, path).MapKeys() {
		ids = append(ids, key.Uint())
	}
	return ids
}

func findField(root any, path []string) reflect.Value {
	value := reflect.ValueOf(root)
	for _, name := range path {
		value = reflect.Indirect(value).FieldByName(name)
	}
	return value
}
