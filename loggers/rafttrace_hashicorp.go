// This file puts github.com/hashicorp/raft, v1.7 or later, on a Network. Copy it beside rafttrace.go and
// rafttrace_network.go. The servers of the trace are the library's ServerIDs.
//
//	node := network.Start(config.LocalID)
//	server, err := raft.NewRaft(config, node.FSM(fsm), logs, stable, snapshots, node.Transport(transport))
//
// In an existing suite, call rafttrace.NewRaft(t, ...) in place of raft.NewRaft(...).

package rafttrace

import (
	"bytes"
	"io"
	"io/ioutil"
	"reflect"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

// NewRaft is raft.NewRaft on the network of Record(test). It takes the first voters from a bootstrapped log.
func NewRaft(test testing.TB, config *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore, inner raft.Transport) (*raft.Raft, error) {
	network := Record(test)
	var first raft.Log
	if network.started(string(config.LocalID)) == nil && logs.GetLog(1, &first) == nil {
		voters, _ := splitMembers(membersOf(&first))
		network.Voters(voters...)
	}
	node := network.Start(config.LocalID)
	return raft.NewRaft(config, node.FSM(fsm), logs, stable, snapshots, node.Transport(inner))
}

// Forced marks a call of Restore or RecoverCluster in the network of Record(test): see Network.Forced.
func Forced(test testing.TB, step func() error, members ...raft.Server) error {
	voters, _ := splitMembers(members)
	return Record(test).Forced(step, voters...)
}

// Unwrap gives the transport or the state machine inside a wrapper, for a type assertion. Any other value
// stays as it is.
func Unwrap(value interface{}) interface{} {
	if wrapper, isWrapper := value.(interface{ unwrap() interface{} }); isWrapper {
		return wrapper.unwrap()
	}
	return value
}

func (t *transport) unwrap() interface{}   { return t.Transport }
func (m stateMachine) unwrap() interface{} { return m.FSM }

// Underlying lets the library's own helpers find the state machine: see raft.WrappingFSM.
func (m stateMachine) Underlying() raft.FSM { return m.FSM }

// Transport gives a transport whose calls are logged and disturbed.
func (node *Node) Transport(inner raft.Transport) raft.Transport {
	// A test may restart a server with the parts of its last incarnation.
	inner, _ = Unwrap(inner).(raft.Transport)
	wrapped := &transport{inner, node}
	if preVotes, hasThem := inner.(raft.WithPreVote); hasThem {
		return preVotingTransport{wrapped, preVotes}
	}
	return wrapped
}

// FSM gives a state machine that logs each command before it applies it.
func (node *Node) FSM(inner raft.FSM) raft.FSM {
	inner, _ = Unwrap(inner).(raft.FSM)
	wrapped := stateMachine{inner, node}
	// The library acts on the optional interfaces, so the wrapper has exactly those of `inner`.
	batches, takesBatches := inner.(raft.BatchingFSM)
	store, storesMembers := inner.(memberStore)
	switch {
	case takesBatches && storesMembers:
		return struct {
			batchingStateMachine
			memberStore
		}{batchingStateMachine{wrapped, batches}, store}
	case takesBatches:
		return batchingStateMachine{wrapped, batches}
	case storesMembers:
		return struct {
			stateMachine
			memberStore
		}{wrapped, store}
	}
	return wrapped
}

func hashicorpFields(message interface{}) encoded {
	switch m := message.(type) {
	case *raft.RequestVoteRequest:
		return encoded{"type": "RequestVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm}
	case *raft.RequestVoteResponse:
		return encoded{"type": "RequestVoteResponse", "term": m.Term, "voteGranted": m.Granted}
	case *raft.RequestPreVoteRequest:
		return encoded{"type": "PreVoteRequest", "term": m.Term, "lastLogIndex": m.LastLogIndex, "lastLogTerm": m.LastLogTerm}
	case *raft.RequestPreVoteResponse:
		return encoded{"type": "PreVoteResponse", "term": m.Term, "voteGranted": m.Granted}
	case *raft.AppendEntriesRequest:
		entries := append(make([]byte, 0, 2+48*len(m.Entries)), '[')
		for position, entry := range m.Entries {
			if position > 0 {
				entries = append(entries, ',')
			}
			entries = appendEntry(entries, entry)
		}
		return encoded{
			"type": "AppendEntriesRequest", "term": m.Term, "entries": jsonText(append(entries, ']')),
			"prevLogIndex": m.PrevLogEntry, "prevLogTerm": m.PrevLogTerm, "leaderCommit": m.LeaderCommitIndex,
		}
	case *raft.AppendEntriesResponse:
		return encoded{"type": "AppendEntriesResponse", "term": m.Term, "success": m.Success}
	case *raft.InstallSnapshotRequest:
		return encoded{"type": "InstallSnapshotRequest", "term": m.Term, "lastIncludedIndex": m.LastLogIndex, "lastIncludedTerm": m.LastLogTerm, "configuration": decodeMembers(m.Configuration)}
	case *raft.InstallSnapshotResponse:
		return encoded{"type": "InstallSnapshotResponse", "term": m.Term, "success": m.Success}
	}
	return encoded{"type": reflect.TypeOf(message).Elem().Name()}
}

func appendEntry(text []byte, entry *raft.Log) []byte {
	if entry.Type == raft.LogCommand {
		return appendCommand(text, entry, "term", entry.Term)
	}
	fields := encoded{"term": entry.Term, "command": nil}
	if members := membersOf(entry); members != nil {
		fields["configuration"] = encodeMembers(members)
	}
	text, _ = appendJSON(text, fields)
	return text
}

// appendCommand writes a command with one number. Most of a trace is these, so it builds no map.
func appendCommand(text []byte, entry *raft.Log, field string, number uint64) []byte {
	text, _ = appendJSON(append(text, `{"command":`...), wholeText(string(entry.Data)))
	text = append(appendString(append(text, ','), field), ':')
	return append(strconv.AppendUint(text, number, 10), '}')
}

// membersOf gives nil for an entry that does not change the members.
func membersOf(entry *raft.Log) (members []raft.Server) {
	switch entry.Type {
	case raft.LogConfiguration:
		return raft.DecodeConfiguration(entry.Data).Servers
	case raft.LogAddPeerDeprecated, raft.LogRemovePeerDeprecated:
		// Before version 3 of the protocol, all servers vote, and their addresses are their names.
		var peers [][]byte
		if codec.NewDecoderBytes(entry.Data, &codec.MsgpackHandle{}).Decode(&peers) != nil {
			return nil
		}
		for _, peer := range peers {
			members = append(members, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(peer)})
		}
	}
	return members
}

// decodeMembers gives nil for a snapshot of the first protocol, which has no configuration.
func decodeMembers(data []byte) interface{} {
	if len(data) == 0 {
		return nil
	}
	return encodeMembers(raft.DecodeConfiguration(data).Servers)
}

func encodeMembers(members []raft.Server) encoded {
	voters, learners := splitMembers(members)
	return encoded{"voters": voters, "learners": learners}
}

func splitMembers(members []raft.Server) (voters, learners []string) {
	voters, learners = []string{}, []string{}
	for _, server := range members {
		if server.Suffrage == raft.Voter {
			voters = append(voters, string(server.ID))
		} else {
			learners = append(learners, string(server.ID))
		}
	}
	return voters, learners
}

type transport struct {
	raft.Transport
	node *Node
}

// call gives `send` the request or a copy of it, and a fresh response.
func (t *transport) call(id raft.ServerID, request, response interface{}, send func(request, response interface{}) error) error {
	return t.node.exchange(string(id), hashicorpFields(request), request, response, func(request, fresh interface{}) (encoded, error) {
		err := send(request, fresh)
		return hashicorpFields(fresh), err
	})
}

func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return t.call(id, args, resp, func(args, resp interface{}) error {
		return t.Transport.AppendEntries(id, to, args.(*raft.AppendEntriesRequest), resp.(*raft.AppendEntriesResponse))
	})
}

func (t *transport) RequestVote(id raft.ServerID, to raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.call(id, args, resp, func(args, resp interface{}) error {
		return t.Transport.RequestVote(id, to, args.(*raft.RequestVoteRequest), resp.(*raft.RequestVoteResponse))
	})
}

func (t *transport) TimeoutNow(id raft.ServerID, to raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.call(id, args, resp, func(args, resp interface{}) error {
		return t.Transport.TimeoutNow(id, to, args.(*raft.TimeoutNowRequest), resp.(*raft.TimeoutNowResponse))
	})
}

// InstallSnapshot keeps the snapshot in memory, so that it can arrive late or twice.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	content, err := ioutil.ReadAll(data)
	if err != nil {
		return err
	}
	return t.call(id, args, resp, func(args, resp interface{}) error {
		return t.Transport.InstallSnapshot(id, to, args.(*raft.InstallSnapshotRequest), resp.(*raft.InstallSnapshotResponse), bytes.NewReader(content))
	})
}

func (t *transport) Close() error {
	if inner, canClose := t.Transport.(raft.WithClose); canClose {
		return inner.Close()
	}
	return nil
}

type preVotingTransport struct {
	*transport
	inner raft.WithPreVote
}

func (t preVotingTransport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.call(id, args, resp, func(args, resp interface{}) error {
		return t.inner.RequestPreVote(id, to, args.(*raft.RequestPreVoteRequest), resp.(*raft.RequestPreVoteResponse))
	})
}

// A pipeline must block when it is full: in a leadership transfer, the library sends in a loop without a pause.
const pipelineLength = 8

// AppendEntriesPipeline makes a call of each request. Only under faults may they overtake each other.
// They always end in order. With Record and no faults, the transport's own pipeline is used.
func (t *transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if network := t.node.network; network.recording != nil && !network.hasFaults() {
		return t.openLoggedPipeline(id, to)
	}
	p := &pipeline{ended: make(chan raft.AppendFuture), closed: make(chan struct{}), previous: make(chan struct{})}
	p.send = func(call *pipelined) error { return t.AppendEntries(id, to, call.request, call.response) }
	p.inFlight = make(chan struct{}, pipelineLength)
	p.network, p.lastCall = t.node.network, p.previous
	close(p.previous)
	return p, nil
}

type pipeline struct {
	network  *Network
	lastCall chan struct{} // closed when the last request has its result
	send     func(*pipelined) error
	inFlight chan struct{}
	ended    chan raft.AppendFuture
	closed   chan struct{}
	closing  sync.Once
	previous chan struct{} // closed when the library has taken the result of the last request
}

type pipelined struct {
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	start    time.Time
	done     chan struct{}
	err      error
}

func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	select {
	case p.inFlight <- struct{}{}:
	case <-p.closed:
		return nil, raft.ErrPipelineShutdown
	}
	call := &pipelined{request: args, response: resp, start: time.Now(), done: make(chan struct{})}
	previous, taken := p.previous, make(chan struct{})
	p.previous = taken
	lastCall := p.lastCall
	p.lastCall = call.done
	go func() {
		defer close(taken)
		call.err = raft.ErrPipelineShutdown
		if p.network.hasFaults() || p.isOpenAfter(lastCall) {
			call.err = p.send(call)
		}
		close(call.done)
		<-p.inFlight
		<-previous
		select {
		case p.ended <- call:
		case <-p.closed:
		}
	}()
	return call, nil
}

// isOpenAfter waits for a call. The requests of a closed pipeline would arrive behind those of the next one.
func (p *pipeline) isOpenAfter(call chan struct{}) bool {
	<-call
	select {
	case <-p.closed:
		return false
	default:
		return true
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.ended }

func (p *pipeline) Close() error {
	p.closing.Do(func() { close(p.closed) })
	return nil
}

func (p *pipelined) Start() time.Time                      { return p.start }
func (p *pipelined) Request() *raft.AppendEntriesRequest   { return p.request }
func (p *pipelined) Response() *raft.AppendEntriesResponse { return p.response }

func (p *pipelined) Error() error {
	<-p.done
	return p.err
}

// loggedPipeline keeps the timing of the transport's own pipeline, on which tests with short limits depend.
type loggedPipeline struct {
	inner    raft.AppendPipeline
	node     *Node
	peer     string
	underWay sync.Map // by each request, its receipt
	ended    chan raft.AppendFuture
	closed   chan struct{}
	closing  sync.Once
}

type receipt struct {
	id       int64
	receiver *Node
}

func (t *transport) openLoggedPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.Transport.AppendEntriesPipeline(id, to)
	if err != nil {
		return nil, err
	}
	p := &loggedPipeline{inner: inner, node: t.node, peer: string(id), ended: make(chan raft.AppendFuture, pipelineLength), closed: make(chan struct{})}
	go p.passReplies()
	return p, nil
}

// AppendEntries fails once faults have begun. The library then opens a new pipeline, which has them.
func (p *loggedPipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	n, from, request := p.node.network, p.node.life.server, hashicorpFields(args)
	id, _, _ := n.plan(from, request)
	text, receiver := n.textOf(request, from, p.peer, id), n.register(p.peer)
	if n.hasFaults() || !p.node.logText("sent", p.peer, text) || !receiver.logText("received", from, text) {
		return nil, raft.ErrPipelineShutdown
	}
	p.underWay.Store(args, receipt{id, receiver})
	return p.inner.AppendEntries(args, resp)
}

func (p *loggedPipeline) passReplies() {
	for results := p.inner.Consumer(); ; {
		select {
		case result, isOpen := <-results:
			if !isOpen {
				return
			}
			if !p.logReply(result) {
				// The library looks only at the response, and must not count one that the trace lacks.
				*result.Response() = raft.AppendEntriesResponse{}
			}
			select {
			case p.ended <- result:
			case <-p.closed:
			}
		case <-p.closed:
			return
		}
	}
}

func (p *loggedPipeline) logReply(result raft.AppendFuture) bool {
	stored, _ := p.underWay.LoadAndDelete(result.Request())
	request, isKnown := stored.(receipt)
	if !isKnown || result.Error() != nil {
		return false
	}
	from := p.node.life.server
	text := p.node.network.textOf(hashicorpFields(result.Response()), p.peer, from, request.id)
	return request.receiver.logText("sent", from, text) && p.node.logText("received", p.peer, text)
}

func (p *loggedPipeline) Consumer() <-chan raft.AppendFuture { return p.ended }

func (p *loggedPipeline) Close() error {
	p.closing.Do(func() { close(p.closed) })
	return p.inner.Close()
}

type stateMachine struct {
	raft.FSM
	node *Node
}

func (m stateMachine) log(entries ...*raft.Log) {
	for _, entry := range entries {
		if entry.Type == raft.LogCommand {
			m.node.logText("applied", m.node.life.server, appendCommand(make([]byte, 0, 64), entry, "index", entry.Index))
		}
	}
}

func (m stateMachine) Apply(entry *raft.Log) interface{} {
	m.log(entry)
	return m.FSM.Apply(entry)
}

// memberStore is what raft.ConfigurationStore adds to a state machine.
type memberStore interface {
	StoreConfiguration(index uint64, members raft.Configuration)
}

type batchingStateMachine struct {
	stateMachine
	inner raft.BatchingFSM
}

func (m batchingStateMachine) ApplyBatch(entries []*raft.Log) []interface{} {
	m.log(entries...)
	return m.inner.ApplyBatch(entries)
}
