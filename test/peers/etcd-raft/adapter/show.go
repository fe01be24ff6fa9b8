package main

import (
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	host "lockstep-raft.test/peers/go-host"
)

func showMembers(members confState) host.Members {
	return host.NewMembers(members.Voters, slices.Concat(members.Learners, members.LearnersNext), members.VotersOutgoing)
}

func (s *server) Members() (inUse, ofSnapshot host.Members) {
	return showMembers(s.tracker.ConfState()), showMembers(s.disk.snapshot.Metadata.ConfState)
}

func (s *server) showEntry(e entry) host.Entry {
	if !isChange(e) {
		return host.Entry{Term: get(e.Term), Command: string(e.Data)}
	}
	shown := host.Entry{Term: get(e.Term), Command: "members"}
	if context := changeOf(e).Context; len(context) > 0 {
		result := &pb.ConfState{}
		decode(context, result)
		shown.Configuration = new(showMembers(pass(result)))
	} else {
		shown.Configuration = s.AfterLeaving(get(e.Index), get(e.Term))
	}
	return shown
}

func (s *server) showMessage(m message) host.Message {
	var shown host.Message
	switch kind := get(m.Type); kind {
	case pb.MsgVote:
		shown = host.Message{"type": "RequestVoteRequest", "lastLogIndex": get(m.Index), "lastLogTerm": get(m.LogTerm)}
	case pb.MsgVoteResp:
		shown = host.Message{"type": "RequestVoteResponse", "voteGranted": !get(m.Reject)}
	case pb.MsgPreVote:
		shown = host.Message{"type": kind.String(), "lastLogIndex": get(m.Index), "lastLogTerm": get(m.LogTerm)}
	case pb.MsgPreVoteResp:
		shown = host.Message{"type": kind.String(), "voteGranted": !get(m.Reject)}
	case pb.MsgApp, pb.MsgHeartbeat:
		entries := []host.Entry{}
		for _, e := range m.Entries {
			entries = append(entries, s.showEntry(e))
		}
		shown = host.Message{
			"type": "AppendEntriesRequest", "prevLogIndex": get(m.Index), "prevLogTerm": get(m.LogTerm),
			"entries": entries, "leaderCommit": get(m.Commit),
		}
	// MsgHeartbeatResp acknowledges nothing, and leaves before the term is stored. It keeps its own name.
	case pb.MsgAppResp:
		shown = host.Message{"type": "AppendEntriesResponse", "success": !get(m.Reject), "matchIndex": get(m.Index)}
	case pb.MsgSnap:
		last := m.Snapshot.Metadata
		shown = host.Message{"type": "InstallSnapshotRequest", "lastIncludedIndex": get(last.Index), "lastIncludedTerm": get(last.Term)}
	default:
		shown = host.Message{"type": kind.String()}
	}
	shown["to"], shown["term"], shown["wire"] = host.Name(get(m.To)), get(m.Term), encode(pointTo(m))
	return shown
}
