package main

import (
	"encoding/json"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	host "lockstep-raft.test/peers/go-host"
)

// disk is what survives a crash.
type disk struct {
	log  *raft.MemoryStorage
	hard *pb.HardState
	// The state machine. The log may begin before it.
	snapshot *pb.Snapshot
	starts   int
}

// update is what one Ready asks to write.
type update struct {
	snapshot *pb.Snapshot
	entries  []entry
	hard     *pb.HardState
	mustSync bool
}

func (u update) needsSync() bool { return u.mustSync || u.snapshot != nil }

func (s *server) openDisk() {
	if s.Disk == nil {
		s.members = pass(&pb.ConfState{Voters: s.FirstVoters, AutoLeave: field(false)})
		s.Machine.Members = host.NewMembers(s.FirstVoters, nil, nil)
		s.Disk = &disk{log: raft.NewMemoryStorage(), hard: &pb.HardState{}, snapshot: s.takeSnapshot()}
	}
	s.disk = s.Disk.(*disk)
	s.disk.starts++
	s.restore(s.disk.snapshot)
}

// save writes an update later. raft's README allows two writes: first the entries, then the hard state.
func (s *server) save(u update, then func()) {
	if s.OneIn(3, "two writes") && u.snapshot == nil && u.hard != nil && len(u.entries) > 0 {
		first := update{entries: u.entries, mustSync: u.mustSync}
		s.Write(func() { s.store(first) })
		u.entries = nil
	}
	s.Write(func() {
		s.store(u)
		then()
	})
}

func (s *server) store(u update) {
	if u.snapshot != nil {
		check(s.disk.log.ApplySnapshot(pass(u.snapshot)))
		s.disk.snapshot = u.snapshot
	}
	check(s.disk.log.Append(u.entries))
	if u.hard != nil {
		s.unsynced = u.hard
	}
	if s.unsynced != nil && (u.needsSync() || !s.OneIn(2, "syncs only if it must")) {
		s.disk.hard, s.unsynced = s.unsynced, nil
	}
	s.Wrote()
}

// Compact saves the state machine, and removes the entries that it has applied or most of them.
func (s *server) Compact() {
	index := s.Machine.Index
	term, err := s.disk.log.Term(index)
	// A snapshot shows that its entries are committed. So the term that committed them must be stored first.
	isTermStored := s.State().Term <= get(s.disk.hard.Term)
	isStored := err == nil && term == s.Machine.Term && isTermStored && index < *s.unstableOffset
	if !isStored || index > s.node.BasicStatus().Applied {
		return
	}
	s.disk.snapshot = s.takeSnapshot()
	kept := min(index, host.Pick[uint64](s.Host, "entries kept", 0, 0, 2))
	s.disk.log.Compact(index - kept) // It rejects an index that is already compacted.
	s.Wrote()
}

func (s *server) takeSnapshot() *pb.Snapshot {
	m := s.Machine
	return &pb.Snapshot{
		Data:     must(json.Marshal(m.Hash)),
		Metadata: pass(&pb.SnapshotMetadata{Index: field(m.Index), Term: field(m.Term), ConfState: s.members}),
	}
}

func (s *server) restore(from *pb.Snapshot) {
	s.members = from.Metadata.ConfState
	s.Machine = host.Machine{Index: get(from.Metadata.Index), Term: get(from.Metadata.Term), Members: showMembers(s.members)}
	check(json.Unmarshal(from.Data, &s.Machine.Hash))
}

// storage is the disk as raft reads it.
type storage struct {
	*raft.MemoryStorage
	server *server
}

func (s storage) InitialState() (hardState, confState, error) {
	hard, saved := s.server.disk.hard, s.server.disk.snapshot.Metadata
	commit := max(get(hard.Commit), get(saved.Index))
	return pass(&pb.HardState{Term: hard.Term, Vote: hard.Vote, Commit: field(commit)}), saved.ConfState, nil
}

// Snapshot gives the current state machine, as etcd's server does.
// A new member rejects an older one.
func (s storage) Snapshot() (none snapshot, _ error) {
	if s.server.snapshotsAsked++; s.server.OneIn(5, "snapshot is not ready", s.server.snapshotsAsked) || s.server.StorageFails() {
		return none, raft.ErrSnapshotTemporarilyUnavailable
	}
	return pass(s.server.takeSnapshot()), nil
}
