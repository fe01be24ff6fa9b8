// This file wraps the transport of a Raft whose servers run in one process, as in a test. It logs a wire
// trace, and it loses, repeats and delays messages. Copy it beside rafttrace.go.
//
//	network := rafttrace.CheckedNetwork(t, []string{"n1", "n2", "n3"})
//	network.StartFaults(seed, electionTimeout)
//
//	node := network.Start("n1")         // for each start of a server
//	call := node.Wrap("n2", peer.Call)  // give this to the Raft instead of peer.Call
//
// In tests that were not written for it, use rafttrace.Record(t) in place of the first two lines.
//
// A call has one result, so the caller never gets a reply twice. The plan in lockstep.mjs chooses the faults
// from the seed, but the Raft's goroutines and timers differ from run to run.

package rafttrace

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/ioutil"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var errNoReply = errors.New("rafttrace: no reply")
var errShortTimeout = errors.New("the election timeout is less than 1 ms: give a duration, such as 50*time.Millisecond")

// Network logs the calls between servers, and disturbs them. Any goroutine may call its methods.
type Network struct {
	trace  *WireTrace
	closed chan struct{}
	// Nil unless Record has made it. The mutex of the trace guards its fields.
	recording *recording
	isOfChaos bool
	queued    int32 // requests that wait for their line
	// Whether the header has "stores". A library's wrapper then logs the writes.
	logsWrites bool
	// By an address: the name of its server, for a library that stores addresses.
	names sync.Map
	// By a server: what a library's wrapper has logged as applied in its last incarnation.
	lastApplied sync.Map

	mutex   sync.Mutex
	nodes   map[string]*Node
	servers []string // those of the header, or with Record those that are known so far
	firstID int64
	calls   int64
	failure error
	// By a name that several servers have: the key of the one that has started last.
	latest map[string]string
	// By a sender and a receiver, for WrapAsync.
	links map[[2]string]*link

	// Nil while there are none.
	faults *faults
	// Nil except between StartFaults and EndFaults. It plans the faults for the servers that are known.
	ownFaults *ownFaults
}

// Node is one incarnation of a server in a network.
type Node struct {
	network *Network
	life    Life
	// False while others only call it. The mutex of the network guards it.
	hasStarted bool
	// A message is logged under the read lock, so none follows Stop.
	mutex     sync.RWMutex
	isStopped bool
}

// NewNetwork makes a network without faults, which logs to a trace.
func NewNetwork(trace *WireTrace) *Network {
	network := &Network{trace: trace, closed: make(chan struct{}), nodes: map[string]*Node{}, latest: map[string]string{}}
	network.servers, network.links = trace.trace.servers, map[[2]string]*link{}
	// If the trace continues an execution, the ids must be new. The file is longer than it has ids.
	if file, err := trace.trace.file.Stat(); err == nil && len(trace.trace.restarted) > 0 {
		network.firstID = file.Size()
	}
	return network
}

// NetworkTest is the part of *testing.T that CheckedNetwork needs.
type NetworkTest interface {
	Test
	Name() string
	Cleanup(func())
	Failed() bool
}

// CheckedNetwork makes a network whose trace is checked at the end of the test: see Check. The trace stays
// in the folder that the variable LOCKSTEP_TRACES names, or else in "traces". That of a passed test replaces
// the one of its last pass.
func CheckedNetwork(test NetworkTest, servers []string, more ...Header) *Network {
	test.Helper()
	must := func(err error) {
		if err != nil {
			test.Fatalf("rafttrace: %v", err)
		}
	}
	folder, name := placeOf(test)
	must(os.MkdirAll(folder, 0o755))
	file, err := ioutil.TempFile(folder, name+"-*.ndjson")
	must(err)
	must(file.Close())
	trace, err := OpenWire(file.Name(), servers, "", more...)
	must(err)
	network := NewNetwork(trace)
	for _, header := range more {
		network.logsWrites = network.logsWrites || header["stores"] != nil
	}
	test.Cleanup(func() {
		must(network.Close())
		Check(test, file.Name())
		if !test.Failed() {
			must(os.Rename(file.Name(), filepath.Join(folder, name+".ndjson")))
		}
	})
	return network
}

func placeOf(test NetworkTest) (folder, name string) {
	folder = os.Getenv("LOCKSTEP_TRACES")
	if folder == "" {
		folder = "traces"
	}
	return folder, regexp.MustCompile(`\W`).ReplaceAllString(test.Name(), "_")
}

// Numbered gives the names of servers that are numbered from 0.
func Numbered(count int) (servers []string) {
	for i := 0; i < count; i++ {
		servers = append(servers, strconv.Itoa(i))
	}
	return servers
}

// StartFaults begins to lose, repeat and delay messages, and to split the network. The Raft's election
// timeout scales the delays. It needs Node.js and lockstep.mjs, as Check does, and panics without them.
func (n *Network) StartFaults(seed int64, electionTimeout time.Duration) {
	if electionTimeout < time.Millisecond {
		panic("rafttrace: " + errShortTimeout.Error())
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.faults != nil && n.ownFaults == nil {
		panic("rafttrace: the network of a chaos test has its faults already: remove StartFaults")
	}
	n.endFaults()
	// JSON would round the last digits of a seed from a clock.
	n.ownFaults = &ownFaults{seed: seed % 1e15, wait: electionTimeout / 10}
	n.updateFaults()
}

// EndFaults heals the network. Late messages still arrive.
func (n *Network) EndFaults() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.endFaults()
}

// Start begins an incarnation of a server. If the server has run before, it logs a restart. The old
// server must no longer be reachable through your transport.
func (n *Network) Start(server interface{}) *Node {
	return n.start(n.keyOf(fmt.Sprint(server)))
}

func (n *Network) start(name string) *Node {
	node := n.register(name)
	n.mutex.Lock()
	hasRun := node.hasStarted
	node.hasStarted = true
	n.mutex.Unlock()
	if !hasRun {
		return node
	}

	node.stop()
	life, err := n.trace.Restarted(name)
	n.note(err)
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.nodes[name] = &Node{network: n, life: life, hasStarted: true}
	return n.nodes[name]
}

// register gives the current incarnation of a server. A transport may keep a call until the first one starts.
func (n *Network) register(server string) *Node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.nodes[server] == nil {
		n.nodes[server] = &Node{network: n, life: n.trace.Life(server)}
		if n.recording != nil {
			n.servers = append(n.servers, server)
		}
	}
	return n.nodes[server]
}

// Two clusters of one test may have the same names. So a server has a key: its name, and perhaps this mark
// with a number. Only names are in the finished file.
const keyMark = "\x00"

func nameOfKey(key string) string {
	if end := strings.Index(key, keyMark); end >= 0 {
		return key[:end]
	}
	return key
}

func (n *Network) keyOf(name string) string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if key, isShared := n.latest[name]; isShared {
		return key
	}
	return name
}

func (n *Network) registerAll(names []string) (keys []string) {
	for _, name := range names {
		keys = append(keys, n.register(n.keyOf(name)).life.server)
	}
	return keys
}

// Stop cuts a server off until its next Start. Call it before you copy the storage of a server that still
// runs. Otherwise the trace may have messages that the copy knows nothing of.
func (n *Network) Stop(server interface{}) {
	if node := n.started(n.keyOf(fmt.Sprint(server))); node != nil {
		node.stop()
	}
}

func (node *Node) stop() {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	node.isStopped = true
}

func (node *Node) hasStopped() bool {
	node.mutex.RLock()
	defer node.mutex.RUnlock()
	return node.isStopped
}

// Close ends the trace, and returns the first error of logging. Later calls between the servers fail.
// With Record they go on, and are not logged.
func (n *Network) Close() error {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	select {
	case <-n.closed:
	default:
		close(n.closed)
		n.endFaults()
		if err := n.closeTrace(); n.failure == nil {
			n.failure = err
		}
	}
	return n.failure
}

// Call is a blocking call, as in the labs of MIT's 6.5840. It fills the reply, or returns false.
type Call = func(method string, args, reply interface{}) bool

// Wrap gives a call to a peer that is logged and disturbed. The reply must be a pointer to a struct.
func (node *Node) Wrap(peer interface{}, call Call) Call {
	return func(method string, args, reply interface{}) bool {
		request := node.network.encode(node.life.server, args)
		subject := subjectOf(method, request)
		setField(request, "type", subject+"Request")
		return node.exchange(fmt.Sprint(peer), request, args, reply, func(args, fresh interface{}) (encoded, error) {
			if !call(method, args, fresh) {
				return nil, errNoReply
			}
			response := node.network.encode(node.life.server, fresh)
			setField(response, "type", subject+"Response")
			return response, nil
		}) == nil
	}
}

// AsyncCall is a call that returns at once. It later calls done once: with the reply, or with nil if it has failed.
type AsyncCall = func(method string, args interface{}, done func(reply interface{}))

// WrapAsync is Wrap for a Raft that replies by callback. On an ordered link, the requests arrive in the order of
// their calls, and the replies in the order of their callbacks. No request waits for the reply to another.
func (node *Node) WrapAsync(peer interface{}, call AsyncCall) AsyncCall {
	n, from, to := node.network, node.life.server, fmt.Sprint(peer)
	return func(method string, args interface{}, done func(reply interface{})) {
		id, request, ended := n.nextID(), n.encode(from, args), make(chan struct{})
		subject := subjectOf(method, request)
		setField(request, "type", subject+"Request")
		var once sync.Once
		// A reply is logged only if the caller gets it.
		end := func(reply interface{}, text jsonText) {
			isFirst := false
			if once.Do(func() { isFirst = true }); !isFirst {
				return
			}
			close(ended)
			if reply != nil && !node.logText("received", to, text) {
				reply = nil
			}
			done(reply)
		}
		fail := func() { end(nil, nil) }
		// The caller may change its arguments once this has returned.
		text, kept := n.textOf(request, from, to, id), deepCopy(reflect.ValueOf(args))
		node.post(to, text, fail, func() {
			receiver := n.register(to)
			if !receiver.logText("received", from, text) {
				n.afterWait(fail)
				return
			}
			go receiver.failIfGone(ended, fail)
			call(method, deepCopy(kept).Interface(), func(reply interface{}) {
				if reply == nil {
					n.afterWait(fail)
					return
				}
				response := n.encode(to, reply)
				setField(response, "type", subject+"Response")
				text, kept := n.textOf(response, to, from, id), deepCopy(reflect.ValueOf(reply))
				receiver.post(from, text, fail, func() { end(kept.Interface(), text) })
			})
		})
	}
}

// link keeps the order of the messages from one server to another.
type link struct {
	sync.Mutex
	// It is closed when the last message so far has arrived.
	last chan struct{}
}

// post logs a message, and calls arrive for each copy in another goroutine. It calls fail if none is on time.
func (node *Node) post(to string, text jsonText, fail, arrive func()) {
	n, from := node.network, node.life.server
	faults, way, isUnordered := n.findFaults(), n.findLink(from, to), n.mayReorder()
	way.Lock()
	defer way.Unlock()
	var copies []messageCopy
	if node.logText("sent", to, text) {
		copies = faults.takeFate(from, to)
	}
	isOnTime := false
	for _, each := range copies {
		if !each.isOnTime {
			go faults.deliverLater(each, arrive)
			continue
		}
		isOnTime = true
		previous, own := way.last, make(chan struct{})
		way.last = own
		go func() {
			defer close(own)
			if previous != nil && !isUnordered {
				<-previous
			}
			arrive()
		}()
	}
	if !isOnTime {
		n.afterWait(fail)
	}
}

func (n *Network) findLink(from, to string) *link {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	ends := [2]string{from, to}
	if n.links[ends] == nil {
		n.links[ends] = &link{}
	}
	return n.links[ends]
}

// afterWait lets a failure take time, because a Raft may retry at once.
func (n *Network) afterWait(fail func()) { time.AfterFunc(n.findFaults().waitOrDefault(), fail) }

// failIfGone ends a call whose handler has not replied when its server stops, as a broken connection does.
func (node *Node) failIfGone(ended <-chan struct{}, fail func()) {
	n := node.network
	for !node.hasStopped() && !(n.isClosed() && n.recording == nil) && n.findFaults().mayReach(node.life.server) {
		select {
		case <-ended:
			return
		case <-time.After(n.findFaults().waitOrDefault()):
		}
	}
	fail()
}

// Applied logs that the state machine gets the command of the entry at this index.
func (node *Node) Applied(index, command interface{}) {
	node.log("applied", func(trace *WireTrace) error { return trace.Applied(node.life, index, command) })
}

// Digest logs a digest of the state machine after this index. Equal states need equal digests.
func (node *Node) Digest(index interface{}, digest string) {
	node.log("applied", func(trace *WireTrace) error { return trace.Digest(node.life, index, digest) })
}

// Stored logs one atomic write, as WireTrace.Stored does. In a chaos test, it also logs while the server stops.
func (node *Node) Stored(changes ...Change) {
	node.log("stored", func(trace *WireTrace) error { return trace.Stored(node.life, changes...) })
}

// ApplyChannel gives a channel for the Raft, of the same type as the one that the state machine reads. It logs
// each command, and passes all messages on until the server stops. They are structs, as in MIT's labs.
func (node *Node) ApplyChannel(channel interface{}) interface{} {
	out := reflect.ValueOf(channel)
	for _, name := range []string{"CommandValid", "CommandIndex", "Command"} {
		if _, isThere := out.Type().Elem().FieldByName(name); !isThere {
			panic(fmt.Sprintf("rafttrace: %s has no field %s: call node.Applied instead", out.Type().Elem(), name))
		}
	}
	in := reflect.MakeChan(out.Type(), 0)
	go func() {
		defer out.Close()
		for message, isOpen := in.Recv(); isOpen; message, isOpen = in.Recv() {
			if message.FieldByName("CommandValid").Bool() {
				node.Applied(message.FieldByName("CommandIndex").Interface(), message.FieldByName("Command").Interface())
			}
			if !node.hasStopped() {
				out.Send(message)
			}
		}
	}()
	return in.Interface()
}

// subjectOf gives the paper's name for a call: by a method such as "Raft.HandleAppendEntries", or by its fields.
func subjectOf(method string, request encoded) string {
	method = method[strings.LastIndexAny(method, "./")+1:]
	isNamed := func(word string) bool { return strings.Contains(plainName(method), word) }
	switch {
	case isNamed("prevote") || fieldOf(request, "prevote") == true || fieldOf(request, "isprevote") == true:
		return "PreVote"
	case isNamed("vote"):
		return "RequestVote"
	case hasField(request, "prevlogindex") && !isNamed("snapshot") || isNamed("append"):
		return "AppendEntries"
	case hasField(request, "lastincludedindex") || isNamed("snapshot"):
		return "InstallSnapshot"
	}
	return method
}

// deliverer makes the real call. It fills a fresh reply, and gives the reply's fields.
type deliverer func(args, fresh interface{}) (encoded, error)

// outcome is how one copy of a request has ended.
type outcome struct {
	reply reflect.Value
	text  jsonText
	err   error
}

// exchange sends a request, and fills the reply with the first one that comes back.
func (node *Node) exchange(peer string, request encoded, args, reply interface{}, deliver deliverer) error {
	n, from, id := node.network, node.life.server, node.network.nextID()
	text := n.textOf(request, from, peer, id)
	if !node.logRequest(peer, text) {
		// A stopped server may retry in a loop.
		time.Sleep(10 * time.Millisecond)
		return errNoReply
	}
	send := func(args interface{}) outcome {
		fresh := reflect.New(reflect.TypeOf(reply).Elem())
		response, err := n.handle(from, peer, id, text, func() (encoded, error) { return deliver(args, fresh.Interface()) })
		return outcome{fresh, response, err}
	}
	faults := n.findFaults()
	isOnTime := false
	for _, each := range faults.takeFate(from, peer) {
		if each.isOnTime && !isOnTime {
			isOnTime = true
			continue
		}
		// The caller may change its arguments once its call has ended.
		copied := deepCopy(reflect.ValueOf(args)).Interface()
		go faults.deliverLater(each, func() { send(copied) })
	}
	if !isOnTime {
		// The call fails, so that the next one can overtake it. That takes time, because a Raft may retry at once.
		time.Sleep(faults.wait)
		return errNoReply
	}
	if n.recording == nil || faults != nil {
		// As on a wire, the peer shares no memory with the caller.
		args = deepCopy(reflect.ValueOf(args)).Interface()
	}
	result := send(args)
	if result.err != nil {
		return result.err
	}
	if !n.findFaults().awaitReply(peer, from) || !node.logText("received", peer, result.text) {
		return errNoReply
	}
	reflect.ValueOf(reply).Elem().Set(result.reply.Elem())
	return nil
}

// On a starved machine, a Raft's timers can make requests faster than the plan of a chaos test takes them. Each
// step would then wait behind a growing queue. So further requests are lost, as at a full socket.
const longestQueue = 32

func (node *Node) logRequest(peer string, text jsonText) bool {
	n := node.network
	defer atomic.AddInt32(&n.queued, -1)
	if atomic.AddInt32(&n.queued, 1) > longestQueue && n.isOfChaos {
		return false
	}
	return node.logText("sent", peer, text)
}

// textOf writes a message once for both its ends, and names these. Otherwise the check would take a field
// such as LeaderId for its sender, although that may be unset, or name another server.
func (n *Network) textOf(message encoded, from, to string, id int64) jsonText {
	setField(message, "from", nameOfKey(from))
	setField(message, "to", nameOfKey(to))
	setField(message, "id", uint64(id))
	text, err := appendJSON(make([]byte, 0, 256), message)
	if err != nil {
		// The check rejects a text in place of a message.
		n.note(err)
		text, _ = appendJSON(nil, err.Error())
	}
	return text
}

// handle gives one copy of a request to the peer, and logs its reply as sent.
func (n *Network) handle(from, to string, id int64, request jsonText, deliver func() (encoded, error)) (jsonText, error) {
	receiver := n.register(to)
	isListed := n.recording != nil || contains(n.servers, to) || n.started(to) != nil
	if isListed && !receiver.logText("received", from, request) {
		time.Sleep(10 * time.Millisecond)
		return nil, errNoReply
	}
	fields, err := deliver()
	if err != nil {
		return nil, err
	}
	if !isListed {
		n.note(fmt.Errorf("%s replies, but is not among the servers %v: list it, or use Record", to, n.servers))
	}
	// If the peer has restarted meanwhile, either incarnation may have replied. Then the reply is
	// lost.
	response := n.textOf(fields, to, from, id)
	if !receiver.logText("sent", from, response) {
		return nil, errNoReply
	}
	return response, nil
}

func contains(servers []string, server string) bool {
	for _, each := range servers {
		if each == server {
			return true
		}
	}
	return false
}

func (n *Network) nextID() int64 {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.calls++
	return n.firstID + n.calls
}

// mayReorder says whether one request may overtake another.
func (n *Network) mayReorder() bool {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.ownFaults != nil || n.faults != nil && !n.faults.isOrdered
}

// started gives nil for a server that has never started.
func (n *Network) started(server string) *Node {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if node := n.nodes[server]; node != nil && node.hasStarted {
		return node
	}
	return nil
}

// note keeps the first error for Close.
func (n *Network) note(err error) {
	if err == nil {
		return
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.failure == nil && !errors.Is(err, os.ErrClosed) && !errors.Is(err, errCutOff) {
		n.failure = err
	}
}

// encode gives the fields of a message. If it cannot, the trace gets a line that the check rejects.
func (n *Network) encode(server string, message interface{}) encoded {
	n.trace.trace.mutex.Lock()
	fields, err := n.trace.encode(message)
	if err != nil {
		_ = n.trace.write(server, "sent", err.Error())
		fields = encoded{}
	}
	n.trace.trace.mutex.Unlock()
	n.note(err)
	return fields
}

// logText writes a line whose value is encoded already. The peer is the server itself if it is no message.
func (node *Node) logText(event, peer string, text jsonText) bool {
	if event == "sent" {
		node.network.showToOwnPlan(node.life.server, text)
	}
	// To allocate under the lock of the trace would hold up all servers.
	var life, value interface{} = node.life, text
	return node.log(event, func(trace *WireTrace) error {
		return trace.log(life, event, func() (interface{}, error) {
			if recording := node.network.recording; recording != nil && peer != node.life.server {
				recording.last().join(node.life.server, peer)
			}
			return value, nil
		})
	})
}

// log says whether the line was written.
func (node *Node) log(event string, write func(*WireTrace) error) bool {
	node.mutex.RLock()
	defer node.mutex.RUnlock()
	// While it shuts down, a server may still apply commands and write. Its next incarnation would then
	// seem to skip them. Outside a chaos test, a single voter could commit what the copy of its storage lacks.
	if node.isStopped && !((event == "applied" || event == "stored") && node.network.isOfChaos) {
		return false
	}
	err := write(node.network.trace)
	if !node.isStopped {
		node.network.note(err)
	}
	return err == nil
}

// deepCopy copies all that a wire format would: it shares only what unexported fields point to.
func deepCopy(value reflect.Value) reflect.Value {
	copied := reflect.New(value.Type()).Elem()
	copied.Set(value)
	switch kind := value.Kind(); {
	case kind == reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if copied.Field(i).CanSet() {
				copied.Field(i).Set(deepCopy(value.Field(i)))
			}
		}
	case value.IsZero():
	case kind == reflect.Ptr:
		copied.Set(deepCopy(value.Elem()).Addr())
	case kind == reflect.Interface:
		copied.Set(deepCopy(value.Elem()))
	case kind == reflect.Map:
		copied.Set(reflect.MakeMap(value.Type()))
		for each := value.MapRange(); each.Next(); {
			copied.SetMapIndex(each.Key(), deepCopy(each.Value()))
		}
	case kind == reflect.Slice || kind == reflect.Array:
		if kind == reflect.Slice {
			copied.Set(reflect.MakeSlice(value.Type(), value.Len(), value.Len()))
			reflect.Copy(copied, value)
		}
		for i := 0; i < value.Len() && value.Type().Elem().Kind() != reflect.Uint8; i++ {
			if item := copied.Index(i); !isFlat(item) {
				item.Set(deepCopy(item))
			}
		}
	}
	return copied
}

// The next part takes the faults from the plan. Lockstep's loggers/chaos-protocol.md describes the lines.

var errCutOff = errors.New("rafttrace: the chaos test drops this message")

// A call waits so many waits for a late reply. Otherwise it could block a step.
const longestWait = 120

// plan is a connection to `lockstep.mjs chaos-plan`. Its mutex also guards all faults that come from it.
type plan struct {
	sync.Mutex
	connection io.Closer
	lines      *bufio.Writer
	replies    *bufio.Reader
	isGone     bool
	// Both are nil if another process has started the plan.
	child *exec.Cmd
	input *os.File
	// Whether that process is the parent of this one, and goes on after its panic.
	isOfChild bool
}

func startPlan(options map[string]interface{}) (*plan, error) {
	program := findLockstep()
	if program == "" {
		return nil, errors.New("lockstep.mjs was not found: put it into your repository, or set LOCKSTEP to its path")
	}
	first, err := json.Marshal(options)
	if err != nil {
		return nil, err
	}
	p := &plan{child: exec.Command("node", program, "chaos-plan")}
	// So its report also shows after a panic has ended this process.
	p.child.Stderr = os.Stderr
	read, input, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer read.Close()
	p.child.Stdin, p.input = read, input
	output, err := p.child.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.connection, p.lines, p.replies = input, bufio.NewWriterSize(input, 1<<16), bufio.NewReader(output)
	p.tell(string(first))
	return p, p.child.Start()
}

// tell needs the mutex. The writer keeps its first error for the next question.
func (p *plan) tell(fields ...string) {
	_, _ = p.lines.WriteString(strings.Join(fields, "\t") + "\n")
}

// ask needs the mutex. It gives nil if the reply is empty, or if the plan has exited.
func (p *plan) ask(fields ...string) []string {
	p.tell(fields...)
	_ = p.lines.Flush()
	reply, err := p.replies.ReadString('\n')
	p.isGone = p.isGone || err != nil
	if reply = strings.TrimRight(reply, "\r\n"); p.isGone || reply == "" {
		return nil
	}
	return strings.Split(reply, "\t")
}

// finish waits for the plan's exit. The error is nil only if its verdict is green.
func (p *plan) finish() error {
	p.Lock()
	defer p.Unlock()
	p.isGone = true
	_ = p.lines.Flush()
	_ = p.connection.Close()
	return p.child.Wait()
}

// faults has the plan's last word on one run. A nil pointer stands for a network without faults.
type faults struct {
	plan      *plan
	seed      string
	servers   []string
	isOrdered bool
	wait      time.Duration
	// refresh renews the state where no step of the test does. It runs under the mutex.
	refresh func()

	state   []int
	turns   map[int]int // by a link: how many messages have taken its fates
	isOver  bool
	hasUsed map[string]bool
	// Late messages still arrive after EndFaults, but not after the end of a chaos run.
	hasHealed bool
}

// The places of a server's numbers in the state.
const (
	stateAsks = iota
	stateReachable
	stateWrite
)

func newFaults(p *plan, seed string, servers []string, isOrdered bool, wait time.Duration) *faults {
	f := &faults{plan: p, seed: seed, servers: servers, isOrdered: isOrdered, wait: wait, refresh: func() {}}
	f.state = make([]int, 1+3*len(servers)+6*len(servers)*len(servers))
	f.turns, f.hasUsed = map[int]int{}, map[string]bool{}
	return f
}

// ask needs the mutex. It stores the state, and gives the fields before that. They are nil after the run.
func (f *faults) ask(question string, more ...string) []string {
	if f.isOver {
		return nil
	}
	reply := f.plan.ask(append([]string{question, f.seed}, more...)...)
	count := len(reply) - len(f.state)
	if count <= 0 {
		f.isOver = true
		return nil
	}
	for place, number := range reply[count:] {
		f.state[place], _ = strconv.Atoi(number)
	}
	return reply[:count]
}

// tell needs the mutex.
func (f *faults) tell(kind, text string) {
	if !f.isOver {
		f.plan.tell(kind, f.seed, text)
	}
}

// noteUse needs the mutex.
func (f *faults) noteUse(what string) {
	if !f.hasUsed[what] {
		f.hasUsed[what] = true
		f.tell("used", what)
	}
}

// placeOf gives -1 for a server that the plan does not know.
func (f *faults) placeOf(server string) int {
	for place, each := range f.servers {
		if each == server {
			return place
		}
	}
	return -1
}

// read needs the mutex.
func (f *faults) read(place, field int) int { return f.state[1+3*place+field] }

// messageCopy is a copy of a message on its way.
type messageCopy struct {
	receiver, due int
	isOnTime      bool
}

// takeFate gives the copies of the next message on a link.
func (f *faults) takeFate(from, to string) (copies []messageCopy) {
	if f == nil || f.placeOf(from) < 0 || f.placeOf(to) < 0 {
		return []messageCopy{{isOnTime: true}}
	}
	f.plan.Lock()
	defer f.plan.Unlock()
	f.noteUse("network")
	f.refresh()
	if f.isOver {
		return nil
	}
	count, receiver := len(f.servers), f.placeOf(to)
	link := f.placeOf(from)*count + receiver
	first := 1 + 3*count + 6*link + 2*(f.turns[link]%3)
	f.turns[link]++
	for _, delay := range f.state[first : first+2] {
		// On an ordered link, another goroutine could overtake one that sleeps. So nothing is late there.
		isOnTime := delay == 0 || f.isOrdered
		if delay >= 0 && (!isOnTime || f.read(receiver, stateReachable) == 1) {
			copies = append(copies, messageCopy{receiver, f.state[0] + delay, isOnTime})
		}
	}
	return copies
}

func (f *faults) waitOrDefault() time.Duration {
	if f == nil {
		return 10 * time.Millisecond
	}
	return f.wait
}

func (f *faults) mayReach(server string) bool {
	if f == nil || f.placeOf(server) < 0 {
		return true
	}
	_, isReachable, _ := f.look(messageCopy{receiver: f.placeOf(server)})
	return isReachable
}

// look says how a copy stands now.
func (f *faults) look(message messageCopy) (isDue, isReachable, isOver bool) {
	f.plan.Lock()
	defer f.plan.Unlock()
	f.refresh()
	if f.isOver {
		return f.hasHealed, f.hasHealed, true
	}
	return f.state[0] >= message.due, f.read(message.receiver, stateReachable) == 1, false
}

// deliverLater keeps a copy while its receiver is down, so that it can meet the next incarnation.
func (f *faults) deliverLater(message messageCopy, deliver func()) {
	for ; ; time.Sleep(f.wait) {
		if isDue, isReachable, isOver := f.look(message); isDue && isReachable {
			deliver()
			return
		} else if isOver {
			return
		}
	}
}

// awaitReply says whether a reply arrives. A loss takes time too, because a Raft may retry at once.
func (f *faults) awaitReply(from, to string) bool {
	copies := f.takeFate(from, to)
	if len(copies) == 0 {
		time.Sleep(f.wait)
		return false
	}
	if f != nil && !f.isOrdered {
		// Otherwise a Raft that calls in a loop would flood the trace, or stop a virtual clock.
		time.Sleep(f.wait / 4)
	}
	isDue, isReachable := copies[0].isOnTime, true
	for waits := 0; !isDue && isReachable && waits < longestWait; waits++ {
		time.Sleep(f.wait)
		isDue, isReachable, _ = f.look(copies[0])
	}
	return isDue && isReachable
}

// ownFaults has the arguments of StartFaults.
type ownFaults struct {
	seed int64
	wait time.Duration
}

// The plan knows at most so many servers. The links of further ones have no faults.
const mostServers = 16

func (n *Network) findFaults() *faults {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.updateFaults()
	return n.faults
}

// updateFaults needs the mutex of the network. With Record, servers appear later, and each needs a new plan.
func (n *Network) updateFaults() {
	own, servers := n.ownFaults, n.servers[:smaller(len(n.servers), mostServers)]
	if own == nil || len(servers) < 2 || n.faults != nil && len(n.faults.servers) == len(servers) {
		return
	}
	n.endFaults()
	p, err := startPlan(map[string]interface{}{"ordered": false, "onlyNetwork": own.seed, "names": servers})
	if err != nil {
		panic("rafttrace: StartFaults: " + err.Error())
	}
	run := p.ask("runs")
	if run == nil {
		panic(fmt.Sprint("rafttrace: StartFaults: lockstep.mjs has no plan, and says why above: ", p.finish()))
	}
	f := newFaults(p, run[0], servers, false, own.wait)
	f.ask("next")
	// The messages move the plan's clock, so that no goroutine outlives the test.
	asked := time.Now()
	f.refresh = func() {
		for ; !f.isOver && time.Since(asked) >= f.wait; asked = asked.Add(f.wait) {
			f.ask("next")
		}
	}
	n.faults, n.ownFaults = f, own
}

// endFaults needs the mutex of the network. It ends only those of StartFaults.
func (n *Network) endFaults() {
	if f := n.faults; f != nil && n.ownFaults != nil {
		f.plan.Lock()
		hasFailed := f.isOver
		f.isOver, f.hasHealed = true, !n.isClosed()
		f.plan.Unlock()
		if err := f.plan.finish(); hasFailed && n.failure == nil {
			n.failure = fmt.Errorf("the plan of the faults has ended early: %v", err)
		}
		n.faults = nil
	}
	n.ownFaults = nil
}

// showToOwnPlan lets the plan of StartFaults find the leader. That of a chaos test gets the whole trace.
func (n *Network) showToOwnPlan(server string, message jsonText) {
	n.mutex.Lock()
	f, isOwn := n.faults, n.ownFaults != nil
	n.mutex.Unlock()
	if isOwn && f != nil && f.placeOf(server) >= 0 {
		f.plan.Lock()
		defer f.plan.Unlock()
		f.tell("log", fmt.Sprintf(`{"server":%s,"sent":%s}`, appendString(nil, server), []byte(message)))
	}
}

// The rest of this file is for tests that were not written for the wrapper.

// All servers wait while the buffer is written, so it has room for all lines of most tests.
const recordingBuffer = 8 << 20

// recorded has the network of each running test.
var recorded = struct {
	sync.Mutex
	byTest map[NetworkTest]*Network
}{byTest: map[NetworkTest]*Network{}}

// Record gives the network of a test: the same one in each call, until that is closed. It needs no names,
// because servers register when they start. It checks nothing: run `lockstep check` after all tests.
//
// The test gets a new file with its name, in the folder of CheckedNetwork. Servers that never call each other
// are separate clusters, and each cluster is a trace in that file.
func Record(test NetworkTest, more ...Header) *Network {
	test.Helper()
	return recordNetwork(test, "", more)
}

// RecordAs is Record in a file with this name: "log/election" gives "traces/log/election.ndjson". Use it
// where several tests share one testing.T, as in Ginkgo. Call it before Record and NewRaft, which then give
// the same network. Close that network before you record the next one under another name.
func RecordAs(test NetworkTest, name string, more ...Header) *Network {
	test.Helper()
	if strings.Trim(name, "/") == "" {
		test.Fatalf("rafttrace: RecordAs needs a name, such as %q", "log/election")
	}
	return recordNetwork(test, name, more)
}

// recordNetwork takes an empty name for that of the test.
func recordNetwork(test NetworkTest, name string, more []Header) *Network {
	test.Helper()
	recorded.Lock()
	defer recorded.Unlock()
	if network := recorded.byTest[test]; network != nil && !network.isClosed() {
		if name != "" && name != network.recording.name {
			test.Fatalf("rafttrace: the test has a network already: call RecordAs first, or close that network")
		}
		return network
	}
	network, err := startRecording(test, name, more)
	if err != nil {
		test.Fatalf("rafttrace: %v", err)
	}
	recorded.byTest[test] = network
	test.Cleanup(func() {
		recorded.Lock()
		delete(recorded.byTest, test)
		recorded.Unlock()
		if err := network.Close(); err != nil {
			test.Fatalf("rafttrace: %v", err)
		}
		if log, canLog := test.(interface{ Logf(string, ...interface{}) }); canLog && network.recording.doubt != "" {
			log.Logf("rafttrace: %s", network.recording.doubt)
		}
	})
	return network
}

func (n *Network) isClosed() bool {
	select {
	case <-n.closed:
		return true
	default:
		return false
	}
}

func startRecording(test NetworkTest, name string, more []Header) (*Network, error) {
	folder, stem := placeOf(test)
	for position, part := range strings.FieldsFunc(name, func(letter rune) bool { return letter == '/' }) {
		if position > 0 {
			folder = filepath.Join(folder, stem)
		}
		stem = regexp.MustCompile(`\W`).ReplaceAllString(part, "_")
	}
	path, err := createFile(folder, stem)
	if err != nil {
		return nil, err
	}
	trace, err := OpenWire(path, nil, "")
	if err != nil {
		return nil, err
	}
	file := trace.trace.file
	network := NewNetwork(trace)
	network.recording = &recording{file: file, buffer: bufio.NewWriterSize(file, recordingBuffer), name: name, more: more}
	network.recording.parts = []*part{{links: map[string]string{}}}
	network.recording.firstVoters, network.recording.follows = map[string][]string{}, map[string]string{}
	trace.out = network.recording.write
	// The headers come last. If the process dies first, the check asks about this file.
	return network, file.Truncate(0)
}

// createFile replaces no trace, because a test of the same name may have left a fault there.
func createFile(folder, name string) (string, error) {
	// A test may change its folder.
	folder, err := filepath.Abs(folder)
	if err == nil {
		err = os.MkdirAll(folder, 0o755)
	}
	if err != nil {
		return "", err
	}
	name = name[:smaller(len(name), 200)]
	path := filepath.Join(folder, name+".ndjson")
	for number := 2; ; number++ {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if err == nil {
			return path, file.Close()
		} else if !os.IsExist(err) {
			return "", err
		}
		path = filepath.Join(folder, fmt.Sprintf("%s-%d.ndjson", name, number))
	}
}

// Voters names the first voters of one cluster of Record. Without it, all servers of the cluster vote.
func (n *Network) Voters(voters ...string) {
	keys := n.registerAll(voters)
	n.changeRecording("Voters", func(r *recording) { r.last().addVoters(keys) })
}

// EndSetUp says that the test's set-up is over: see Trace.EndSetUp. It holds for all clusters of the network.
func (n *Network) EndSetUp(voters ...string) {
	if n.recording == nil {
		n.note(n.trace.EndSetUp(voters...))
		return
	}
	n.endSetUp(n.registerAll(voters))
}

func (n *Network) endSetUp(keys []string) {
	n.changeRecording("EndSetUp", func(r *recording) {
		setUp := r.last()
		setUp.isDropped = len(r.parts) == 1 || setUp.size == 0
		r.beginPart(keys)
		for one, other := range setUp.links {
			r.last().join(one, other)
		}
		n.trace.lines = map[string]int{}
	})
}

// Forced marks a step outside the protocol, such as a forced restore or recovery, in a network of Record.
// It ends the trace, runs the step without logging, and begins a trace with a late start. The step may be
// nil while the servers are stopped. Name the voters after it, unless they are still the first ones.
func (n *Network) Forced(step func() error, voters ...string) error {
	return n.force(step, n.registerAll(voters))
}

func (n *Network) force(step func() error, keys []string) error {
	n.changeRecording("Forced", func(r *recording) { r.pauses++ })
	defer n.changeRecording("Forced", func(r *recording) {
		r.beginPart(keys)
		r.pauses--
		n.trace.lines = map[string]int{}
	})
	if step == nil {
		return nil
	}
	return step()
}

func (n *Network) changeRecording(method string, change func(*recording)) {
	if n.recording == nil {
		panic("rafttrace: " + method + " needs a network of Record, because others write their header first")
	}
	n.trace.trace.mutex.Lock()
	defer n.trace.trace.mutex.Unlock()
	change(n.recording)
}

// closeTrace needs the mutex of the network.
func (n *Network) closeTrace() (err error) {
	if n.recording == nil {
		return n.trace.Close()
	}
	n.changeRecording("Close", func(r *recording) {
		r.pauses++
		err = r.finish(n.servers)
	})
	return err
}

// recording collects the lines of a test. Only its end shows which servers belong together.
type recording struct {
	// name is that of RecordAs, or empty.
	name string

	file   *os.File
	buffer *bufio.Writer
	more   []Header
	parts  []*part
	pauses int // lines are left out while it is positive

	// A wrapper that knows its library fills the rest.
	roster      interface{}         // its own record of the servers
	firstVoters map[string][]string // by a server's key: the names that its first configuration has
	together    [][]string          // the keys of each first configuration, as far as they are known
	follows     map[string]string   // from a server with a new store to the stopped one that had its name
	doubt       string              // why the test cannot be recorded
}

// part is what lies between two forced steps.
type part struct {
	start, size int64             // of its lines in the file
	links       map[string]string // from each server of a cluster, they lead to the same one
	voterSets   [][]string
	isDropped   bool // it is a set-up
}

// beginPart keeps the voters of the clusters that get no new ones.
func (r *recording) beginPart(voters []string) {
	next := &part{start: r.last().start + r.last().size, links: map[string]string{}}
	next.addVoters(voters)
	for _, earlier := range r.last().voterSets {
		next.addVoters(earlier)
	}
	for _, keys := range r.together {
		if !next.hasVoterAmong(keys) {
			next.joinAll(keys)
		}
	}
	r.parts = append(r.parts, next)
}

func (r *recording) last() *part { return r.parts[len(r.parts)-1] }

func (r *recording) write(_, _ string, line []byte) error {
	if r.pauses > 0 {
		return nil
	}
	r.last().size += int64(len(line))
	_, err := r.buffer.Write(line)
	return err
}

// finish replaces the file by one that has a header and the lines for each cluster of each part.
func (r *recording) finish(servers []string) error {
	whole, err := os.Create(r.file.Name() + ".tmp")
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(whole, 1<<16)
	failures := []error{r.buffer.Flush()}
	for _, part := range r.parts {
		for _, cluster := range part.clusters(servers) {
			r.requireOwnNames(cluster)
		}
	}
	for number, part := range r.parts {
		if part.isDropped || r.doubt != "" {
			continue
		}
		for _, cluster := range part.clusters(servers) {
			lines := io.NewSectionReader(r.file, part.start, part.size)
			failures = append(failures, json.NewEncoder(out).Encode(r.header(number, cluster)), r.copyLines(out, lines, cluster))
		}
	}
	if r.doubt != "" {
		// The check rejects this line, so that the test does not count as checked.
		line := map[string]string{"server": nameOfKey(servers[0]), "sent": "rafttrace: " + r.doubt}
		failures = append(failures, json.NewEncoder(out).Encode(r.header(0, servers)), json.NewEncoder(out).Encode(line))
	}
	for _, err := range append(failures, out.Flush(), whole.Close(), r.file.Close()) {
		if err != nil {
			return err
		}
	}
	if err := os.Rename(whole.Name(), r.file.Name()); err != nil || len(servers) > 0 {
		return err
	}
	return os.Remove(r.file.Name())
}

// requireOwnNames lets two servers of a cluster have one name only if one has replaced the other.
func (r *recording) requireOwnNames(cluster []string) {
	last := map[string]string{}
	for _, key := range cluster {
		name := nameOfKey(key)
		if earlier, isTaken := last[name]; isTaken && r.follows[key] != earlier {
			r.giveUp("two servers have the name " + name + ", and seem to be in one cluster")
		}
		last[name] = key
	}
}

func (r *recording) giveUp(reason string) {
	if r.doubt == "" {
		r.doubt = "this test is not recorded, because " + reason + ". Give each cluster its own names, and shut a server down before it starts again."
		r.pauses++
	}
}

func namesOfKeys(keys []string) (names []string) {
	for _, key := range keys {
		names = append(names, nameOfKey(key))
	}
	return union(names, nil)
}

func (r *recording) findVoters(number int, cluster []string) []string {
	for _, voters := range r.parts[number].voterSets {
		if contains(cluster, voters[0]) {
			return namesOfKeys(voters)
		}
	}
	for _, key := range cluster {
		if voters := r.firstVoters[key]; len(voters) > 0 {
			return voters
		}
	}
	return nil
}

func (r *recording) header(number int, cluster []string) Header {
	voters := r.findVoters(number, cluster)
	header := Header{"format": "lockstep-raft-wire", "version": 1, "servers": union(namesOfKeys(cluster), voters)}
	for _, fields := range r.more {
		for name, value := range fields {
			header[name] = value
		}
	}
	if number > 0 {
		header["lateStart"] = true
	}
	if voters != nil {
		header["voters"] = voters
	}
	return header
}

// copyLines copies those of a cluster, with names in place of keys.
func (r *recording) copyLines(out *bufio.Writer, lines io.Reader, cluster []string) error {
	var keys, names [][]byte
	var isRestart []bool
	for _, key := range cluster {
		keys = append(keys, appendString([]byte(`{"server":`), key))
		names = append(names, appendString([]byte(`{"server":`), nameOfKey(key)))
		isRestart = append(isRestart, r.follows[key] != "" && contains(cluster, r.follows[key]))
	}
	for in := bufio.NewReaderSize(lines, 1<<16); ; {
		line, err := in.ReadBytes('\n')
		for i, key := range keys {
			if err != nil || !bytes.HasPrefix(line, key) {
				continue
			}
			// The writer keeps its first error for Flush.
			if isRestart[i] {
				fmt.Fprintf(out, "%s,\"seq\":0,\"restarted\":true}\n", names[i])
				isRestart[i] = false
			}
			out.Write(names[i])
			out.Write(line[len(key):])
		}
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// addVoters does nothing if one of them is a voter already.
func (p *part) addVoters(voters []string) {
	if len(voters) > 0 && !p.hasVoterAmong(voters) {
		p.voterSets = append(p.voterSets, append([]string{}, voters...))
		p.joinAll(voters)
	}
}

func (p *part) hasVoterAmong(servers []string) bool {
	for _, known := range p.voterSets {
		for _, server := range servers {
			if contains(known, server) {
				return true
			}
		}
	}
	return false
}

func (p *part) joinAll(servers []string) {
	for _, server := range servers {
		p.join(servers[0], server)
	}
}

func (p *part) join(one, other string) {
	if one, other = p.root(one), p.root(other); one != other {
		p.links[other] = one
	}
}

func (p *part) root(server string) string {
	if next, isLinked := p.links[server]; isLinked {
		return p.root(next)
	}
	return server
}

// clusters keeps the order of the servers, so a cluster has the same place in each run.
func (p *part) clusters(servers []string) (clusters [][]string) {
	places := map[string]int{}
	for _, server := range servers {
		root := p.root(server)
		if _, isKnown := places[root]; !isKnown {
			places[root], clusters = len(clusters), append(clusters, nil)
		}
		clusters[places[root]] = append(clusters[places[root]], server)
	}
	return clusters
}
