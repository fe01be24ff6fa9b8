/** Each place of docs/chaos.md in which a Raft in Go can have an error. */
import { BLOCKED, type ErrorRow, ONLY_STOPS } from "./row.ts";

// All rows have the same program, so that Go compiles it once.
const PROGRAM = `package cases

import (
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"cases/rafttrace"
)

func TestChaos(t *testing.T) {
	planted := errors.New("the planted bug")
	chaos := rafttrace.Chaos{Links: rafttrace.Unordered, ElectionTimeout: 10 * time.Millisecond, Together: 2}
	if os.Getenv("CHILD") != "" {
		chaos.Check = []string{"--expect", "other.txt"}
	}
	chaos.Test(t, func(run *rafttrace.ChaosRun) {
		step := run.Next()
		afterFailedWrite := func(wrap func(error) error) {
			for ; step != nil; step = run.Next() {
				if step.Kind == "wait" {
					if err := run.BeforeWrite("n1", false); err != nil {
						fmt.Println("a write has failed")
						run.Report(wrap(err))
					}
				}
			}
		}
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
		case "an error beside a failed write":
			afterFailedWrite(func(err error) error { return fmt.Errorf("stop: %w", errors.Join(err, planted)) })
		case "no Raft, and a wrapped failed write":
			afterFailedWrite(func(err error) error { return errors.Join(fmt.Errorf("no room: %w", err), err) })
		case "an exit":
			os.Exit(3)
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

const OTHER_PANIC = "* error_panic_another_bug # a known bug";

function toRow(place: string, says?: RegExp, env: Record<string, string> = {}): ErrorRow {
  return {
    name: `Go${env.CHILD ? ", in a child process" : ""}: ${place}`,
    needs: ["go", "version"],
    files: { "chaos_test.go": PROGRAM, "other.txt": OTHER_PANIC },
    commands: ["go test -trimpath -vet=off ."],
    env: { PLACE: place, LOCKSTEP_SEEDS: "1-2", ...env },
    ...(says && { says }),
  };
}

const BY_THE_TEST = /^(?=.*the planted bug)(?=.*the test has reported an error)/s;

/** If another panic is expected, the runs play in a child process. */
const CHILD = { CHILD: "1" };

export const GO: readonly ErrorRow[] = [
  toRow("the test's own step"),
  toRow("an error, reported"),
  toRow("an error beside a failed write"),
  toRow("no Raft, and a wrapped failed write", ONLY_STOPS),
  toRow("a called server"),
  toRow("a goroutine"),
  toRow("t.Error", BY_THE_TEST),
  toRow("t.Fatal", BY_THE_TEST),
  toRow("a step that blocks", BLOCKED.says, BLOCKED.env),
  toRow("the test's own step", undefined, CHILD),
  toRow("a goroutine", undefined, CHILD),
  toRow("t.Fatal", BY_THE_TEST, CHILD),
  toRow("an exit", /The chaos test failed.*has ended with the code 3/s, CHILD),
  toRow("a step that blocks", BLOCKED.says, { ...CHILD, ...BLOCKED.env }),
];
