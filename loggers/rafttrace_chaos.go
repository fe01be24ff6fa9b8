// This file has the chaos test: it runs your Raft under the faults that lockstep.mjs plans and checks.
// Copy it beside rafttrace.go and rafttrace_network.go. Lockstep's docs/chaos.md has the rest.
//
//	rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: timeout}.Test(t, func(run *rafttrace.ChaosRun) {
//		for step := run.Next(); step != nil; step = run.Next() {
//			switch step.Kind {
//			case "start":
//				cluster.Start(step.Server, run.Network.Start(step.Server)) // wrap its transport with this node
//			case "stop":
//				cluster.Stop(step.Server)
//			case "propose":
//				cluster.Propose(step.Server, step.Command)
//			case "wait":
//				time.Sleep(timeout / 10)
//			}
//		}
//	})

package rafttrace

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"time"
)

// Links says what the network may do to the messages between two servers.
type Links int

const (
	// Unordered links lose, delay, repeat and reorder messages.
	Unordered Links = iota + 1
	// Ordered links only lose messages, as a TCP connection does when it breaks.
	Ordered
)

// Chaos has the options of a chaos test. The first two are required.
type Chaos struct {
	Links Links
	// A wait is a tenth of it. The delays of the network scale with it.
	ElectionTimeout time.Duration
	// The seeds are 1 to this number. LOCKSTEP_SEEDS=7 or LOCKSTEP_SEEDS=1-500 replaces them.
	Runs int
	// How many runs play at once. Their clusters must then share nothing.
	Together int
	// Says that the test runs on a simulated clock, as in synctest.Test. No machine is then too busy for it.
	Virtual bool
	// The further steps that the test can take: "compact", "read", "inspect", "members", "transfer" and "unplug".
	Offers []string
	// Of five servers, or n1 to n5. A run uses the first three, four or five.
	Names []string
	// More fields for the header of each trace.
	Header Header
	// More arguments for `lockstep check`, such as "--expect", "known.txt".
	Check []string
}

// ChaosStep is what the test does next. "propose", "read" and "inspect" have a Command. "add", "remove" and
// "transfer" have a Member.
type ChaosStep struct{ Kind, Server, Command, Member string }

// ErrWriteFailed is the error of BeforeWrite.
var ErrWriteFailed = errors.New("rafttrace: the chaos test has failed a write")

// ChaosRun is one cluster under the faults of one seed. Any goroutine may call its methods.
type ChaosRun struct {
	Seed    int
	Servers []string
	// After Join, the server of this process.
	Server string
	// It logs and disturbs the calls. Call its Start at each start of a server.
	Network *Network
	// For the messages that you give to Carry.
	Trace *WireTrace

	faults *faults
	// By a server: its received messages since the last step, and its writes since its last sent message.
	received, writes map[string]int
}

// Test calls play for each seed, in a goroutine of its own. It fails the test unless the plan's verdict is green.
func (c Chaos) Test(test NetworkTest, play func(*ChaosRun)) {
	test.Helper()
	p, err := c.start()
	if err != nil {
		test.Fatalf("rafttrace: %v", err)
		return
	}
	hasPlayed := false
	for runs := c.askRuns(p); len(runs) > 0; runs = c.askRuns(p) {
		playTogether(test, runs, play)
		hasPlayed = true
	}
	if err := p.finish(); err != nil {
		test.Fatalf("The chaos test failed (%v). Its report is above.", err)
	} else if !hasPlayed {
		test.Fatalf("The chaos test got no run. Is %s the file lockstep.mjs?", findLockstep())
	}
}

func (c Chaos) start() (*plan, error) {
	if c.Links != Ordered && c.Links != Unordered {
		return nil, errors.New("set Links to Ordered or Unordered: does each link keep its order, as one TCP connection does?")
	}
	if c.ElectionTimeout < time.Millisecond {
		return nil, errShortTimeout
	}
	options := map[string]interface{}{"ordered": c.Links == Ordered}
	set := func(name string, value interface{}, isSet bool) {
		if isSet {
			options[name] = value
		}
	}
	set("runs", c.Runs, c.Runs != 0)
	set("together", c.Together, c.Together != 0)
	set("virtual", "own", c.Virtual)
	set("offers", c.Offers, c.Offers != nil)
	set("names", c.Names, c.Names != nil)
	set("header", c.Header, c.Header != nil)
	set("check", c.Check, c.Check != nil)
	return startPlan(options)
}

func (c Chaos) askRuns(p *plan) (runs []*ChaosRun) {
	p.Lock()
	defer p.Unlock()
	names := c.Names
	if names == nil {
		names = []string{"n1", "n2", "n3", "n4", "n5"}
	}
	for reply := p.ask("runs"); len(reply) >= 2; reply = reply[2:] {
		count, _ := strconv.Atoi(reply[1])
		runs = append(runs, newRun(newFaults(p, reply[0], names[:count], c.Links == Ordered, c.ElectionTimeout/10)))
	}
	return runs
}

func newRun(f *faults) *ChaosRun {
	// The plan writes the file and its header.
	trace, err := OpenWire(os.DevNull, f.servers, "")
	if err != nil {
		panic("rafttrace: " + err.Error())
	}
	run := &ChaosRun{Servers: append([]string{}, f.servers...), Network: NewNetwork(trace), Trace: trace, faults: f}
	run.Seed, _ = strconv.Atoi(f.seed)
	run.received, run.writes = map[string]int{}, map[string]int{}
	run.Network.faults, run.Network.isOfChaos, trace.out = f, true, run.writeLine
	return run
}

// playTogether returns when all runs have ended, or when the plan has exited because a step blocks.
func playTogether(test NetworkTest, runs []*ChaosRun, play func(*ChaosRun)) {
	p, ended := runs[0].faults.plan, make(chan struct{}, len(runs))
	for _, run := range runs {
		go run.play(test, play, ended)
	}
	looks := time.NewTicker(100 * runs[0].faults.wait)
	defer looks.Stop()
	for playing, isGone := len(runs), false; playing > 0 && !isGone; {
		select {
		case <-ended:
			playing--
		case <-looks.C:
			// This shows whether the plan has exited. A goroutine that waits for that would stop the clock of
			// testing/synctest.
			p.Lock()
			isGone = p.ask("state", runs[0].faults.seed) == nil
			p.Unlock()
		}
	}
}

func (r *ChaosRun) play(test NetworkTest, play func(*ChaosRun), ended chan<- struct{}) {
	hadFailed := test.Failed()
	defer func() {
		if cause := recover(); cause != nil {
			r.Report(fmt.Errorf("panic: %v\n%s", cause, debug.Stack()))
		}
		r.Report(r.Network.Close())
		r.faults.plan.Lock()
		defer r.faults.plan.Unlock()
		if test.Failed() && !hadFailed {
			// Any of the runs that play together may have called t.Error.
			r.faults.plan.tell("error", "0", `"the test has reported an error, as with t.Error"`)
		}
		r.faults.isOver = true
		ended <- struct{}{}
	}()
	play(r)
}

// Next gives the next step, or nil after the last. Finish each before you ask for the next.
func (r *ChaosRun) Next() *ChaosStep {
	r.faults.plan.Lock()
	defer r.faults.plan.Unlock()
	reply := r.faults.ask("next")
	if reply == nil || reply[0] == "end" {
		return nil
	}
	nameOf := func(field string) string {
		if place, err := strconv.Atoi(field); err == nil {
			return r.faults.servers[place]
		}
		return field
	}
	step := &ChaosStep{Kind: reply[0], Server: nameOf(reply[1]), Command: reply[2], Member: nameOf(reply[3])}
	r.received = map[string]int{}
	if step.Kind == "start" {
		r.writes[step.Server] = 0
	}
	return step
}

// Answered reports the success of a step. Give it only the Command of a proposal. For a read or an inspection,
// add the state: the proposed commands that the state machine has applied, in their order.
func (r *ChaosRun) Answered(command string, state ...[]string) {
	answer := map[string]interface{}{"id": command}
	if len(state) > 0 {
		// A nil slice is an empty state too.
		answer["state"] = append([]string{}, state[0]...)
	}
	r.tell("answered", answer)
}

// Refused reports that a proposed command will never run. An error that leaves this open needs no call.
func (r *ChaosRun) Refused(command string) {
	r.tell("answered", map[string]interface{}{"id": command, "refused": true})
}

// Report fails the test with an error of the Raft. It ignores nil and ErrWriteFailed.
func (r *ChaosRun) Report(err error) {
	if err != nil && !errors.Is(err, ErrWriteFailed) {
		r.tell("error", err.Error())
	}
}

func (r *ChaosRun) tell(kind string, value interface{}) {
	// Texts, lists and maps of them always have a JSON form.
	text, _ := json.Marshal(value)
	f := r.faults
	f.plan.Lock()
	defer f.plan.Unlock()
	if kind == "error" && f.isOver {
		// The seed may be played again by now, but the error still counts.
		f.plan.tell(kind, "0", string(text))
	}
	f.tell(kind, string(text))
	if r.Server != "" {
		// The process may be killed at any time.
		_ = f.plan.lines.Flush()
	}
}

// BeforeWrite is for each write to the storage. It may sleep, or return ErrWriteFailed and stop the server there.
// With mayFail, it may also fail only this write. Use that if your Raft handles such an error.
func (r *ChaosRun) BeforeWrite(server interface{}, mayFail bool) error {
	waits := r.askWrite(fmt.Sprint(server), mayFail)
	if waits < 0 {
		return ErrWriteFailed
	}
	time.Sleep(time.Duration(waits) * r.faults.wait)
	return nil
}

func (r *ChaosRun) askWrite(server string, mayFail bool) (waits int) {
	f, place := r.faults, r.find(server)
	f.plan.Lock()
	defer f.plan.Unlock()
	f.noteUse("storage")
	r.writes[server]++
	if place < 0 || f.read(place, stateWrite) == 0 || r.writes[server] < f.read(place, stateWrite) {
		return 0
	}
	if reply := f.ask("write", strconv.Itoa(place), map[bool]string{false: "0", true: "1"}[mayFail], "1"); reply != nil {
		waits, _ = strconv.Atoi(reply[0])
	}
	return waits
}

// Carry takes a single message through the network, after Trace.Sent has logged it without an error. It calls
// deliver for each copy that arrives: at once, or later in another goroutine.
func (r *ChaosRun) Carry(sender, receiver interface{}, deliver func()) {
	if r.find(fmt.Sprint(sender)) < 0 || r.find(fmt.Sprint(receiver)) < 0 {
		return
	}
	for _, each := range r.faults.takeFate(fmt.Sprint(sender), fmt.Sprint(receiver)) {
		if each.isOnTime {
			deliver()
		} else {
			go r.faults.deliverLater(each, deliver)
		}
	}
}

func (r *ChaosRun) find(server string) int {
	place := r.faults.placeOf(server)
	if place < 0 {
		r.Report(fmt.Errorf("%s is not among the servers of this run, %v: see the option Names", server, r.Servers))
	}
	return place
}

// writeLine takes the place of the trace's file.
func (r *ChaosRun) writeLine(server, event string, line []byte) error {
	f, place, text := r.faults, r.find(server), string(line[:len(line)-1])
	f.plan.Lock()
	defer f.plan.Unlock()
	if place < 0 || f.isOver {
		return errCutOff
	}
	mustAsk := r.Server != ""
	switch asks := f.read(place, stateAsks); event {
	case "received":
		// The receiver may have gone down since the message got its fate.
		if !mustAsk && f.read(place, stateReachable) == 0 {
			return errCutOff
		}
		r.received[server]++
	case "sent":
		mayBeReply := r.received[server] > 0
		if mayBeReply {
			r.received[server]--
		}
		r.writes[server] = 0
		mustAsk = mustAsk || asks == 2 || asks == 1 && !mayBeReply
	}
	if !mustAsk {
		f.tell("log", text)
	} else if reply := f.ask("send", text); reply == nil || reply[0] != "1" {
		return errCutOff
	}
	return nil
}

// Address is for a server in another process. Call it in the step "start" in place of Network.Start, and let the
// new process give the result to Join.
func (r *ChaosRun) Address(server interface{}) string {
	place := r.find(fmt.Sprint(server))
	if place < 0 {
		return ""
	}
	r.faults.plan.Lock()
	defer r.faults.plan.Unlock()
	return strings.Join(r.faults.ask("address", strconv.Itoa(place)), "")
}

// Join connects the process of a server to its run. Log only that server's lines to Trace, and give its messages
// to Carry. The run has no steps here.
func Join(address string, electionTimeout time.Duration) (*ChaosRun, error) {
	parts := strings.SplitN(address, ":", 2)
	if len(parts) != 2 {
		return nil, fmt.Errorf("rafttrace: %q is not an address: give Join the result of run.Address", address)
	}
	if electionTimeout < time.Millisecond {
		return nil, errShortTimeout
	}
	connection, err := net.Dial("tcp", "127.0.0.1:"+parts[0])
	if err != nil {
		return nil, fmt.Errorf("rafttrace: the chaos test does not answer: %w", err)
	}
	p := &plan{connection: connection, lines: bufio.NewWriter(connection), replies: bufio.NewReader(connection)}
	reply := p.ask("join", parts[1])
	if len(reply) < 4 {
		_ = connection.Close()
		return nil, errors.New("rafttrace: the chaos test rejects this address: ask for a new one at each start")
	}
	f := newFaults(p, reply[0], reply[3:], reply[2] == "1", electionTimeout/10)
	var asked time.Time
	f.refresh = func() {
		// All late copies share one question in each wait.
		if time.Since(asked) >= f.wait {
			asked = time.Now()
			f.ask("state")
		}
	}
	f.refresh()
	run := newRun(f)
	place, _ := strconv.Atoi(reply[1])
	run.Server = f.servers[place]
	return run, nil
}
