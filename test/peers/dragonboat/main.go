// An adapter for `lockstep fuzz --exec` around the unchanged Raft core of dragonboat.
// It calls the core in the order of dragonboat's own engine.
package main

import (
	"flag"

	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/internal/raft"
	"github.com/lni/dragonboat/v4/logger"
	pb "github.com/lni/dragonboat/v4/raftpb"
	host "lockstep-raft.test/peers/go-host"
)

type server struct {
	*host.Host
	peer    raft.Peer
	disk    *disk
	members pb.Membership
	// The update that is being written. The engine gives the core no input meanwhile.
	writing *pb.Update
	ticks   uint64
	// The id of each read that was asked here.
	reads          map[pb.SystemCtx]string
	forwardedReads map[pb.SystemCtx]bool

	role                                         *raft.State
	term, vote, commit, elapsed, electionTimeout *uint64
	checkQuorum                                  *bool
}

type coverageLogger struct{ host.Logger }

func (coverageLogger) SetLevel(logger.LogLevel) {}

func main() {
	logger.SetLoggerFactory(func(string) logger.ILogger { return coverageLogger{} })
	flag.Uint64Var(&host.Witness, "witness", 0, "the number of a server that is a witness, such as 3")
	host.Serve(start, "slowClock", "preVotes")
}

func start(h *host.Host) host.Server {
	s := &server{Host: h, reads: map[pb.SystemCtx]string{}, forwardedReads: map[pb.SystemCtx]bool{}}
	s.openDisk()
	_, isVoter := s.members.Addresses[h.ID]
	preVote, checkQuorum := h.OneIn(2, "pre-vote"), h.OneIn(2, "check quorum")
	if preVote && checkQuorum {
		h.Promise("stickyLeader")
	}
	s.peer = raft.Launch(config.Config{
		ShardID: 1, ReplicaID: h.ID, ElectionRTT: host.ElectionTicks, HeartbeatRTT: 1,
		PreVote: preVote, CheckQuorum: checkQuorum,
		IsNonVoting: !isVoter && s.joinsAsLearner(h.ID), IsWitness: s.isWitness(),
	}, storage{disk: s.disk}, nil, nil, false, false)
	s.peer.NotifyRaftLastApplied(h.Machine.Index)
	s.role = host.Private[raft.State](&s.peer, "raft", "state")
	s.term = host.Private[uint64](&s.peer, "raft", "term")
	s.vote = host.Private[uint64](&s.peer, "raft", "vote")
	s.commit = host.Private[uint64](&s.peer, "raft", "log", "committed")
	s.elapsed = host.Private[uint64](&s.peer, "raft", "electionTick")
	s.electionTimeout = host.Private[uint64](&s.peer, "raft", "randomizedElectionTimeout")
	s.checkQuorum = host.Private[bool](&s.peer, "raft", "checkQuorum")
	return s
}

// core gives the core for an input, which waits for the pending write.
func (s *server) core() *raft.Peer {
	for s.FinishWrites(); s.Process(); s.FinishWrites() {
	}
	return &s.peer
}

func (s *server) Tick() {
	s.ticks++
	check(s.core().Tick())
}

func (s *server) Receive(wire []byte) {
	m := readMessage(wire)
	// If a leader takes a context twice, old heartbeat replies confirm it, and later reads with it.
	if context := (pb.SystemCtx{Low: m.Hint, High: m.HintHigh}); m.Type == pb.ReadIndex && host.Avoids("repeated-read") {
		if s.forwardedReads[context] {
			return
		}
		s.forwardedReads[context] = true
	}
	core := s.core()
	if s.mustAnswerOldLeader(m) && !*s.checkQuorum {
		*s.checkQuorum = true
		defer func() { *s.checkQuorum = false }()
	}
	check(core.Handle(m))
}

// Without CheckQuorum and pre-vote, the core ignores a leader of an earlier term, and relies on its own
// request for a vote to tell that leader. A server that would never ask that leader stays behind for ever.
func (s *server) mustAnswerOldLeader(m pb.Message) bool {
	_, isVoter := s.members.Addresses[s.ID]
	_, knowsLeader := s.members.Addresses[m.From]
	isOldLeader := m.Type == pb.Heartbeat && m.Term < *s.term
	return isOldLeader && !(isVoter && knowsLeader) && host.Avoids("old-leader-ignored")
}

// dragonboat's engine gives a witness no request of a client.
func (s *server) isWitness() bool { return s.ID == host.Witness }

func (s *server) Propose(command string) bool {
	if s.isWitness() {
		return false
	}
	check(s.core().ProposeEntries([]pb.Entry{{Cmd: []byte(command)}}))
	return true
}

// Read gives each attempt a context of its own, as dragonboat does.
func (s *server) Read(id string) {
	if s.isWitness() {
		s.RejectRead(id)
		return
	}
	context := pb.SystemCtx{Low: uint64(len(s.reads) + 1), High: s.disk.starts<<8 | s.ID}
	s.reads[context] = id
	check(s.core().ReadIndex(context))
}

func (s *server) Handover(to uint64) {
	if !s.isWitness() {
		check(s.core().RequestLeaderTransfer(to))
	}
}

func (s *server) SetElectionTimeout(ticks int) { *s.electionTimeout = uint64(ticks) }

// Process handles one Update.
func (s *server) Process() bool {
	if s.writing != nil || !s.peer.HasUpdate(true) {
		return false
	}
	update, err := s.peer.GetUpdate(true, s.Machine.Index)
	check(err)
	s.writing = &update
	if !pb.IsEmptySnapshot(update.Snapshot) {
		s.restore(update.Snapshot)
	}
	if update.FastApply {
		s.applyLater(update)
	}
	// A single voter has already committed the entries that it sends, and a crash can still lose them.
	sendsFirst := len(votersOf(s.members)) > 1 || !host.Avoids("single-voter-sends-first")
	isEarly := func(m pb.Message) bool { return m.Type == pb.Replicate && sendsFirst }
	s.send(update.Messages, isEarly)
	for _, read := range update.ReadyToReads {
		s.ConfirmRead(s.reads[read.SystemCtx], read.Index)
	}
	for _, context := range update.DroppedReadIndexes {
		s.RejectRead(s.reads[context])
	}
	finish := func() {
		if !update.FastApply {
			s.applyLater(update)
		}
		s.peer.Commit(update)
		s.writing = nil
		s.send(update.Messages, func(m pb.Message) bool { return !isEarly(m) })
	}
	if pb.IsEmptyState(update.State) && pb.IsEmptySnapshot(update.Snapshot) && len(update.EntriesToSave) == 0 {
		finish()
		return true
	}
	s.Write(func() {
		s.disk.save(update)
		s.Wrote()
		finish()
	})
	return true
}

func (s *server) send(messages []pb.Message, isDue func(pb.Message) bool) {
	for _, m := range messages {
		if !isDue(m) {
			continue
		}
		s.Send(showMessage(m))
		if m.Type == pb.InstallSnapshot {
			check(s.peer.ReportSnapshotStatus(m.To, s.OneIn(4, "snapshot fails", s.ticks)))
		}
	}
}

func (s *server) applyLater(update pb.Update) {
	if !pb.IsEmptySnapshot(update.Snapshot) {
		s.ApplyLater(func() {
			check(s.core().RestoreRemotes(update.Snapshot))
			s.peer.NotifyRaftLastApplied(update.Snapshot.Index)
		})
	}
	if len(update.CommittedEntries) == 0 {
		return
	}
	s.ApplyLater(func() {
		for _, e := range update.CommittedEntries {
			if e.Index <= s.Machine.Index {
				continue
			}
			if e.Type == pb.ConfigChangeEntry {
				s.applyChange(e)
			}
			s.Apply(e.Index, showEntry(e))
			s.peer.NotifyRaftLastApplied(e.Index)
		}
	})
}

func (s *server) State() host.State {
	state := host.State{
		Role: "Follower", Term: *s.term, Vote: *s.vote, Commit: *s.commit, ElapsedTicks: int(*s.elapsed),
		SnapshotIndex: s.disk.base.Index, SnapshotTerm: s.disk.base.Term, LastIndex: s.disk.lastIndex(),
	}
	if role := s.role.String(); role == "Leader" || role == "Candidate" {
		state.Role = role
	} else if role == "PreVoteCandidate" {
		state.Role = "PreCandidate"
	}
	if u := s.writing; u != nil {
		if !pb.IsEmptySnapshot(u.Snapshot) {
			state.SnapshotIndex, state.SnapshotTerm, state.LastIndex = u.Snapshot.Index, u.Snapshot.Term, u.Snapshot.Index
		}
		if n := len(u.EntriesToSave); n > 0 {
			state.LastIndex = u.EntriesToSave[n-1].Index
		}
	}
	// A single voter leads and commits in memory before its write ends. The check takes a logged decision
	// as final, so these are logged once they are stored. A message or an apply that comes earlier still fails.
	if state.Role == "Leader" {
		state.Commit = min(state.Commit, max(s.disk.lastIndex(), s.Machine.Index))
		if state.Term > s.disk.hard.Term && s.Machine.Term < state.Term {
			state.Role, state.LastIndex = "Candidate", s.disk.lastIndex()
			state.Commit = max(s.disk.hard.Commit, s.disk.base.Index)
		}
	}
	return state
}

func (s *server) EntryAt(index uint64) host.Entry {
	if u := s.writing; u != nil && len(u.EntriesToSave) > 0 && index >= u.EntriesToSave[0].Index {
		return showEntry(u.EntriesToSave[index-u.EntriesToSave[0].Index])
	}
	return showEntry(s.disk.entries[index-s.disk.base.Index-1])
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
