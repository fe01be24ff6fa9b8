package main

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const timeout = 60 * time.Millisecond

type fields = map[string]any

// packet is a request or its response.
type packet struct {
	from, to string
	request  any
	response *raft.RPCResponse
	caller   *transport
	waiting  chan *raft.RPCResponse // the caller listens here until it gives up
	handled  chan raft.RPCResponse
	logged   fields
	due      int
}

// transport is the network for one incarnation of a server.
type transport struct {
	address         string
	requests        chan raft.RPC
	unanswered      []packet
	mutex           sync.Mutex
	sent            []packet
	asksForPreVotes bool
}

func call[Request, Response any](t *transport, to raft.ServerID, request Request, response *Response) error {
	p := packet{from: t.address, to: string(to), request: &request, caller: t, waiting: make(chan *raft.RPCResponse), logged: messageOf(&request)}
	t.mutex.Lock()
	t.sent = append(t.sent, p)
	if _, isVote := p.logged["lastLogTerm"]; isVote {
		t.asksForPreVotes = p.logged["type"] == "PreVoteRequest"
	}
	t.mutex.Unlock()
	select {
	case answer := <-p.waiting:
		*response = *answer.Response.(*Response)
		return answer.Error
	case <-time.After(timeout / 2):
		return errors.New("no response")
	}
}

// receive gives the library a message. It returns false for a response that nobody waits for.
func (t *transport) receive(p packet) bool {
	if p.response == nil {
		p.handled = make(chan raft.RPCResponse, 1)
		t.unanswered = append(t.unanswered, p)
		t.requests <- raft.RPC{Command: p.request, Reader: &bytes.Buffer{}, RespChan: p.handled}
		return true
	}
	if p.caller != t {
		return false
	}
	select {
	case p.waiting <- p.response:
		return true
	default:
		return false
	}
}

// takeSent gives the responses and requests since the last call. The library must rest.
func (t *transport) takeSent() (sent []packet) {
	t.unanswered = slices.DeleteFunc(t.unanswered, func(p packet) bool {
		if len(p.handled) == 0 {
			return false
		}
		answer := <-p.handled
		p.from, p.to, p.response, p.logged = p.to, p.from, &answer, messageOf(answer.Response)
		sent = append(sent, p)
		return true
	})
	sent, t.sent = append(sent, t.sent...), nil
	return sent
}

func messageOf(message any) fields {
	switch m := message.(type) {
	case *raft.RequestVoteRequest:
		return fields{"type": "RequestVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm}
	case *raft.RequestVoteResponse:
		return fields{"type": "RequestVoteResponse", "term": m.Term, "voteGranted": m.Granted}
	case *raft.RequestPreVoteRequest:
		return fields{"type": "PreVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm}
	case *raft.RequestPreVoteResponse:
		return fields{"type": "PreVoteResponse", "term": m.Term, "voteGranted": m.Granted}
	case *raft.AppendEntriesRequest:
		entries := []fields{}
		for _, entry := range m.Entries {
			entries = append(entries, entryOf(entry))
		}
		return fields{
			"type": "AppendEntriesRequest", "term": m.Term, "entries": entries,
			"prevLogIndex": m.PrevLogEntry, "prevLogTerm": m.PrevLogTerm, "leaderCommit": m.LeaderCommitIndex,
		}
	case *raft.AppendEntriesResponse:
		return fields{"type": "AppendEntriesResponse", "term": m.Term, "success": m.Success}
	case *raft.InstallSnapshotRequest:
		return fields{"type": "InstallSnapshotRequest", "term": m.Term, "lastIncludedIndex": m.LastLogIndex, "lastIncludedTerm": m.LastLogTerm}
	case *raft.InstallSnapshotResponse:
		return fields{"type": "InstallSnapshotResponse", "term": m.Term, "success": m.Success}
	case *raft.TimeoutNowRequest:
		return fields{"type": "TransferRequest"}
	}
	return fields{"type": "TransferResponse"}
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return call(t, to, *request, response)
}

func (t *transport) RequestPreVote(to raft.ServerID, _ raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	return call(t, to, *request, response)
}

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return call(t, to, *request, response)
}

func (t *transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, _ io.Reader) error {
	return call(t, to, *request, response)
}

func (t *transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress, request *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	return call(t, to, *request, response)
}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) Consumer() <-chan raft.RPC                                { return t.requests }
func (t *transport) LocalAddr() raft.ServerAddress                            { return raft.ServerAddress(t.address) }
func (t *transport) EncodePeer(_ raft.ServerID, to raft.ServerAddress) []byte { return []byte(to) }
func (t *transport) DecodePeer(peer []byte) raft.ServerAddress                { return raft.ServerAddress(peer) }
func (t *transport) SetHeartbeatHandler(func(raft.RPC))                       {}
