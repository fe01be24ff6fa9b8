/** Each place of docs/chaos.md in which a Raft in Go can have an error. */
import type { ErrorRow } from "./row.ts";

// All rows have the same program, so that Go compiles it once.
const PROGRAM = `package cases

import (
	"errors"
	"os"
	"testing"
	"time"

	"cases/rafttrace"
)

func TestChaos(t *testing.T) {
	planted := errors.New("the planted bug")
	chaos := rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: 10 * time.Millisecond, Together: 2}
	chaos.Test(t, func(run *rafttrace.ChaosRun) {
		step := run.Next()
		switch os.Getenv("PLACE") {
		case "the test's own step":
			panic(planted)
		case "a goroutine":
			go func() { panic(planted) }()
			select {}
		case "a called server":
			node := run.Network.Start(step.Server)
			for run.Next() != nil {
				node.Wrap("n2", func(string, interface{}, interface{}) bool { panic(planted) })("Ping", &struct{}{}, &struct{}{})
			}
		case "an error, reported":
			run.Report(planted)
		case "t.Error":
			t.Error(planted)
		case "t.Fatal":
			t.Fatal(planted)
		case "a step that blocks":
			select {}
		}
		for run.Next() != nil {
		}
	})
}
`;

function toRow(place: string, says?: RegExp, env: Record<string, string> = {}): ErrorRow {
  return {
    name: `Go: ${place}`,
    needs: ["go", "version"],
    files: { "chaos_test.go": PROGRAM },
    commands: ["go test -trimpath -vet=off ."],
    env: { PLACE: place, LOCKSTEP_SEEDS: "1-2", ...env },
    ...(says && { says }),
  };
}

const BY_THE_TEST = /^(?=.*the planted bug)(?=.*the test has reported an error)/s;

export const GO: readonly ErrorRow[] = [
  toRow("the test's own step"),
  toRow("an error, reported"),
  // A late request is delivered by a goroutine of its own, whose panic ends the process.
  toRow("a called server", /panic: the planted bug/),
  toRow("a goroutine", /panic: the planted bug.*The chaos test failed.*LOCKSTEP_SEEDS=1/s),
  toRow("t.Error", BY_THE_TEST),
  toRow("t.Fatal", BY_THE_TEST),
  toRow(
    "a step that blocks",
    /was blocked (in the step "start n\d"|before its first step) for 3 seconds.*The check of its traces says/s,
    { LOCKSTEP_STEP_SECONDS: "3" },
  ),
];
