// This file puts github.com/hashicorp/raft, v1.7 or later, on a Network. Copy it beside rafttrace.go and
// rafttrace_network.go. The servers of the trace are the library's ServerIDs.
//
//	server, err := network.Start(config.LocalID).NewRaft(config, fsm, logs, stable, snapshots, transport)
//
// In an existing suite, call rafttrace.NewRaft(t, ...) in place of raft.NewRaft(...).

package rafttrace

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
)

// NewRaft is raft.NewRaft on the network of Record(test). It finds the first voters in the log, and tells a
// restart from another cluster by the stores and the addresses. If it cannot, it says so in the test's log,
// and the trace gets no verdict. It never fails the test for that.
func NewRaft(test testing.TB, config *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore, inner raft.Transport) (*raft.Raft, error) {
	members := readFirstMembers(logs)
	name, own := string(config.LocalID), &incarnation{logs: logs, stable: stable}
	roster := rosterOf(findNetwork(test, func(r *roster) bool { return r.isContinuedBy(name, members, own, snapshots) }))
	var address raft.ServerAddress
	if inner != nil {
		address = inner.LocalAddr()
	}
	roster.start(name, address, members, own, snapshots)
	applied := newAppliedLog(own.node, logs, snapshots)
	started, err := raft.NewRaft(config, own.node.wrapFSM(fsm, own, applied), logs, stable, snapshots, own.node.wrapTransport(inner, own, applied))
	if err == nil {
		started.RegisterObserver(raft.NewObserver(nil, false, own.noteShutdown))
	}
	roster.mutex.Lock()
	defer roster.mutex.Unlock()
	own.raft, own.isStarting = started, false
	return started, err
}

// AllWrites is a header. With it, Node.NewRaft logs each write to the three stores.
var AllWrites = Header{"stores": []string{"term", "vote", "entries", "snapshots"}}

// NewRaft is raft.NewRaft with a wrapped state machine and transport. With the header AllWrites, it wraps the
// stores too.
func (node *Node) NewRaft(config *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore, inner raft.Transport) (*raft.Raft, error) {
	applied := newAppliedLog(node, logs, snapshots)
	if node.network.logsWrites {
		node.network.names.Store(inner.LocalAddr(), string(config.LocalID))
		ballot := &loggedBallot{StableStore: stable, node: node, transport: inner}
		if err := logDisk(ballot, logs, snapshots); err != nil {
			return nil, fmt.Errorf("rafttrace: the stores of %s cannot be read: %w", config.LocalID, err)
		}
		logs, stable = node.wrapLogs(logs), ballot
	}
	if node.network.isOfChaos {
		applied.repeatLastLines()
	}
	snapshots = loggedSnapshots{snapshots, applied}
	return raft.NewRaft(config, node.wrapFSM(fsm, nil, applied), logs, stable, snapshots, node.wrapTransport(inner, nil, applied))
}

// Forced marks a call of Restore or RecoverCluster in the network of NewRaft: see Network.Forced.
func Forced(test testing.TB, step func() error, members ...raft.Server) error {
	network, voters := findVoters(test, members)
	return network.force(step, voters)
}

// EndSetUp says that the test's set-up is over, in the network of NewRaft: see Network.EndSetUp.
func EndSetUp(test testing.TB, members ...raft.Server) {
	network, voters := findVoters(test, members)
	network.endSetUp(voters)
}

// findVoters gives keys, because the test may have several clusters with these names.
func findVoters(test testing.TB, members []raft.Server) (network *Network, voters []string) {
	network = findNetwork(test, (*roster).hasCluster)
	r := rosterOf(network)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, member := range members {
		key := network.keyOf(string(member.ID))
		for _, each := range filter(r.byName[string(member.ID)], func(s *server) bool { return s.isAt(member.Address) }) {
			key = each.key
		}
		if member.Suffrage == raft.Voter {
			voters = append(voters, network.register(key).life.server)
		}
	}
	return network, voters
}

// Unwrap gives the transport or the state machine inside a wrapper, for a type assertion. Any other value
// stays as it is.
func Unwrap(value any) any {
	if wrapper, isWrapper := value.(interface{ unwrap() any }); isWrapper {
		return wrapper.unwrap()
	}
	return value
}

func (t *transport) unwrap() any   { return t.Transport }
func (m stateMachine) unwrap() any { return m.FSM }

// Underlying lets the library's own helpers find the state machine: see raft.WrappingFSM.
func (m stateMachine) Underlying() raft.FSM { return m.FSM }

// Transport gives a transport whose calls are logged and disturbed.
func (node *Node) Transport(inner raft.Transport) raft.Transport {
	return node.wrapTransport(inner, nil, &appliedLog{node: node})
}

func (node *Node) wrapTransport(inner raft.Transport, own *incarnation, applied *appliedLog) raft.Transport {
	// A test may restart a server with the parts of its last incarnation.
	inner, _ = Unwrap(inner).(raft.Transport)
	wrapped := &transport{inner, node, own, applied}
	if preVotes, hasThem := inner.(raft.WithPreVote); hasThem {
		return preVotingTransport{wrapped, preVotes}
	}
	return wrapped
}

// FSM gives a state machine that logs each command before it applies it. It cannot see the no-ops of a
// single voter, so such a trace needs the assumption unseenEmptyEntry. NewRaft logs those too.
func (node *Node) FSM(inner raft.FSM) raft.FSM {
	return node.wrapFSM(inner, nil, &appliedLog{node: node})
}

func (node *Node) wrapFSM(inner raft.FSM, own *incarnation, applied *appliedLog) raft.FSM {
	inner, _ = Unwrap(inner).(raft.FSM)
	wrapped := stateMachine{inner, own, applied}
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

func hashicorpFields(message any) encoded {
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
func decodeMembers(data []byte) any {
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
	node    *Node
	own     *incarnation // nil without the function NewRaft
	applied *appliedLog
}

// findPeer gives the key of a server, or "" if the call must pass without a line.
func (t *transport) findPeer(id raft.ServerID, to raft.ServerAddress) string {
	if t.own == nil {
		return string(id)
	}
	return t.own.findPeer(string(id), to)
}

// call gives `send` the request or a copy of it, and a fresh response.
func (t *transport) call(id raft.ServerID, to raft.ServerAddress, request, response any, send func(request, response any) error) error {
	peer := t.findPeer(id, to)
	if entries, areEntries := request.(*raft.AppendEntriesRequest); areEntries {
		t.applied.noteCommit(entries.LeaderCommitIndex)
	}
	if peer == "" && t.own != nil {
		err := send(request, response)
		if err == nil {
			t.own.noteUnlogged()
		}
		return err
	}
	return t.node.exchange(peer, hashicorpFields(request), request, response, func(request, fresh any) (encoded, error) {
		err := send(request, fresh)
		return hashicorpFields(fresh), err
	})
}

func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	return t.call(id, to, args, resp, func(args, resp any) error {
		return t.Transport.AppendEntries(id, to, args.(*raft.AppendEntriesRequest), resp.(*raft.AppendEntriesResponse))
	})
}

func (t *transport) RequestVote(id raft.ServerID, to raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.call(id, to, args, resp, func(args, resp any) error {
		return t.Transport.RequestVote(id, to, args.(*raft.RequestVoteRequest), resp.(*raft.RequestVoteResponse))
	})
}

func (t *transport) TimeoutNow(id raft.ServerID, to raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.call(id, to, args, resp, func(args, resp any) error {
		return t.Transport.TimeoutNow(id, to, args.(*raft.TimeoutNowRequest), resp.(*raft.TimeoutNowResponse))
	})
}

// InstallSnapshot keeps the snapshot in memory, so that it can arrive late or twice.
func (t *transport) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	content, err := io.ReadAll(data)
	if err != nil {
		return err
	}
	return t.call(id, to, args, resp, func(args, resp any) error {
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
	return t.call(id, to, args, resp, func(args, resp any) error {
		return t.inner.RequestPreVote(id, to, args.(*raft.RequestPreVoteRequest), resp.(*raft.RequestPreVoteResponse))
	})
}

// A pipeline must block when it is full: in a leadership transfer, the library sends in a loop without a pause.
const pipelineLength = 8

// AppendEntriesPipeline makes a call of each request. Only under faults may they overtake each other.
// They always end in order. With Record and no faults, the transport's own pipeline is used.
func (t *transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if network := t.node.network; network.recording != nil && !network.mayReorder() {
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
		if p.network.mayReorder() || p.isOpenAfter(lastCall) {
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
	applied  *appliedLog
	peer     string
	findPeer func() string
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
	p := &loggedPipeline{inner: inner, node: t.node, applied: t.applied, ended: make(chan raft.AppendFuture, pipelineLength), closed: make(chan struct{})}
	p.findPeer = func() string { return t.findPeer(id, to) }
	if p.peer = p.findPeer(); p.peer == "" && t.own != nil {
		return inner, nil
	}
	go p.passReplies()
	return p, nil
}

// AppendEntries fails once faults have begun, or the peer is another. The library then opens a new pipeline.
func (p *loggedPipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	n, from, request := p.node.network, p.node.life.server, hashicorpFields(args)
	id := n.nextID()
	text, receiver := n.textOf(request, from, p.peer, id), n.register(p.peer)
	if n.mayReorder() || p.findPeer() != p.peer || !p.node.logText("sent", p.peer, text) || !receiver.logText("received", from, text) {
		return nil, raft.ErrPipelineShutdown
	}
	p.applied.noteCommit(args.LeaderCommitIndex)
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
	own     *incarnation // nil without the function NewRaft
	applied *appliedLog
}

func (m stateMachine) log(entries ...*raft.Log) {
	if m.own != nil {
		m.own.takeFirstStep()
	}
	for _, entry := range entries {
		if entry.Type == raft.LogCommand {
			m.applied.logCommand(entry)
		}
	}
}

func (m stateMachine) Snapshot() (raft.FSMSnapshot, error) {
	m.applied.readAhead()
	return m.FSM.Snapshot()
}

func (m stateMachine) Restore(snapshot io.ReadCloser) error {
	m.applied.skipSnapshot()
	return m.FSM.Restore(snapshot)
}

func (m stateMachine) Apply(entry *raft.Log) any {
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

func (m batchingStateMachine) ApplyBatch(entries []*raft.Log) []any {
	m.log(entries...)
	return m.inner.ApplyBatch(entries)
}

// appliedLog logs the commands of one incarnation, and the committed entries between them: no-ops, barriers
// and changes of the members. The library does not apply those, and a single voter sends them to nobody.
// So only its log shows them.
type appliedLog struct {
	node      *Node
	logs      raft.LogStore // nil if the stores are unknown: only commands are logged then
	snapshots raft.SnapshotStore

	mutex     sync.Mutex
	passed    uint64               // the last logged entry, or the end of a restored snapshot
	committed uint64               // the highest commit index that this incarnation has sent
	compacted map[uint64]*raft.Log // entries after `passed`, which a snapshot may have removed from the log
	lines     map[uint64][]byte    // what it has logged, by index; nil outside a chaos test
}

func newAppliedLog(node *Node, logs raft.LogStore, snapshots raft.SnapshotStore) *appliedLog {
	a := &appliedLog{node: node, logs: logs, snapshots: snapshots}
	a.skipSnapshot()
	return a
}

func (a *appliedLog) logCommand(command *raft.Log) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	// It goes backwards, because a forced restore may leave a long gap.
	var between []*raft.Log
	for index := command.Index - 1; index > a.passed; index-- {
		entry := a.readEmpty(index)
		if entry == nil {
			break
		}
		between = append(between, entry)
	}
	for _, each := range slices.Backward(between) {
		a.logEmpty(each)
	}
	a.logLine(command.Index, appendCommand(make([]byte, 0, 64), command, "index", command.Index))
	a.passed, a.compacted = command.Index, nil
	a.logCommitted()
}

// noteCommit does not wait for the next command. A leader that removes itself may never get one.
func (a *appliedLog) noteCommit(index uint64) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if index > a.committed {
		a.committed = index
		a.logCommitted()
	}
}

// isOfSoleVoter says that a snapshot covers this server's own log. It may end with empty entries that no message has.
func (a *appliedLog) isOfSoleVoter(index, term uint64, members raft.Configuration) bool {
	voters, _ := splitMembers(members.Servers)
	last := new(raft.Log)
	return slices.Equal(voters, []string{a.node.life.server}) && a.logs.GetLog(index, last) == nil && last.Term == term
}

func (a *appliedLog) logCommitted() {
	for a.passed < a.committed {
		entry := a.readEmpty(a.passed + 1)
		if entry == nil {
			return
		}
		a.logEmpty(entry)
	}
}

// logEmpty logs a change of the members as a whole entry, because no message may have it.
func (a *appliedLog) logEmpty(entry *raft.Log) {
	fields := encoded{"index": entry.Index, "command": nil}
	if membersOf(entry) != nil {
		fields["command"] = jsonText(appendEntry(nil, entry))
	}
	text, _ := appendJSON(nil, fields)
	a.logLine(entry.Index, text)
	a.passed = entry.Index
}

// readEmpty gives nil for a command, and for an entry that is gone.
func (a *appliedLog) readEmpty(index uint64) *raft.Log {
	entry := new(raft.Log)
	if a.logs == nil || a.logs.GetLog(index, entry) != nil {
		return a.compacted[index]
	}
	if entry.Type == raft.LogCommand {
		return nil
	}
	return entry
}

// readAhead is called before a snapshot, which may reach beyond the last command.
func (a *appliedLog) readAhead() {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	ahead := map[uint64]*raft.Log{}
	for entry := a.readEmpty(a.passed + 1); entry != nil; entry = a.readEmpty(entry.Index + 1) {
		ahead[entry.Index] = entry
	}
	a.compacted = ahead
}

// skipSnapshot is called before a restore. The log may still have other entries at the snapshot's indexes.
func (a *appliedLog) skipSnapshot() {
	if a.snapshots == nil {
		return
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if newestFirst, err := a.snapshots.List(); err == nil && len(newestFirst) > 0 {
		a.passed, a.compacted = newestFirst[0].Index, nil
	}
}

// repeatLastLines logs again what a sole voter's last incarnation has applied up to its snapshot. The plan drops
// those lines after the step "unplug", but the test cuts the power a moment later. No message has those entries.
func (a *appliedLog) repeatLastLines() {
	a.lines = map[uint64][]byte{}
	stored, hasRun := a.node.network.lastApplied.Swap(a.node.life.server, a)
	newestFirst, err := a.snapshots.List()
	if !hasRun || err != nil || len(newestFirst) == 0 || !a.isOfSoleVoter(a.passed, newestFirst[0].Term, newestFirst[0].Configuration) {
		return
	}
	last := stored.(*appliedLog)
	last.mutex.Lock()
	defer last.mutex.Unlock()
	first := a.passed + 1
	for last.lines[first-1] != nil {
		first--
	}
	for index := first; index <= a.passed; index++ {
		a.node.logText("applied", a.node.life.server, last.lines[index])
	}
}

func (a *appliedLog) logLine(index uint64, text []byte) {
	a.node.logText("applied", a.node.life.server, text)
	if a.lines != nil {
		a.lines[index] = text
	}
}

// logDisk logs all that a server finds at its start. No other line shows a bootstrap, a write that ended while
// the power went off, or one that the store has lost.
func logDisk(ballot *loggedBallot, logs raft.LogStore, snapshots raft.SnapshotStore) error {
	newestFirst, listError := snapshots.List()
	first, firstError := logs.FirstIndex()
	last, lastError := logs.LastIndex()
	if err := errors.Join(listError, firstError, lastError); err != nil {
		return err
	}
	changes := slices.Concat(ballot.read(keyTerm), ballot.read(keyVoteTerm), ballot.read(keyVote))
	if len(newestFirst) > 0 {
		changes = append(changes, describeSnapshot(newestFirst[0].Index, newestFirst[0].Term, newestFirst[0].Configuration))
	}
	var entries []*raft.Log
	for index := max(first, 1); index <= last; index++ {
		entry := new(raft.Log)
		if err := logs.GetLog(index, entry); err == nil {
			entries = append(entries, entry)
		} else if !errors.Is(err, raft.ErrLogNotFound) {
			return err
		}
	}
	ballot.node.Stored(slices.Concat(changes, []Change{DeletedFrom(1)}, describeEntries(entries))...)
	return nil
}

// describeEntries begins a new change after a gap, and after each entry that names the voters.
func describeEntries(entries []*raft.Log) (changes []Change) {
	var terms []uint64
	for position, entry := range entries {
		terms = append(terms, entry.Term)
		members := membersOf(entry)
		if members == nil && position+1 < len(entries) && entries[position+1].Index == entry.Index+1 {
			continue
		}
		changes = append(changes, withMembers(StoredEntries(entry.Index+1-uint64(len(terms)), terms...), members))
		terms = nil
	}
	return changes
}

func describeSnapshot(index, term uint64, members raft.Configuration) Change {
	return withMembers(StoredSnapshot(index, term), members.Servers)
}

func withMembers(change Change, members []raft.Server) Change {
	if len(members) == 0 {
		return change
	}
	voters, _ := splitMembers(members)
	return change.WithVoters(voters)
}

// The library's keys in its stable store.
const keyTerm, keyVoteTerm, keyVote = "CurrentTerm", "LastVoteTerm", "LastVoteCand"

// loggedBallot logs the term and the vote. It reads each back, because two goroutines may write a term, and
// because a test's store may hide a failed write, after which the library would panic.
type loggedBallot struct {
	raft.StableStore
	node      *Node
	transport raft.Transport
	mutex     sync.Mutex
}

func (b *loggedBallot) Set(key, value []byte) error {
	return b.log(key, b.StableStore.Set(key, value))
}

func (b *loggedBallot) SetUint64(key []byte, value uint64) error {
	return b.log(key, b.StableStore.SetUint64(key, value))
}

func (b *loggedBallot) log(key []byte, err error) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if changes := b.read(string(key)); err == nil && changes != nil {
		b.node.Stored(changes...)
	}
	return err
}

// read takes a missing value for zero, as the library does.
func (b *loggedBallot) read(key string) []Change {
	switch key {
	case keyTerm:
		term, _ := b.GetUint64([]byte(key))
		return []Change{StoredTerm(term)}
	case keyVoteTerm:
		term, _ := b.GetUint64([]byte(key))
		return []Change{StoredVoteTerm(term)}
	case keyVote:
		candidate, _ := b.Get([]byte(key))
		name, _ := b.node.network.names.Load(b.transport.DecodePeer(candidate))
		return []Change{StoredVote(name)}
	}
	return nil
}

type loggedLogs struct {
	raft.LogStore
	node *Node
}

// commitTracker is what raft.CommitTrackingLogStore adds to a log store.
type commitTracker interface {
	StageCommitIndex(index uint64) error
	GetCommitIndex() (uint64, error)
}

func (node *Node) wrapLogs(inner raft.LogStore) raft.LogStore {
	wrapped := loggedLogs{inner, node}
	if tracker, tracksCommits := inner.(commitTracker); tracksCommits {
		return struct {
			loggedLogs
			commitTracker
		}{wrapped, tracker}
	}
	return wrapped
}

func (l loggedLogs) IsMonotonic() bool {
	inner, knows := l.LogStore.(raft.MonotonicLogStore)
	return knows && inner.IsMonotonic()
}

func (l loggedLogs) StoreLog(entry *raft.Log) error {
	return l.node.logWrite(l.LogStore.StoreLog(entry), describeEntries([]*raft.Log{entry})...)
}

func (l loggedLogs) StoreLogs(entries []*raft.Log) error {
	return l.node.logWrite(l.LogStore.StoreLogs(entries), describeEntries(entries)...)
}

func (l loggedLogs) DeleteRange(first, last uint64) error {
	return l.node.logWrite(l.LogStore.DeleteRange(first, last), DeletedRange(first, last))
}

// logWrite logs a write unless it has failed, and gives its error back.
func (node *Node) logWrite(err error, changes ...Change) error {
	if err == nil {
		node.Stored(changes...)
	}
	return err
}

type loggedSnapshots struct {
	raft.SnapshotStore
	applied *appliedLog
}

func (s loggedSnapshots) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, transport raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, members, membersIndex, transport)
	node := s.applied.node
	if s.applied.isOfSoleVoter(index, term, members) {
		s.applied.noteCommit(index)
	}
	if err != nil || !node.network.logsWrites {
		return sink, err
	}
	return &loggedSink{SnapshotSink: sink, node: node, change: describeSnapshot(index, term, members)}, nil
}

type loggedSink struct {
	raft.SnapshotSink
	node   *Node
	change Change
	// Both the state machine and the library may end a sink. Only the first call counts.
	hasEnded bool
}

func (s *loggedSink) Close() error {
	if s.hasEnded {
		return s.SnapshotSink.Close()
	}
	s.hasEnded = true
	return s.node.logWrite(s.SnapshotSink.Close(), s.change)
}

func (s *loggedSink) Cancel() error {
	s.hasEnded = true
	return s.SnapshotSink.Cancel()
}

// The rest of this file works out the clusters of a test that calls NewRaft.

// server is a name with a store. Two clusters may each have one with the same name.
type server struct {
	key, name string
	// Its transport may have another address than the one by which others have called it first.
	address, calledAt raft.ServerAddress
	origin            string       // the first configuration of its cluster, if that is known
	current           *incarnation // nil while others only know of it
	isOver            bool         // its whole cluster has stopped, and a new one has taken its names
}

// incarnation is one call of NewRaft. The mutex of the roster guards its fields.
type incarnation struct {
	roster     *roster
	server     *server
	node       *Node
	logs       raft.LogStore
	stable     raft.StableStore
	raft       *raft.Raft
	isStarting bool
	isReplaced bool // it still ran when its server started again
	firstStep  sync.Once
	shutdowns  atomic.Int32 // atomic, because the library reports them while it holds its own locks
}

// roster has the servers of one network. Servers that call each other are a cluster.
type roster struct {
	mutex      sync.Mutex
	network    *Network
	byName     map[string][]*server
	clusters   part
	hasGivenUp bool
}

func rosterOf(network *Network) (found *roster) {
	network.changeRecording("NewRaft", func(r *recording) {
		if r.roster == nil {
			r.roster = &roster{network: network, byName: map[string][]*server{}, clusters: part{links: map[string]string{}}}
		}
		found = r.roster.(*roster)
	})
	return found
}

// findNetwork gives that of an enclosing test if a subtest continues its cluster, and otherwise the test's own.
func findNetwork(test testing.TB, continues func(*roster) bool) *Network {
	var enclosing []*Network
	recorded.Lock()
	_, hasOwn := recorded.byTest[test]
	for other, network := range recorded.byTest {
		if strings.HasPrefix(test.Name(), other.Name()+"/") && !network.isClosed() {
			enclosing = append(enclosing, network)
		}
	}
	recorded.Unlock()
	for _, network := range enclosing {
		if !hasOwn && continues(rosterOf(network)) {
			return network
		}
	}
	return Record(test)
}

func (r *roster) hasCluster() bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return len(r.filterAll(func(s *server) bool { return s.current != nil })) > 0
}

// isContinuedBy says whether a server of a subtest restarts one of these, or joins a cluster that runs.
func (r *roster) isContinuedBy(name string, members []raft.Server, next *incarnation, snapshots raft.SnapshotStore) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	origin, namesakes := originOf(members), r.byName[name]
	switch {
	case len(filter(namesakes, next.hasStoreOf)) > 0:
		return true
	case len(filter(namesakes, (*server).isRunning)) > 0:
		return false
	case len(filter(namesakes, (*server).hasStopped)) > 0 && !isNew(next.logs, next.stable, snapshots):
		return true
	}
	return len(r.filterAll(func(s *server) bool { return s.isRunning() && s.fits(origin) })) > 0
}

func (i *incarnation) hasStoreOf(s *server) bool {
	return s.current != nil && (isSameObject(s.current.logs, i.logs) || isSameObject(s.current.stable, i.stable))
}

func (s *server) fits(origin string) bool {
	return origin == "" || s.origin == "" || s.origin == origin
}
func (s *server) hasStopped() bool { return s.current != nil && !s.isRunning() }

func (s *server) isAt(address raft.ServerAddress) bool {
	return s.address == address || s.calledAt == address
}

func (s *server) isRunning() bool {
	return s.current != nil && s.current.isAlive() && !s.current.node.hasStopped()
}

func (i *incarnation) isAlive() bool {
	return i.isStarting || i.raft != nil && i.raft.State() != raft.Shutdown && i.shutdowns.Load() == 0
}

// noteShutdown is an observer's filter. State() alone is not enough: a request or a timeout that the library
// handles during Shutdown can set it to Follower or Candidate for ever.
func (i *incarnation) noteShutdown(seen *raft.Observation) bool {
	if state, isState := seen.Data.(raft.RaftState); isState && state == raft.Shutdown {
		i.shutdowns.Add(1)
	}
	return false
}

func filter(servers []*server, keep func(*server) bool) (kept []*server) {
	for _, each := range servers {
		if keep(each) {
			kept = append(kept, each)
		}
	}
	return kept
}

// prefer keeps all if none is preferred.
func prefer(servers []*server, isBetter func(*server) bool) []*server {
	if len(servers) > 1 {
		if better := filter(servers, isBetter); len(better) > 0 {
			return better
		}
	}
	return servers
}

func (r *roster) filterAll(keep func(*server) bool) (kept []*server) {
	for _, servers := range r.byName {
		kept = append(kept, filter(servers, keep)...)
	}
	return kept
}

func (r *roster) areTogether(one, other *server) bool {
	return r.clusters.root(one.key) == r.clusters.root(other.key)
}

func (r *roster) add(name string, address raft.ServerAddress) *server {
	added := &server{key: name, name: name, address: address, calledAt: address}
	if count := len(r.byName[name]); count > 0 {
		added.key += keyMark + strconv.Itoa(count)
	}
	r.byName[name] = append(r.byName[name], added)
	r.network.register(added.key)
	return added
}

// giveUp ends the recording. From now on, all calls go straight to the test's transport.
func (r *roster) giveUp(reason string) {
	r.hasGivenUp = true
	r.network.changeRecording("NewRaft", func(recording *recording) { recording.giveUp(reason) })
}

// readFirstMembers gives nil unless the log begins with a configuration.
func readFirstMembers(logs raft.LogStore) []raft.Server {
	var first raft.Log
	if logs.GetLog(1, &first) != nil {
		return nil
	}
	return membersOf(&first)
}

func originOf(members []raft.Server) string {
	var texts []string
	for _, member := range members {
		texts = append(texts, string(member.ID)+keyMark+string(member.Address))
	}
	slices.Sort(texts)
	return strings.Join(texts, keyMark)
}

// isNew says that a store has at most what BootstrapCluster writes.
func isNew(logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore) bool {
	last, _ := logs.LastIndex()
	term, _ := stable.GetUint64([]byte("CurrentTerm"))
	saved, _ := snapshots.List()
	return last <= 1 && term <= 1 && len(saved) == 0
}

func isSameObject(one, other any) bool {
	return reflect.ValueOf(one).Kind() == reflect.Pointer && one == other
}

// start finds out which server starts, and logs the restart if it has run before.
func (r *roster) start(name string, address raft.ServerAddress, members []raft.Server, next *incarnation, snapshots raft.SnapshotStore) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	origin := originOf(members)
	earlier := filter(r.byName[name], func(s *server) bool { return s.current != nil })
	same := filter(earlier, next.hasStoreOf)
	// A store that was opened again, or copied, is another object with the old content.
	if len(same) == 0 && len(earlier) > 0 && !isNew(next.logs, next.stable, snapshots) {
		same = filter(earlier, func(s *server) bool { return s.isAt(address) || !s.isRunning() && s.fits(origin) })
		same = prefer(prefer(same, func(s *server) bool { return !s.isOver }), func(s *server) bool { return s.isAt(address) })
	}
	if len(same) > 1 {
		r.giveUp(name + " starts with a store that fits several earlier servers")
	}

	var starting *server
	if len(same) > 0 {
		starting = same[0]
		r.restart(starting)
	} else {
		starting = r.startFirst(name, address, origin)
	}
	if starting.address != address && starting.current != nil {
		starting.calledAt = address
	}
	starting.address, starting.current = address, next
	next.roster, next.server, next.isStarting = r, starting, true
	next.node = r.network.start(starting.key)
	r.network.mutex.Lock()
	r.network.latest[name] = starting.key
	r.network.mutex.Unlock()
	if len(same) == 0 && len(members) > 0 {
		next.firstStep.Do(func() {})
		r.noteFirstMembers(starting, members)
	}
}

func (r *roster) restart(starting *server) {
	starting.current.isReplaced = starting.isRunning()
	if starting.isOver {
		for _, each := range r.filterAll(func(s *server) bool { return r.areTogether(s, starting) }) {
			each.isOver = false
		}
	}
	// It has not been replaced after all.
	r.network.changeRecording("NewRaft", func(recording *recording) {
		for later, earlier := range recording.follows {
			if earlier == starting.key {
				delete(recording.follows, later)
			}
		}
	})
}

// startFirst gives the server for a store that has not run yet. If it takes the place of a stopped server, only
// its calls show whether that one has lost its disk, or whether this is another cluster.
func (r *roster) startFirst(name string, address raft.ServerAddress, origin string) *server {
	isAtAddress := func(s *server) bool { return s.isAt(address) }
	if len(filter(r.byName[name], func(s *server) bool { return s.isRunning() && s.address == address })) > 0 {
		r.giveUp("two running servers have the name " + name + " and the same address")
	}
	stopped := prefer(filter(r.byName[name], func(s *server) bool { return s.hasStopped() && !s.isOver }), isAtAddress)
	for _, old := range stopped {
		cluster := r.filterAll(func(s *server) bool { return r.areTogether(s, old) })
		isOver := len(filter(cluster, (*server).isRunning)) == 0
		for _, each := range cluster {
			each.isOver = isOver
		}
	}

	var starting *server
	awaited := filter(r.byName[name], func(s *server) bool { return s.current == nil && !s.isOver && (s.isAt(address) || s.fits(origin)) })
	if awaited = prefer(awaited, isAtAddress); len(awaited) == 1 {
		starting = awaited[0]
	} else {
		starting = r.add(name, address)
	}
	if len(stopped) > 0 {
		old := stopped[len(stopped)-1]
		old.current.node.stop()
		r.network.changeRecording("NewRaft", func(recording *recording) { recording.follows[starting.key] = old.key })
	}
	return starting
}

func (r *roster) noteFirstMembers(own *server, members []raft.Server) {
	own.origin = originOf(members)
	keys := []string{own.key}
	for _, member := range members {
		name := string(member.ID)
		if member.Suffrage != raft.Voter || name == own.name {
			continue
		}
		// Any other may not have started yet. The first call will show it.
		if len(r.byName[name]) == 0 {
			r.add(name, member.Address)
		}
		if found := r.listMeant(own, name, member.Address); len(found) == 1 && !found[0].hasStopped() {
			keys = append(keys, r.join(own, found[0]))
		}
	}
	voters, _ := splitMembers(members)
	r.network.changeRecording("NewRaft", func(recording *recording) {
		recording.firstVoters[own.key] = voters
		recording.together = append(recording.together, keys)
		if !recording.last().hasVoterAmong(keys) {
			recording.last().joinAll(keys)
		}
	})
}

func (r *roster) join(caller, peer *server) string {
	r.clusters.join(caller.key, peer.key)
	if peer.origin == "" {
		peer.origin = caller.origin
	}
	return peer.key
}

// listMeant gives the servers that a caller may mean. An address may also lead to a server by a proxy.
func (r *roster) listMeant(caller *server, name string, address raft.ServerAddress) []*server {
	all := filter(r.byName[name], func(s *server) bool { return !s.isOver })
	meant := filter(all, func(s *server) bool { return s.isAt(address) && (s.isRunning() || s.fits(caller.origin)) })
	if len(meant) == 0 {
		meant = filter(all, func(s *server) bool { return s.fits(caller.origin) })
	}
	meant = prefer(meant, func(s *server) bool { return !s.hasStopped() })
	if len(filter(meant, (*server).hasStopped)) > 1 {
		return meant[len(meant)-1:]
	}
	return prefer(meant, func(s *server) bool { return r.areTogether(s, caller) })
}

// takeFirstStep reads the first voters of a server that was bootstrapped after its start.
func (i *incarnation) takeFirstStep() {
	i.firstStep.Do(func() {
		members := readFirstMembers(i.logs)
		i.roster.mutex.Lock()
		defer i.roster.mutex.Unlock()
		if len(members) > 0 {
			i.roster.noteFirstMembers(i.server, members)
		}
	})
}

// findPeer gives the key of the server that is called, or "" if the call must pass without a line.
func (i *incarnation) findPeer(name string, address raft.ServerAddress) string {
	i.takeFirstStep()
	r := i.roster
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.hasGivenUp || i.isReplaced && i.isAlive() {
		return ""
	}
	all := r.byName[name]
	if i.server.isOver {
		// Its cluster has ended, so this late call is lost.
		i.node.stop()
		return name
	}
	if len(all) == 1 && !all[0].isOver && (all[0].isAt(address) || len(r.byName[i.server.name]) == 1) {
		return r.join(i.server, all[0])
	}
	switch meant := r.listMeant(i.server, name, address); len(meant) {
	case 0:
		return r.join(i.server, r.add(name, address))
	case 1:
		return r.join(i.server, meant[0])
	}
	r.giveUp("several servers have the name " + name + ", and the address " + string(address) + " does not tell them apart")
	return ""
}

// noteUnlogged is for a call that has got its reply without a line. A test may also leave a server running
// that it has cut off, which does no harm.
func (i *incarnation) noteUnlogged() {
	i.roster.mutex.Lock()
	defer i.roster.mutex.Unlock()
	i.roster.giveUp(i.server.name + " has started again with its store, while the earlier one still runs and gets replies")
}
