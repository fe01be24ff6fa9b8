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
	script = flag.String("script", "", "nonvoter or nonvoter-control: follow that script in place of random crashes and partitions")
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func runOne(*testing.T) {
	path, counts := filepath.Join(*out, fmt.Sprintf("run-%03d.ndjson", *only)), map[string]int{}
	if *wire {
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
		testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{test}, nil, nil)
	}
	// Each run has its own process, because the library may panic.
	total := map[string]int{}
	for run := *first; run < *first+*runs; run++ {
		child := exec.Command(os.Args[0], append(os.Args[1:], "-only", fmt.Sprint(run))...)
		child.Env = append(os.Environ(), "GOMAXPROCS=1")
		counts := map[string]int{}
		if printed, err := child.Output(); err != nil {
			fmt.Fprintf(os.Stderr, "run %d: %.200s\n", run, err.(*exec.ExitError).Stderr)
			counts["panic"]++
		} else {
			must(json.Unmarshal(printed, &counts))
		}
		for what, count := range counts {
			total[what] += count
		}
	}
	must(json.NewEncoder(os.Stdout).Encode(total))
}
