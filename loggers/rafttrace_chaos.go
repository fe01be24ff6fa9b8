// This file has the chaos test: it runs your Raft under faults, and gives the traces to `lockstep check`.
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
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/ioutil"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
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
	// The seeds are 1 to this number, or to 12. LOCKSTEP_SEEDS=7 or LOCKSTEP_SEEDS=1-500 replaces them.
	Runs int
	// The further steps that the test can take: "compact", "read" and "members".
	Offers []string
	// Of five servers, or n1 to n5. A run uses the first three, four or five.
	Names []string
	// More fields for the header of each trace.
	Header Header
	// More arguments for `lockstep check`, such as "--expect", "known.txt".
	Check []string
}

// ChaosStep is what the test does next. "propose" has a Command. "add" and "remove" have a Member.
type ChaosStep struct{ Kind, Server, Command, Member string }

// ErrWriteFailed is the error of BeforeWrite.
var ErrWriteFailed = errors.New("rafttrace: the chaos test has failed a write")

// ChaosRun is one cluster under the faults of one seed. Any goroutine may call its methods.
type ChaosRun struct {
	Seed    int
	Servers []string
	// It logs and disturbs the calls. Call its Start at each start of a server.
	Network *Network

	wait        time.Duration
	mutex       sync.Mutex
	plan        *chaosPlan
	failure     error
	hasTakenAll bool
}

// Test calls play for each seed, and checks the traces. It fails the test unless all is well.
func (c Chaos) Test(test NetworkTest, play func(*ChaosRun)) {
	test.Helper()
	if err := c.test(test, play); err != nil {
		test.Fatalf("The chaos test failed.\n%v", err)
	}
}

func (c Chaos) test(test NetworkTest, play func(*ChaosRun)) error {
	first, last, err := c.prepare()
	if err != nil {
		return err
	}
	traces, _ := placeOf(test)
	if err := os.MkdirAll(traces, 0o755); err != nil {
		return err
	}
	folder, err := ioutil.TempDir(traces, "chaos-")
	if err != nil {
		return err
	}
	again := func(seed int) string { return fmt.Sprintf("LOCKSTEP_SEEDS=%d go test -run '^%s$'", seed, test.Name()) }
	commits, problem, redSeed, hadFailed := 0, "", first, test.Failed()
	hasNetwork, hasStorage, count := false, false, last-first+1
	for seed := first; seed <= last && problem == ""; seed++ {
		// A panic ends the process, so this is the last chance to name the seed.
		fmt.Printf("chaos: %s writes to %s\n", again(seed), folder)
		seen, err := c.playSeed(folder, seed, play)
		hasNetwork, hasStorage = hasNetwork || seen.hasNetwork, hasStorage || seen.hasStorage
		if err == nil && test.Failed() && !hadFailed {
			err = errors.New("the test has reported it")
		}
		if err != nil {
			problem, redSeed = fmt.Sprintf("The run with seed %d had an error: %v\n", seed, err), seed
		} else if seen.hasCommitted {
			commits++
		}
	}
	hadError := problem != ""
	switch {
	case hadError:
	case commits == 0:
		problem = "No run committed after the healing. Log the applied commands, and let a wait be long enough.\n"
	case 4*commits < count:
		problem = fmt.Sprintf("Only %d of %d runs committed after the healing. Your Raft may get stuck, or a wait is too short for this machine.\n", commits, count)
	case !hasNetwork:
		problem = "No message has met the network's faults. Wrap each call with the node that run.Network.Start gives.\n"
	}

	arguments := append(append([]string{findLockstep(), "check"}, c.Check...), "--report=json="+folder+".json", folder)
	report, err := exec.Command("node", arguments...).Output()
	if ended, isExit := err.(*exec.ExitError); isExit && len(report) == 0 {
		report = ended.Stderr
	} else if err != nil && !isExit {
		report = []byte(err.Error())
	}
	if named := regexp.MustCompile(`/seed-(\d+)[^/]*$`).FindStringSubmatch(takeFirstRed(folder + ".json")); named != nil && !hadError {
		redSeed, _ = strconv.Atoi(named[1])
	}
	if err != nil || problem != "" {
		return fmt.Errorf("%s%s\nThe traces and their steps are in %s\nA seed fixes the plan, but not the threads, so a failure may need several tries.\nTo run this seed again: %s", problem, report, folder, again(redSeed))
	}
	fmt.Printf("%schaos: %d of %d runs committed after the healing\n", report, commits, count)
	if c.Links == Ordered {
		fmt.Println("chaos: no message was repeated or overtaken, because the links are ordered")
	}
	if !hasStorage {
		fmt.Println("chaos: no write could fail, because nothing calls BeforeWrite")
	}
	if os.Getenv("LOCKSTEP_TRACES") != "" {
		return nil
	}
	return os.RemoveAll(folder)
}

// takeFirstRed removes a JSON report, and gives the name of the trace that the text report explains first.
// That is empty if no trace is red, or if the check could not start.
func takeFirstRed(file string) string {
	var report struct{ FirstRed string }
	text, _ := ioutil.ReadFile(file)
	_ = json.Unmarshal(text, &report)
	_ = os.Remove(file)
	return report.FirstRed
}

// prepare checks the options, adds the defaults, and gives the seeds.
func (c *Chaos) prepare() (first, last int, err error) {
	if c.Names == nil {
		c.Names = []string{"n1", "n2", "n3", "n4", "n5"}
	}
	if c.Runs == 0 {
		c.Runs = 12
	}
	seeds := os.Getenv("LOCKSTEP_SEEDS")
	if seeds == "" {
		seeds = fmt.Sprintf("1-%d", c.Runs)
	}
	if regexp.MustCompile(`^[1-9]\d{0,8}(-[1-9]\d{0,8})?$`).MatchString(seeds) {
		ends := strings.Split(seeds, "-")
		first, _ = strconv.Atoi(ends[0])
		last, _ = strconv.Atoi(ends[len(ends)-1])
	}
	names := map[string]bool{}
	for _, name := range c.Names {
		names[name] = true
	}
	switch {
	case c.Links != Ordered && c.Links != Unordered:
		err = errors.New("set Links to Ordered or Unordered: does each link keep its order, as one TCP connection does?")
	case c.ElectionTimeout < time.Millisecond:
		err = errors.New("ElectionTimeout is less than 1 ms: give a duration, such as 50*time.Millisecond")
	case len(c.Names) != 5 || len(names) != 5:
		err = fmt.Errorf("Names is %v: give five different names", c.Names)
	case first == 0 || last < first:
		err = fmt.Errorf("the seeds are %s: ask for at least one run, or set LOCKSTEP_SEEDS to 7 or 1-500", seeds)
	case findLockstep() == "":
		err = errors.New("lockstep.mjs was not found: put it into your repository, or set LOCKSTEP to its path")
	}
	for _, offer := range c.Offers {
		if !contains([]string{"compact", "read", "members"}, offer) {
			err = fmt.Errorf(`Offers has %q: give some of "compact", "read" and "members"`, offer)
		}
	}
	return first, last, err
}

// chaosSeen says what has happened in a run.
type chaosSeen struct{ hasCommitted, hasNetwork, hasStorage bool }

func (c Chaos) playSeed(folder string, seed int, play func(*ChaosRun)) (seen chaosSeen, err error) {
	path := filepath.Join(folder, fmt.Sprintf("seed-%d", seed))
	steps, err := os.Create(path + ".steps")
	if err != nil {
		return seen, err
	}
	defer steps.Close()
	fmt.Fprintln(steps, "lockstep chaos steps")
	plan := newChaosPlan(seed, c.Names, c.Links == Ordered, c.Offers, func(text string) {
		// The size of the trace lets `lockstep check` put the step between the right lines.
		if file, err := os.Stat(path + ".ndjson"); err == nil {
			fmt.Fprintln(steps, file.Size(), text)
		}
	})
	header := Header{}
	if contains(c.Offers, "members") {
		header["votersChange"] = true
	}
	trace, err := OpenWire(path+".ndjson", plan.names, "", header, c.Header)
	if err != nil {
		return seen, err
	}
	run := &ChaosRun{Seed: seed, Servers: append([]string{}, plan.names...), Network: NewNetwork(trace), wait: c.ElectionTimeout / 10, plan: plan}
	run.Network.director, run.Network.timeout = run, c.ElectionTimeout
	play(run)
	run.Report(run.Network.Close())
	run.mutex.Lock()
	defer run.mutex.Unlock()
	if run.failure == nil && !run.hasTakenAll {
		return seen, errors.New("the test has not taken all steps")
	}
	return plan.chaosSeen, run.failure
}

// Next gives the next step, or nil after the last. Finish each before you ask for the next.
func (r *ChaosRun) Next() *ChaosStep {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	step := r.plan.next()
	r.hasTakenAll = step == nil
	return step
}

// BeforeWrite is for each write to the storage. It may return ErrWriteFailed, and stop the server there.
// With mayFail, it may also fail only this write. Use that if your Raft handles such an error.
func (r *ChaosRun) BeforeWrite(server interface{}, mayFail bool) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if index := r.find(fmt.Sprint(server)); index >= 0 && !r.plan.allowsWrite(index, mayFail) {
		return ErrWriteFailed
	}
	return nil
}

// Report fails the test with an error of the Raft. It ignores nil and ErrWriteFailed.
func (r *ChaosRun) Report(err error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.failure == nil && !errors.Is(err, ErrWriteFailed) {
		r.failure = err
	}
}

func (r *ChaosRun) find(server string) int {
	index := r.plan.indexOf(server)
	if index < 0 && r.failure == nil {
		r.failure = fmt.Errorf("%s is not among the servers of this run, %v: see the option Names", server, r.Servers)
	}
	return index
}

func (r *ChaosRun) noteLine(server, event string, text []byte) bool {
	var fields map[string]interface{}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	// The check rejects a line that is no object.
	_ = decoder.Decode(&fields)
	number := func(name string) int64 {
		value, _ := strconv.ParseInt(fmt.Sprint(fieldOf(fields, name)), 10, 64)
		return value
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	index, kind := r.find(server), plainName(fmt.Sprint(fields["type"]))
	if event == "applied" {
		r.plan.noteApplied(number("index"))
		return true
	}
	if index < 0 || r.plan.hasCrashed[index] {
		return false
	}
	if fieldOf(fields, "success") == false && !r.plan.allowsRejection(index) {
		return false
	}
	// A pre-vote has a term that nobody is in.
	if fieldOf(fields, "prevote") != true && !strings.Contains(kind, "prevote") {
		r.plan.noteSent(index, number("term"), kind == "appendentriesrequest")
	}
	return true
}

func (r *ChaosRun) chooseDelays(from, to string) (delays []time.Duration) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	sender, receiver := r.find(from), r.find(to)
	if sender < 0 || receiver < 0 {
		return nil
	}
	for _, waits := range r.plan.chooseDelays(sender, receiver) {
		if r.plan.isOrdered {
			// Another goroutine could overtake one that sleeps.
			waits = 0
		}
		delays = append(delays, time.Duration(waits)*r.wait)
	}
	return delays
}

func (r *ChaosRun) reorders() bool { return !r.plan.isOrdered }

// Time is counted in waits. Ten of them are one election timeout.
const chaosHealing, chaosLastProposals, chaosGivingUp = 400, 440, 700

var chaosDelays = []int{1, 1, 2, 4, 8, 15, 25, 40}

// chaosPlan chooses all faults, as a pure function of the seed and the calls. It is the same in each language.
// Servers are numbers from 0, and rates are percentages.
type chaosPlan struct {
	names, offers []string
	all           []int
	isOrdered     bool
	log           func(string)
	// Goroutines decide the order of messages and writes. With one generator, that would change all steps.
	steps, network, disk chaosRandom
	// Some runs spare the leader, because only a long term has late messages of the same term.
	sparesLeader bool
	rates        struct{ propose, bounce, ambush, contest, loss, copy, late, write, offer int }

	now, phaseEnd, starting int
	queue                   []ChaosStep
	isOver                  bool
	chaosSeen
	// The first is as the queued steps leave it. The second is as the test has it now.
	willRun, runs                                 [5]bool
	hasFailedWrite                                [5]bool
	hasCrashed, hasWritten, isRemoved, hasNewTerm [5]bool
	silentUntil                                   [5]int
	terms                                         [5]int64
	highestTerm, leaderTerm                       int64
	leader, burst, commands                       int
	cut                                           [5][5]bool
	lastDue                                       [5][5]int
	applied, appliedBefore                        int64
}

func newChaosPlan(seed int, names []string, isOrdered bool, offers []string, log func(string)) *chaosPlan {
	size, state := 3+(seed-1)%3, 3*chaosRandom(seed)
	p := &chaosPlan{names: names[:size], all: []int{0, 1, 2, 3, 4}[:size], offers: offers, isOrdered: isOrdered, log: log}
	p.steps, p.network, p.disk = state, state+1, state+2
	p.phaseEnd, p.starting, p.leaderTerm, p.applied, p.appliedBefore = 20, -1, -1, -1, 1<<63-1
	pick := p.steps.pick
	p.sparesLeader = p.steps.happens(25)
	p.rates.propose, p.rates.bounce = pick(5, 15, 40), pick(0, 10, 40)
	p.rates.ambush, p.rates.contest = pick(0, 30, 60), pick(0, 20, 50)
	p.rates.loss, p.rates.copy = pick(0, 0, 3, 10), pick(3, 10, 20)
	if isOrdered {
		p.rates.late = pick(0, 1, 3)
	} else {
		p.rates.late = pick(0, 3, 10, 20)
	}
	p.rates.write, p.rates.offer = pick(0, 1, 1, 4), pick(2, 5, 15)
	return p
}

func (p *chaosPlan) next() *ChaosStep {
	p.starting = -1
	if len(p.queue) == 0 && !p.isOver {
		p.planUntilWait()
	}
	if len(p.queue) == 0 {
		return nil
	}
	step := p.queue[0]
	p.queue = p.queue[1:]
	switch server := p.indexOf(step.Server); step.Kind {
	case "wait":
		p.now++
		return &step
	case "start":
		p.runs[server], p.hasCrashed[server], p.starting = true, false, server
	case "stop":
		p.runs[server] = false
	}
	if what := step.Command + step.Member; what != "" {
		p.log(step.Kind + " " + what + " at " + step.Server)
	} else {
		p.log(step.Kind + " " + step.Server)
	}
	return &step
}

func (p *chaosPlan) indexOf(name string) int {
	for server, each := range p.names {
		if each == name {
			return server
		}
	}
	return -1
}

func (p *chaosPlan) isReachable(server int) bool {
	return p.runs[server] && !p.hasCrashed[server] && server != p.starting
}

// noteSent often cuts off a new leader at once. It also cuts off new candidates, so that a rival gets the same term.
func (p *chaosPlan) noteSent(server int, term int64, isLeader bool) {
	isNewCandidate, isNewLeader := term > p.highestTerm, isLeader && term > p.leaderTerm
	p.hasWritten[server] = false
	if isNewCandidate {
		p.highestTerm = term
	}
	if term > p.terms[server] {
		p.terms[server], p.hasNewTerm[server] = term, true
	}
	rate := p.rates.contest
	if isNewLeader {
		p.leader, p.leaderTerm, rate = server, term, p.rates.ambush
	}
	random := &p.network
	if p.now >= chaosHealing || p.sparesLeader || !isNewLeader && !isNewCandidate || !random.happens(rate) {
		return
	}
	other, shape, side := p.chooseOther(server, random), 0, []int{server}
	if isNewLeader {
		shape = random.below(3)
	}
	if shape == 1 && len(p.all) > 3 {
		side = append(side, other)
	}
	p.split(side, false)
	if shape == 0 {
		p.cut[server][other] = false
		p.log("let " + p.names[server] + " reach " + p.names[other])
	}
	p.phaseEnd, p.burst = p.now+15+random.below(20), 0
	if isNewLeader {
		p.burst = random.below(5)
	}
}

func (p *chaosPlan) noteApplied(index int64) {
	if index > p.applied {
		p.applied = index
	}
	p.hasCommitted = p.applied > p.appliedBefore
}

// chooseDelays says for each copy of a message that arrives: after how many waits.
func (p *chaosPlan) chooseDelays(sender, receiver int) []int {
	p.hasNetwork = true
	random, isFaulty, delay := &p.network, p.now < chaosHealing, 0
	if !p.runs[sender] || p.hasCrashed[sender] || !p.isReachable(receiver) {
		return nil
	}
	if sender == receiver {
		return []int{0}
	}
	if isFaulty && (p.cut[sender][receiver] || random.happens(p.rates.loss)) {
		return nil
	}
	if isFaulty && random.happens(p.rates.late) {
		delay = random.pick(chaosDelays...)
	}
	if p.isOrdered {
		if p.now+delay > p.lastDue[sender][receiver] {
			p.lastDue[sender][receiver] = p.now + delay
		}
		return []int{p.lastDue[sender][receiver] - p.now}
	}
	if isFaulty && random.happens(p.rates.copy) {
		return []int{delay, random.pick(chaosDelays...)}
	}
	return []int{delay}
}

// allowsWrite fails a write more often if it follows another one, with no message between them.
func (p *chaosPlan) allowsWrite(server int, mayFail bool) bool {
	p.hasStorage = true
	if !p.isReachable(server) || p.now >= chaosHealing {
		return !p.hasCrashed[server]
	}
	rate := p.rates.write
	if p.hasWritten[server] {
		rate *= 5
	}
	p.hasWritten[server] = true
	if !p.disk.happens(rate) {
		return true
	}
	p.log("fail a write of " + p.names[server])
	if !mayFail || p.disk.happens(30) {
		p.hasCrashed[server] = true
		p.log("crash " + p.names[server])
		return false
	}
	p.hasFailedWrite[server], p.silentUntil[server] = true, p.now+10
	// The leader's next request would repair what the failure has left.
	if server != p.leader && !p.sparesLeader && p.disk.happens(70) {
		p.split([]int{p.leader}, false)
		p.phaseEnd = p.now + 35
	}
	return false
}

// allowsRejection is false after a failed write, because that would look like lost entries: once, and
// within an election timeout. A server that has really lost entries rejects later requests too.
func (p *chaosPlan) allowsRejection(server int) bool {
	isAllowed := !p.hasFailedWrite[server] && p.now >= p.silentUntil[server]
	p.hasFailedWrite[server] = false
	return isAllowed
}

func (p *chaosPlan) planUntilWait() {
	p.restart(p.filter(func(server int) bool { return p.hasCrashed[server] })...)
	switch {
	case p.now == 0 || p.now == chaosHealing:
		if p.now == chaosHealing {
			p.split(nil, false)
		}
		p.setRunning(true, p.all...)
	case p.now < chaosHealing:
		p.planFaults()
	case p.hasCommitted && p.now%20 == 0 || p.now == chaosGivingUp:
		p.setRunning(false, p.all...)
		p.isOver = true
		return
	case p.now >= chaosLastProposals && p.now%20 == 0:
		if p.now == chaosLastProposals {
			p.appliedBefore = p.applied
		}
		for _, server := range p.all {
			p.propose(server)
		}
	}
	p.queue = append(p.queue, ChaosStep{Kind: "wait"})
}

func (p *chaosPlan) planFaults() {
	random := &p.steps
	if p.now >= p.phaseEnd {
		p.beginPhase()
	}
	// A server that has just shown a new term may just have voted.
	for _, server := range p.all {
		if p.hasNewTerm[server] && p.willRun[server] && random.happens(p.rates.bounce) {
			p.restart(server)
		}
		p.hasNewTerm[server] = false
	}
	if p.burst > 0 {
		p.burst--
		p.propose(p.leader)
	}
	if random.happens(p.rates.propose) {
		p.propose(p.chooseServer())
	}
	for _, kind := range []string{"compact", "read"} {
		if contains(p.offers, kind) && random.happens(p.rates.offer) {
			p.ask(p.chooseServer(), ChaosStep{Kind: kind})
		}
	}
	if contains(p.offers, "members") && random.happens(3) {
		// The first two servers stay, because a single voter sends no messages that could be checked.
		member, kind := 2+random.below(len(p.all)-2), "remove"
		if p.isRemoved[member] {
			kind = "add"
		}
		p.isRemoved[member] = !p.isRemoved[member]
		p.ask(p.leader, ChaosStep{Kind: kind, Member: p.names[member]})
	}
}

func (p *chaosPlan) beginPhase() {
	random := &p.steps
	p.phaseEnd = p.now + 5 + random.below(30)
	p.setRunning(true, p.filter(func(int) bool { return random.happens(80) })...)
	p.split(nil, false)
	faults := []string{"none", "none", "isolate", "isolate", "deafen", "split", "stop", "restartAll"}
	if p.sparesLeader {
		faults = []string{"none", "stopFollower"}
	}
	switch fault := faults[random.below(len(faults))]; fault {
	case "isolate", "deafen":
		p.split([]int{p.chooseServer()}, fault == "deafen")
		p.burst = random.below(5)
	case "split":
		p.split(p.filter(func(int) bool { return random.happens(50) }), false)
	case "stop":
		p.setRunning(false, p.chooseServer())
	case "stopFollower":
		p.setRunning(false, p.chooseOther(p.leader, random))
	case "restartAll":
		p.restart(p.all...)
	}
}

// split cuts the links between this side and the others, or only those that lead to it. All others heal.
func (p *chaosPlan) split(side []int, isOneWay bool) {
	var whole [5][5]bool
	var isInside [5]bool
	var names []string
	for _, server := range side {
		isInside[server], names = true, append(names, p.names[server])
	}
	wasCut := p.cut != whole
	for _, from := range p.all {
		for _, to := range p.all {
			p.cut[from][to] = isInside[from] != isInside[to] && (isInside[to] || !isOneWay)
		}
	}
	switch {
	case p.cut != whole && isOneWay:
		p.log("let nothing reach " + strings.Join(names, " "))
	case p.cut != whole:
		p.log("cut off " + strings.Join(names, " "))
	case wasCut:
		p.log("heal the network")
	}
}

func (p *chaosPlan) filter(fits func(server int) bool) (servers []int) {
	for _, server := range p.all {
		if fits(server) {
			servers = append(servers, server)
		}
	}
	return servers
}

func (p *chaosPlan) chooseServer() int {
	if p.steps.happens(50) {
		return p.leader
	}
	return p.steps.below(len(p.all))
}

func (p *chaosPlan) chooseOther(server int, random *chaosRandom) int {
	return (server + 1 + random.below(len(p.all)-1)) % len(p.all)
}

func (p *chaosPlan) restart(servers ...int) {
	p.setRunning(false, servers...)
	p.setRunning(true, servers...)
}

func (p *chaosPlan) setRunning(runs bool, servers ...int) {
	kind := "stop"
	if runs {
		kind = "start"
	}
	for _, server := range servers {
		if p.willRun[server] != runs {
			p.willRun[server] = runs
			p.queue = append(p.queue, ChaosStep{Kind: kind, Server: p.names[server]})
		}
	}
}

func (p *chaosPlan) propose(server int) {
	p.commands++
	p.ask(server, ChaosStep{Kind: "propose", Command: fmt.Sprintf("c%d", p.commands)})
}

func (p *chaosPlan) ask(server int, step ChaosStep) {
	if p.willRun[server] {
		step.Server = p.names[server]
		p.queue = append(p.queue, step)
	}
}

// chaosRandom is SplitMix with 32 bits, which each language can compute exactly.
type chaosRandom uint32

func (r *chaosRandom) below(count int) int {
	*r += 0x9e3779b9
	bits := uint32(*r)
	bits = (bits ^ bits>>16) * 0x21f0aaad
	bits = (bits ^ bits>>15) * 0x735a2d97
	return int((bits ^ bits>>15) % uint32(count))
}

func (r *chaosRandom) happens(percent int) bool { return r.below(100) < percent }

func (r *chaosRandom) pick(choices ...int) int { return choices[r.below(len(choices))] }
