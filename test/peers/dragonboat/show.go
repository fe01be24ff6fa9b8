package main

import (
	"encoding/json"

	pb "github.com/lni/dragonboat/v4/raftpb"
	host "lockstep-raft.test/peers/go-host"
)

func showMembers(members pb.Membership) host.Members {
	return host.NewMembers(votersOf(members), idsOf(members.NonVotings), nil)
}

func (s *server) Members() (inUse, ofSnapshot host.Members) {
	voters, learners := host.PrivateIDs(&s.peer, "raft", "remotes"), host.PrivateIDs(&s.peer, "raft", "nonVotings")
	voters = append(voters, host.PrivateIDs(&s.peer, "raft", "witnesses")...)
	return host.NewMembers(voters, learners, nil), showMembers(s.disk.base.Membership)
}

func encodeMembers(members pb.Membership) string {
	text, err := json.Marshal(showMembers(members))
	check(err)
	return string(text)
}

func showEntry(e pb.Entry) host.Entry {
	if e.Type != pb.ConfigChangeEntry {
		return host.Entry{Term: e.Term, Command: string(e.Cmd)}
	}
	shown := host.Entry{Term: e.Term, Command: "members"}
	check(json.Unmarshal([]byte(changeOf(e).Address), &shown.Configuration))
	return shown
}

func showMessage(m pb.Message) host.Message {
	var shown host.Message
	switch m.Type {
	case pb.RequestVote:
		shown = host.Message{"type": "RequestVoteRequest", "lastLogIndex": m.LogIndex, "lastLogTerm": m.LogTerm}
	case pb.RequestVoteResp:
		shown = host.Message{"type": "RequestVoteResponse", "voteGranted": !m.Reject}
	case pb.RequestPreVote:
		shown = host.Message{"type": m.Type.String(), "lastLogIndex": m.LogIndex, "lastLogTerm": m.LogTerm}
	case pb.RequestPreVoteResp:
		shown = host.Message{"type": m.Type.String(), "voteGranted": !m.Reject}
	case pb.Replicate, pb.Heartbeat:
		entries := []host.Entry{}
		for _, e := range m.Entries {
			entries = append(entries, showEntry(e))
		}
		shown = host.Message{
			"type": "AppendEntriesRequest", "prevLogIndex": m.LogIndex, "prevLogTerm": m.LogTerm,
			"entries": entries, "leaderCommit": m.Commit,
		}
	case pb.ReplicateResp, pb.HeartbeatResp:
		shown = host.Message{"type": "AppendEntriesResponse", "success": !m.Reject, "matchIndex": m.LogIndex}
	case pb.InstallSnapshot:
		shown = host.Message{"type": "InstallSnapshotRequest", "lastIncludedIndex": m.Snapshot.Index, "lastIncludedTerm": m.Snapshot.Term}
	default:
		shown = host.Message{"type": m.Type.String()}
	}
	// JSON sorts the keys of a snapshot's maps, and dragonboat's own encoding does not.
	if m.Type == pb.InstallSnapshot {
		wire, err := json.Marshal(m)
		check(err)
		shown["wire"] = wire
	} else {
		shown["wire"] = pb.MustMarshal(&m)
	}
	shown["to"], shown["term"] = host.Name(m.To), m.Term
	return shown
}

func readMessage(wire []byte) (m pb.Message) {
	if wire[0] == '{' {
		check(json.Unmarshal(wire, &m))
	} else {
		check(m.Unmarshal(wire))
	}
	return m
}
