package main

import (
	"maps"
	"slices"

	"github.com/lni/dragonboat/v4/internal/raft"
	pb "github.com/lni/dragonboat/v4/raftpb"
	host "lockstep-raft.test/peers/go-host"
)

// disk is what survives a crash. dragonboat writes an update in one atomic batch.
type disk struct {
	hard pb.State
	// The snapshot that the entries follow.
	base    pb.Snapshot
	entries []pb.Entry
	starts  uint64
}

func (s *server) openDisk() {
	if s.Disk == nil {
		first := pb.Membership{Addresses: map[uint64]string{}, Witnesses: map[uint64]string{}}
		for _, id := range s.FirstVoters {
			if id == host.Witness {
				first.Witnesses[id] = ""
			} else {
				first.Addresses[id] = ""
			}
		}
		s.Disk = &disk{base: pb.Snapshot{Membership: first}}
	}
	s.disk = s.Disk.(*disk)
	s.disk.starts++
	s.restore(s.disk.base)
}

func (d *disk) lastIndex() uint64 { return d.base.Index + uint64(len(d.entries)) }

func (d *disk) save(update pb.Update) {
	if !pb.IsEmptySnapshot(update.Snapshot) {
		d.base, d.entries = update.Snapshot, nil
	}
	if added := update.EntriesToSave; len(added) > 0 {
		d.entries = slices.Concat(d.entries[:added[0].Index-d.base.Index-1], added)
	}
	if !pb.IsEmptyState(update.State) {
		d.hard = update.State
	}
}

func (s *server) Compact() {
	s.core()
	if index := s.Machine.Index; index > s.disk.base.Index {
		s.disk.base, s.disk.entries = s.takeSnapshot(), s.disk.entries[index-s.disk.base.Index:]
		s.Wrote()
	}
}

// takeSnapshot keeps the state machine's hash in a field that the core does not read.
func (s *server) takeSnapshot() pb.Snapshot {
	return pb.Snapshot{Index: s.Machine.Index, Term: s.Machine.Term, FileSize: uint64(s.Machine.Hash), Membership: s.members}
}

func (s *server) restore(from pb.Snapshot) {
	s.members = from.Membership
	s.Machine = host.Machine{Index: from.Index, Term: from.Term, Hash: uint32(from.FileSize), Members: showMembers(s.members)}
}

func idsOf(members map[uint64]string) []uint64 { return slices.Sorted(maps.Keys(members)) }

func votersOf(members pb.Membership) []uint64 {
	return slices.Concat(idsOf(members.Addresses), idsOf(members.Witnesses))
}

// storage is the disk as the core reads it. The core calls no other method of ILogDB.
type storage struct {
	raft.ILogDB
	disk *disk
}

func (s storage) GetRange() (uint64, uint64)           { return s.disk.base.Index + 1, s.disk.lastIndex() }
func (s storage) NodeState() (pb.State, pb.Membership) { return s.disk.hard, s.disk.base.Membership }
func (s storage) Snapshot() pb.Snapshot                { return s.disk.base }

func (s storage) Term(index uint64) (uint64, error) {
	switch base := s.disk.base; {
	case index < base.Index:
		return 0, raft.ErrCompacted
	case index == base.Index:
		return base.Term, nil
	case index > s.disk.lastIndex():
		return 0, raft.ErrUnavailable
	default:
		return s.disk.entries[index-base.Index-1].Term, nil
	}
}

func (s storage) Entries(low, high, _ uint64) ([]pb.Entry, error) {
	first := s.disk.base.Index + 1
	if low < first {
		return nil, raft.ErrCompacted
	}
	return slices.Clone(s.disk.entries[low-first : high-first]), nil
}
