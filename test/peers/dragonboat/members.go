package main

import (
	"maps"
	"slices"

	pb "github.com/lni/dragonboat/v4/raftpb"
	host "lockstep-raft.test/peers/go-host"
)

// joinsAsLearner says how a spare server was started. dragonboat needs to know that at the start.
func (s *server) joinsAsLearner(id uint64) bool {
	return id != host.Witness && !slices.Contains(s.FirstVoters, id) && !s.OneIn(3, "joins as a voter", id)
}

// Change proposes one step towards the wanted members. dragonboat has no joint phase, cannot make a
// voter a learner, and never takes a removed server back.
func (s *server) Change(voters, learners []uint64) {
	core := s.core()
	for id := uint64(1); id <= 9; id++ {
		isVoter := slices.Contains(votersOf(s.members), id)
		_, isLearner := s.members.NonVotings[id]
		isWanted := slices.Contains(voters, id) || slices.Contains(learners, id)
		change := pb.ConfigChange{ReplicaID: id}
		switch {
		case s.members.Removed[id]:
			continue
		case isWanted && !isVoter && !isLearner && s.joinsAsLearner(id):
			change.Type = pb.AddNonVoting
		case slices.Contains(voters, id) && !isVoter && id == host.Witness:
			change.Type = pb.AddWitness
		case slices.Contains(voters, id) && !isVoter:
			change.Type = pb.AddNode
		case !isWanted && (isLearner || isVoter && (id == host.Witness || len(s.members.Addresses) > 1)):
			change.Type = pb.RemoveNode
		default:
			continue
		}
		// The core does not read the address. It holds the resulting members, for the trace.
		change.Address = encodeMembers(changed(s.members, change))
		if s.role.String() == "Leader" && s.hasAppliedAllChanges() {
			check(core.ProposeConfigChange(change, 0))
		}
		return
	}
}

// hasAppliedAllChanges stands for dragonboat's state machine, which rejects a change that no longer fits.
func (s *server) hasAppliedAllChanges() bool {
	return !slices.ContainsFunc(s.disk.entries, func(e pb.Entry) bool {
		return e.Type == pb.ConfigChangeEntry && e.Index > s.Machine.Index
	})
}

func changed(old pb.Membership, change pb.ConfigChange) pb.Membership {
	members := pb.Membership{Addresses: map[uint64]string{}, NonVotings: map[uint64]string{}, Removed: map[uint64]bool{}}
	maps.Copy(members.Addresses, old.Addresses)
	maps.Copy(members.NonVotings, old.NonVotings)
	members.Witnesses = map[uint64]string{}
	maps.Copy(members.Witnesses, old.Witnesses)
	maps.Copy(members.Removed, old.Removed)
	id := change.ReplicaID
	delete(members.Addresses, id)
	delete(members.NonVotings, id)
	delete(members.Witnesses, id)
	switch change.Type {
	case pb.AddWitness:
		members.Witnesses[id] = ""
	case pb.AddNode:
		members.Addresses[id] = ""
	case pb.AddNonVoting:
		members.NonVotings[id] = ""
	default:
		members.Removed[id] = true
	}
	return members
}

func changeOf(e pb.Entry) (change pb.ConfigChange) {
	check(change.Unmarshal(e.Cmd))
	return change
}

func (s *server) applyChange(e pb.Entry) {
	s.members = changed(s.members, changeOf(e))
	check(s.core().ApplyConfigChange(changeOf(e)))
	// Nobody confirms the pending reads of a voter that is left alone, and while they are pending its
	// learners get no heartbeats. So it confirms them itself.
	pending := *host.Private[[]pb.SystemCtx](&s.peer, "raft", "readIndex", "queue")
	if len(votersOf(s.members)) == 1 && host.Avoids("pending-read-starves-learners") {
		for _, read := range slices.Clone(pending) {
			check(s.peer.Handle(pb.Message{Type: pb.HeartbeatResp, From: s.ID, Hint: read.Low, HintHigh: read.High}))
		}
	}
}
