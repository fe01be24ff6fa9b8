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

//go:build go1.27

package rafttrace

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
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
	// The further steps that the test can take: "compact", "read", "inspect", "members", "transfer", "unplug",
	// "alone" and "retry".
	Offers []string
	// Of five servers, or n1 to n5. A run uses the first ones.
	Names []string
	// More fields for the header of each trace.
	Header Header
	// More arguments for `lockstep check`, such as "--expect", "known.txt". If these accept a panic, the runs
	// play in a child process, because a panic ends its process. Code after Test then sees no effect of play.
	Check []string
}

// ChaosStep is what the test does next. "propose", "read", "inspect", "add" and "remove" have a Command.
// "add", "remove" and "transfer" have a Member.
type ChaosStep struct{ Kind, Server, Command, Member string }

// ErrWriteFailed is the error of BeforeWrite.
var ErrWriteFailed = errors.New("rafttrace: the chaos test has failed a write")

// ChaosRun is one cluster under the faults of one seed. Any goroutine may call its methods.
type ChaosRun struct {
	Seed    int
	Servers []string
	// Those of Servers that are in the first configuration. It is nil after Join.
	Voters []string
	// After Join, the server of this process.
	Server string
	// It logs and disturbs the calls. Call its Start at each start of a server.
	Network *Network
	// For the messages that you give to Carry.
	Trace *WireTrace

	faults *faults
	// By a server: its received messages since the last step, and its writes since its last sent message.
	received, writes map[string]int
	toldTime         int64
	// It says whether the test has failed since the last call. Nil after Join.
	hasNewFailure func() bool
}

// Test calls play for each seed, in a goroutine of its own. It fails the test unless the plan's verdict is green.
func (c Chaos) Test(test NetworkTest, play func(*ChaosRun)) {
	test.Helper()
	call := nameCall(test)
	if os.Getenv(childCall) != "" {
		c.playAsChild(test, call, play)
		return
	}
	p, err := c.start()
	if err != nil {
		test.Fatalf("rafttrace: %v", err)
		return
	}
	var hasPlayed bool
	if acceptsPanic(c.Check) {
		hasPlayed, err = playInChildren(test, call, p)
	} else {
		hasPlayed, err = c.playWatched(test, p, play)
	}
	if verdict := p.finish(); err != nil {
		test.Fatalf("rafttrace: %v", err)
	} else if verdict != nil {
		test.Fatalf("The chaos test failed (%v). Its report is above.", verdict)
	} else if !hasPlayed {
		test.Fatalf("The chaos test got no run. Is %s the file lockstep.mjs?", findLockstep())
	}
}

// playAll says whether the plan has had a run.
func (c Chaos) playAll(test NetworkTest, p *plan, play func(*ChaosRun)) (hasPlayed bool) {
	hadFailed := test.Failed()
	hasNewFailure := func() bool {
		isNew := !hadFailed && test.Failed()
		hadFailed = hadFailed || isNew
		return isNew
	}
	for runs := c.askRuns(p); len(runs) > 0; runs = c.askRuns(p) {
		for _, run := range runs {
			run.hasNewFailure = hasNewFailure
		}
		playTogether(runs, play)
		hasPlayed = true
	}
	return hasPlayed
}

func (c Chaos) start() (*plan, error) {
	if c.Links != Ordered && c.Links != Unordered {
		return nil, errors.New("set Links to Ordered or Unordered: does each link keep its order, as one TCP connection does?")
	}
	if c.ElectionTimeout < time.Millisecond {
		return nil, errShortTimeout
	}
	if err := preventCaching(); err != nil {
		return nil, fmt.Errorf("Go's cache could answer for this test, so run it with -count=1: %w", err)
	}
	limit, _ := time.ParseDuration(readTestFlag("timeout"))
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
	set("secondsLeft", (limit - readRealClock() + processStart).Seconds(), limit > 0)
	return startPlan(options)
}

// preventCaching removes the list of the test's inputs, without which `go test` keeps no result. That list lacks
// what the plan reads, and the same seed may fail in a second try.
func preventCaching() error {
	if path := readTestFlag("testlogfile"); path != "" {
		if err := os.Remove(path); !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

func readTestFlag(name string) string {
	if found := flag.Lookup("test." + name); found != nil {
		return found.Value.String()
	}
	return ""
}

var processStart = readRealClock()

// readRealClock also works inside synctest.Test, where t.Deadline panics and time.Now is simulated.
func readRealClock() time.Duration {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now)
	return time.Duration(now.Nano())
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
		run := newRun(newFaults(p, reply[0], names[:count], c.Links == Ordered, c.ElectionTimeout/10))
		begun := p.ask("begin", reply[0])
		if len(begun) < 3 {
			return nil
		}
		voters, _ := strconv.Atoi(begun[0])
		run.Voters, run.Network.logsWrites = slices.Clone(names[:voters]), c.Header["stores"] != nil
		if begun[2] != "" {
			fmt.Fprintln(os.Stderr, begun[2])
		}
		runs = append(runs, run)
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
func playTogether(runs []*ChaosRun, play func(*ChaosRun)) {
	p, ended := runs[0].faults.plan, make(chan struct{}, len(runs))
	for _, run := range runs {
		go run.play(play, ended)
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

func (r *ChaosRun) play(play func(*ChaosRun), ended chan<- struct{}) {
	defer func() {
		if cause := recover(); cause != nil {
			// The plan names it by its first frame, which must not be this function.
			_, frames, _ := strings.Cut(string(debug.Stack()), "\npanic(")
			text := fmt.Sprintf("panic: %v\npanic(%s", cause, frames)
			if r.faults.plan.isOfChild {
				// No step has stopped this run's servers, so the next run needs a new process.
				r.faults.plan.Lock()
				r.faults.plan.tellError(text)
				os.Exit(exitAfterPanic)
			}
			r.tellError(text, -1)
		}
		r.Report(r.Network.Close())
		r.faults.plan.Lock()
		defer r.faults.plan.Unlock()
		r.tellFailure()
		r.faults.isOver = true
		ended <- struct{}{}
	}()
	play(r)
}

// tellFailure needs the mutex. Any of the runs that play together may have called t.Error.
func (r *ChaosRun) tellFailure() {
	if r.hasNewFailure != nil && r.hasNewFailure() {
		r.faults.plan.tellError("t.Error: the test has reported an error")
	}
}

// Next gives the next step, or nil after the last. Finish each before you ask for the next.
func (r *ChaosRun) Next() *ChaosStep {
	r.faults.plan.Lock()
	defer r.faults.plan.Unlock()
	r.tellFailure()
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
	r.faults.turns = map[int]int{}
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
	r.tell("answered", toJSON(answer))
}

// Refused reports that the command of a step "propose", "add" or "remove" will never run.
func (r *ChaosRun) Refused(command string) {
	r.tell("answered", toJSON(map[string]interface{}{"id": command, "refused": true}))
}

// Unknown reports that a proposal or a read has ended with an error, such as a timeout. It may still run.
func (r *ChaosRun) Unknown(command string) {
	r.tell("answered", toJSON(map[string]interface{}{"id": command, "unknown": true}))
}

// Note writes a text about a server into the trace, such as a line of its own log. The check ignores it.
func (r *ChaosRun) Note(server interface{}, text string) {
	_ = r.Trace.log(server, "note", func() (interface{}, error) { return text, nil })
}

// Report fails the test with an error of the Raft. It ignores nil, and an error that only wraps ErrWriteFailed.
// Each other error in an errors.Join counts.
func (r *ChaosRun) Report(err error) { r.report(err, r.faults.placeOf(r.Server)) }

// ReportAt is Report for an error whose server you know.
func (r *ChaosRun) ReportAt(server interface{}, err error) { r.report(err, r.find(fmt.Sprint(server))) }

func (r *ChaosRun) report(err error, place int) {
	for _, each := range withoutFailedWrites(err) {
		kind := fmt.Sprintf("%T", each)
		if strings.HasPrefix(kind, "*errors.") || strings.HasPrefix(kind, "*fmt.") {
			kind = "error"
		}
		r.tellError(kind+": "+each.Error(), place)
	}
}

func withoutFailedWrites(err error) (others []error) {
	if err == nil {
		return nil
	}
	if !errors.Is(err, ErrWriteFailed) {
		return []error{err}
	}
	switch wrapper := err.(type) {
	case interface{ Unwrap() []error }:
		for _, each := range wrapper.Unwrap() {
			others = append(others, withoutFailedWrites(each)...)
		}
	case interface{ Unwrap() error }:
		others = withoutFailedWrites(wrapper.Unwrap())
	}
	return others
}

// tellError takes -1 for an unknown server.
func (r *ChaosRun) tellError(text string, place int) {
	line := toJSON(text)
	if place >= 0 {
		line += "\t" + strconv.Itoa(place)
	}
	if !r.tell("error", line) {
		r.faults.plan.Lock()
		defer r.faults.plan.Unlock()
		r.faults.plan.tellError(text)
	}
}

// tellError needs the mutex. It is for an error of all runs that play, or of an unknown one.
func (p *plan) tellError(text string) {
	p.tell("error", "0", toJSON(text))
	_ = p.lines.Flush()
}

// tell gives false after the run.
func (r *ChaosRun) tell(kind, text string) bool {
	r.faults.plan.Lock()
	defer r.faults.plan.Unlock()
	r.tellTime()
	r.faults.tell(kind, text)
	_ = r.faults.plan.lines.Flush()
	return !r.faults.isOver
}

// tellTime needs the mutex.
func (r *ChaosRun) tellTime() {
	if now := time.Now().UnixMilli(); now != r.toldTime {
		r.toldTime = now
		r.faults.tell("at", strconv.FormatInt(now, 10))
	}
}

// toJSON is for texts, and for lists and maps of them. They always have a JSON form.
func toJSON(value interface{}) string {
	text, _ := json.Marshal(value)
	return string(text)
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
	r.tellTime()
	if !mustAsk {
		f.tell("log", text)
		// A panic ends the process at once, and its last lines show why.
		_ = f.plan.lines.Flush()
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
	p := connectPlan(connection)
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
	if begun := p.ask("begin", reply[0]); len(begun) > 0 {
		voters, _ := strconv.Atoi(begun[0])
		run.Voters = slices.Clone(f.servers[:voters])
	}
	return run, nil
}

func connectPlan(connection net.Conn) *plan {
	return &plan{connection: connection, lines: bufio.NewWriter(connection), replies: bufio.NewReader(connection)}
}

// The rest of this file is about a panic in a goroutine, which ends its process.

// crashWatcher turns the text of a panic into a line for the plan.
const crashWatcher = `const text = require("node:fs").readFileSync(0, "utf8").trim();
if (text) console.log("error\t0\t" + JSON.stringify(text));`

// playWatched plays in this process. Another one outlives a panic, so that the report can name it.
func (c Chaos) playWatched(test NetworkTest, p *plan, play func(*ChaosRun)) (bool, error) {
	crashes, output, err := os.Pipe()
	if err != nil {
		return false, err
	}
	watcher := exec.Command("node", "--input-type=commonjs", "-e", crashWatcher)
	watcher.Stdin, watcher.Stdout = crashes, p.input
	if err := errors.Join(watcher.Start(), debug.SetCrashOutput(output, debug.CrashOptions{}), crashes.Close(), output.Close()); err != nil {
		return false, err
	}
	defer watcher.Wait()
	defer debug.SetCrashOutput(nil, debug.CrashOptions{})
	return c.playAll(test, p, play), nil
}

// The plan names an error by the first words of its text.
var namesPanic = regexp.MustCompile(`(?m)^[^#\n]*\berror_(panic|fatal|exit)`)

// acceptsPanic says whether these arguments of the check, or their file of expectations, name a panic or an exit.
func acceptsPanic(check []string) bool {
	for at, argument := range check {
		path, isFile := strings.CutPrefix(argument, "--expect=")
		if isFile || at > 0 && check[at-1] == "--expect" {
			// The plan reports a file that cannot be read.
			content, _ := os.ReadFile(path)
			argument = string(content)
		}
		if namesPanic.MatchString(argument) {
			return true
		}
	}
	return false
}

// A child process finds these in its environment: the call of Test that it plays, and the folder of its parent.
const childCall, childFolder = "RAFTTRACE_CHAOS_CALL", "RAFTTRACE_CHAOS_FOLDER"

// With this code, a child says that it has reported its panic itself.
const exitAfterPanic = 86

var calls = struct {
	sync.Mutex
	byTest map[string]int
}{byTest: map[string]int{}}

// nameCall gives a call of Test the same name in each process, because one test may make several.
func nameCall(test NetworkTest) string {
	calls.Lock()
	defer calls.Unlock()
	calls.byTest[test.Name()]++
	return fmt.Sprintf("%s %d", test.Name(), calls.byTest[test.Name()])
}

func (c Chaos) playAsChild(test NetworkTest, call string, play func(*ChaosRun)) {
	if call != os.Getenv(childCall) {
		return
	}
	folder := os.Getenv(childFolder)
	crashes, err := os.Create(filepath.Join(folder, "crash"))
	if err == nil {
		err = errors.Join(debug.SetCrashOutput(crashes, debug.CrashOptions{}), crashes.Close())
	}
	connection, dialError := net.Dial("unix", filepath.Join(folder, "plan"))
	if err = errors.Join(err, dialError); err != nil {
		test.Fatalf("rafttrace: %v", err)
		return
	}
	defer connection.Close()
	p := connectPlan(connection)
	p.isOfChild = true
	c.playAll(test, p, play)
	// The parent runs the rest of the test.
	if skipper, canSkip := test.(interface{ SkipNow() }); canSkip {
		skipper.SkipNow()
	}
}

// playInChildren starts this test again in a child process, and once more after each panic.
func playInChildren(test NetworkTest, call string, p *plan) (hasPlayed bool, err error) {
	for {
		end, err := playInChild(test, call, p)
		hasPlayed = hasPlayed || end.hasPlayed
		switch {
		case err != nil:
			return hasPlayed, err
		case end.isOver && end.exit != nil:
			return hasPlayed, fmt.Errorf("the test has failed in its child process: %w", end.exit)
		case end.isOver:
			return hasPlayed, nil
		case !end.hasPlayed:
			return hasPlayed, fmt.Errorf("a child process has run %s, but has not reached this call (%v)", test.Name(), end.exit)
		case end.crash != "":
			p.tellError(end.crash)
		case end.code != exitAfterPanic:
			p.tellError(fmt.Sprintf("exit: the test's process has ended with the code %d", end.code))
		}
	}
}

// childEnd is how a child process has ended.
type childEnd struct {
	// Whether it has got a run, and whether the plan has no more.
	hasPlayed, isOver bool
	exit              error
	code              int
	crash             string
}

func playInChild(test NetworkTest, call string, p *plan) (end childEnd, err error) {
	folder, err := os.MkdirTemp("", "chaos")
	if err != nil {
		return end, err
	}
	defer os.RemoveAll(folder)
	listener, err := net.Listen("unix", filepath.Join(folder, "plan"))
	if err != nil {
		return end, err
	}
	defer listener.Close()
	// A pipe would stay open in each server's process that outlives the child.
	output, err := os.Create(filepath.Join(folder, "output"))
	if err != nil {
		return end, err
	}
	defer output.Close()
	program, err := os.Executable()
	if err != nil {
		return end, err
	}
	child := exec.Command(program, listChildArguments(test.Name())...)
	child.Dir, child.Env = firstFolder, append(os.Environ(), childCall+"="+call, childFolder+"="+folder)
	child.Stdout, child.Stderr = output, os.Stderr
	if err := child.Start(); err != nil {
		return end, err
	}

	exited := make(chan error)
	go func() {
		exit := child.Wait()
		_ = listener.Close()
		exited <- exit
	}()
	if connection, err := listener.Accept(); err == nil {
		end.hasPlayed, end.isOver = relay(connection, p)
	}
	end.exit = <-exited
	crash, _ := os.ReadFile(filepath.Join(folder, "crash"))
	end.code, end.crash = child.ProcessState.ExitCode(), strings.TrimSpace(string(crash))
	return end, showOutput(test, output)
}

// A test may change its folder, and does so again in the child.
var firstFolder, _ = os.Getwd()

// listChildArguments keeps the user's flags. The counters of coverage go into the parent's folder, which adds them up.
func listChildArguments(test string) []string {
	own := []string{"-test.v=true", "-test.run=^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"}
	for _, name := range []string{"testlogfile", "bench", "fuzz", "trace", "coverprofile", "cpuprofile", "memprofile", "blockprofile", "mutexprofile"} {
		own = append(own, "-test."+name+"=")
	}
	// The last of two equal flags counts.
	flags := len(os.Args) - flag.NArg()
	if os.Args[flags-1] == "--" {
		flags--
	}
	return slices.Concat(os.Args[1:flags], own, os.Args[flags:])
}

// relay carries a child's lines. So the plan never gets half a line, and no reply is left for the next child.
func relay(child net.Conn, p *plan) (hasPlayed, isOver bool) {
	defer child.Close()
	questions := []string{"runs", "begin", "next", "send", "write", "state", "address"}
	for lines := bufio.NewReaderSize(child, 1<<16); !p.isGone; {
		line, err := lines.ReadString('\n')
		if err != nil {
			break
		}
		line = line[:len(line)-1]
		if word, _, _ := strings.Cut(line, "\t"); !slices.Contains(questions, word) {
			p.tell(line)
			continue
		}
		reply := p.ask(line)
		if line == "runs" {
			hasPlayed, isOver = hasPlayed || reply != nil, reply == nil
		}
		_, _ = io.WriteString(child, strings.Join(reply, "\t")+"\n")
	}
	return hasPlayed, isOver || p.isGone
}

var runnerLine = regexp.MustCompile(`^(=== |\s*--- (PASS|FAIL|SKIP): |(PASS|FAIL)$|coverage: )`)

// showOutput gives the test's log what the child has logged and printed.
func showOutput(test NetworkTest, output *os.File) error {
	var log io.Writer = os.Stdout
	if own, hasOwn := test.(interface{ Output() io.Writer }); hasOwn {
		log = own.Output()
	}
	text, err := os.ReadFile(output.Name())
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimRight(line, "\r\n"); !runnerLine.MatchString(line) {
			fmt.Fprintln(log, strings.TrimPrefix(line, "    "))
		}
	}
	return err
}
