// Runs clusters of hashicorp/raft under random faults, and logs a line for each handler with the logger
// that lockstep trace-logger prints. With -wire it logs only the messages. See README.md.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"testing/synctest"
)

var (
	out    = flag.String("out", "traces", "the folder for the traces")
	runs   = flag.Int("runs", 200, "how many runs; the members change in every second one")
	first  = flag.Int("seed", 1, "the number of the first run, which is its seed")
	only   = flag.Int("only", 0, "make only the run with this number")
	lines  = flag.Int("lines", 1000, "how many lines a trace has")
	verify = flag.Bool("verify", false, "serve reads with VerifyLeader, and not each with a barrier")
	wire   = flag.Bool("wire", false, "let the library's goroutines run freely, and log a wire trace")
	suite  = flag.Bool("suite", false, "as -wire, but on the real clock, and recorded as the tests of a suite are")
	churn  = flag.Bool("churn", false, "with -suite: change the members in every second run, and not in every tenth")
	expose = flag.String("expose", "", "failed-truncation: let the write after each truncation of a log fail")
	script = flag.String("script", "", "nonvoter or nonvoter-control: follow that script in place of random crashes and partitions")
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func runOne(t *testing.T) {
	path, counts := filepath.Join(*out, fmt.Sprintf("run-%03d.ndjson", *only)), map[string]int{}
	if *suite {
		counts = runAsTest(t, *only)
	} else if *wire {
		counts = runOnWire(path, *only)
	} else {
		c := &cluster{Rand: rand.New(rand.NewSource(int64(*only))), counts: counts, membersChange: *only%2 == 0}
		switch *script {
		case "":
			c.run(path)
		case "nonvoter", "nonvoter-control":
			c.runNonvoter(path, *script == "nonvoter-control")
		default:
			panic("-script takes nonvoter or nonvoter-control")
		}
	}
	must(json.NewEncoder(os.Stdout).Encode(counts))
	os.Exit(0)
}

func main() {
	flag.Parse()
	must(os.MkdirAll(*out, 0o755))
	if *only > 0 {
		// synctest gives the library a virtual clock, and tells when all its goroutines wait. It needs a test.
		test := testing.InternalTest{Name: "run", F: func(t *testing.T) { synctest.Test(t, runOne) }}
		if *suite {
			test.F = runOne
		}
		testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{test}, nil, nil)
	}
	must(json.NewEncoder(os.Stdout).Encode(runAll()))
}

// runAll gives each run its own process, because the library may panic. Runs on the real clock mostly wait,
// so many of them go on at a time.
func runAll() map[string]int {
	places := make(chan struct{}, 1)
	if *suite {
		places = make(chan struct{}, 8)
	}
	results := make(chan map[string]int)
	go func() {
		for run := *first; run < *first+*runs; run++ {
			places <- struct{}{}
			go func() { results <- runInChild(run); <-places }()
		}
	}()
	total := map[string]int{}
	for range *runs {
		for what, count := range <-results {
			total[what] += count
		}
	}
	return total
}

func runInChild(run int) (counts map[string]int) {
	child := exec.Command(os.Args[0], append(os.Args[1:], "-only", fmt.Sprint(run))...)
	child.Env = append(os.Environ(), "GOMAXPROCS=1")
	if *suite {
		child.Env = append(os.Environ(), "LOCKSTEP_TRACES="+*out)
	}
	printed, err := child.Output()
	if err == nil {
		must(json.Unmarshal(printed, &counts))
		return counts
	}
	fmt.Fprintf(os.Stderr, "run %d: %.200s\n", run, err.(*exec.ExitError).Stderr)
	if *suite {
		// A test writes its header at its end, so this file is no trace.
		os.Remove(filepath.Join(*out, fmt.Sprintf("run_%03d.ndjson", run)))
	}
	return map[string]int{"panic": 1}
}
