// A small Raft on single messages. It knows nothing of Lockstep.

package cases

import (
	"math/rand"
	"slices"
	"time"
)

const timeout = 50 * time.Millisecond

type entry struct {
	Term    int
	Command any
}

type message struct {
	Type, From, To                                      string
	Term                                                int
	LastLogIndex, LastLogTerm                           int     `json:",omitempty"`
	PrevLogIndex, PrevLogTerm, LeaderCommit, MatchIndex int     `json:",omitempty"`
	Entries                                             []entry `json:",omitempty"`
	VoteGranted, Success                                bool    `json:",omitempty"`
}

// stored has a placeholder at Log[0].
type stored struct {
	Term     int
	VotedFor string
	Log      []entry
}

// host is the world of a server. None of its calls may call a server back at once.
type host interface {
	save(stored) error
	send(message)
	apply(index int, command any)
}

type server struct {
	// A slow write sleeps under this lock. Who waits for a sync.Mutex would stop the clock of testing/synctest.
	lock chan struct{}
	stored
	host                host
	name                string
	names               []string
	isLeader, isStopped bool
	isChanged           bool
	outbox              []message
	votes               map[string]bool
	next, match         map[string]int
	commitIndex         int
	applied             int
	deadline            time.Time
	// The bug of the tests that must be red.
	votesTwice bool
}

func startServer(name string, names []string, state stored, host host) *server {
	if state.Log == nil {
		state.Log = []entry{{}}
	}
	s := &server{lock: make(chan struct{}, 1), stored: state, host: host, name: name, names: names}
	s.resetTimer()
	go func() {
		for s.step(s.tick) {
			time.Sleep(timeout / 5)
		}
	}()
	return s
}

// step stores the state before any of its effects. It returns false if the server has stopped.
func (s *server) step(work func()) bool {
	s.lock <- struct{}{}
	defer func() { <-s.lock }()
	if s.isStopped {
		return false
	}
	work()
	if s.isChanged && s.host.save(stored{s.Term, s.VotedFor, slices.Clone(s.Log)}) != nil {
		s.isStopped = true
	}
	if s.isStopped {
		return false
	}
	for _, each := range s.outbox {
		s.host.send(each)
	}
	for ; s.applied < s.commitIndex; s.applied++ {
		s.host.apply(s.applied+1, s.Log[s.applied+1].Command)
	}
	s.outbox, s.isChanged = nil, false
	return true
}

func (s *server) stop()     { s.step(func() { s.isStopped = true }) }
func (s *server) last() int { return len(s.Log) - 1 }

func (s *server) resetTimer() {
	s.deadline = time.Now().Add(timeout + time.Duration(rand.Int63n(int64(timeout))))
}

func (s *server) post(to string, m message) {
	m.From, m.To, m.Term = s.name, to, s.Term
	s.outbox = append(s.outbox, m)
}

// propose returns false if the command will never run.
func (s *server) propose(command string) (isTaken bool) {
	s.step(func() {
		if isTaken = s.isLeader; isTaken {
			s.Log, s.isChanged = append(s.Log, entry{s.Term, command}), true
		}
	})
	return isTaken
}

func (s *server) tick() {
	campaigns := !s.isLeader && time.Now().After(s.deadline)
	if campaigns {
		s.Term, s.VotedFor, s.isChanged, s.votes = s.Term+1, s.name, true, map[string]bool{s.name: true}
		s.resetTimer()
	}
	for _, peer := range s.names {
		if peer != s.name && campaigns {
			s.post(peer, message{Type: "RequestVoteRequest", LastLogIndex: s.last(), LastLogTerm: s.Log[s.last()].Term})
		} else if peer != s.name && s.isLeader {
			previous := s.next[peer] - 1
			s.post(peer, message{
				Type: "AppendEntriesRequest", PrevLogIndex: previous, PrevLogTerm: s.Log[previous].Term,
				Entries: slices.Clone(s.Log[previous+1:]), LeaderCommit: s.commitIndex,
			})
		}
	}
}

func (s *server) receive(m message) {
	s.step(func() {
		if m.Term > s.Term {
			s.Term, s.VotedFor, s.isChanged, s.isLeader, s.votes = m.Term, "", true, false, nil
		}
		switch {
		case m.Term < s.Term:
		case m.Type == "RequestVoteRequest":
			s.vote(m)
		case m.Type == "RequestVoteResponse" && s.votes != nil:
			s.countVote(m)
		case m.Type == "AppendEntriesRequest":
			s.follow(m)
		case m.Type == "AppendEntriesResponse" && s.isLeader:
			s.countEntries(m)
		}
	})
}

func (s *server) vote(m message) {
	lastTerm := s.Log[s.last()].Term
	isUpToDate := m.LastLogTerm > lastTerm || m.LastLogTerm == lastTerm && m.LastLogIndex >= s.last()
	if isUpToDate && (s.VotedFor == "" || s.VotedFor == m.From || s.votesTwice) {
		s.VotedFor, s.isChanged = m.From, true
		s.resetTimer()
		s.post(m.From, message{Type: "RequestVoteResponse", VoteGranted: true})
	}
}

func (s *server) countVote(m message) {
	if s.votes[m.From] = true; len(s.votes) <= len(s.names)/2 {
		return
	}
	s.isLeader, s.votes, s.next, s.match = true, nil, map[string]int{}, map[string]int{}
	s.Log, s.isChanged = append(s.Log, entry{Term: s.Term}), true
	for _, peer := range s.names {
		s.next[peer] = s.last()
	}
}

func (s *server) follow(m message) {
	s.votes = nil
	s.resetTimer()
	index := m.PrevLogIndex
	if index > s.last() || s.Log[index].Term != m.PrevLogTerm {
		s.post(m.From, message{Type: "AppendEntriesResponse"})
		return
	}
	for _, each := range m.Entries {
		if index++; index > s.last() || s.Log[index].Term != each.Term {
			s.Log, s.isChanged = append(s.Log[:index], each), true
		}
	}
	s.commitIndex = max(s.commitIndex, min(m.LeaderCommit, index))
	s.post(m.From, message{Type: "AppendEntriesResponse", Success: true, MatchIndex: index})
}

func (s *server) countEntries(m message) {
	s.match[m.From] = max(s.match[m.From], m.MatchIndex)
	s.next[m.From] = s.match[m.From] + 1
	holders := 1
	for _, each := range s.match {
		if each >= m.MatchIndex {
			holders++
		}
	}
	if s.Log[m.MatchIndex].Term == s.Term && holders > len(s.names)/2 {
		s.commitIndex = max(s.commitIndex, m.MatchIndex)
	}
}
