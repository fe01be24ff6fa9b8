package main

import (
	"cases/rafttrace"
	"log"
	"os"
)

type test struct{}

func (test) Helper()                                   {}
func (test) Fatalf(format string, args ...interface{}) { log.Fatalf(format, args...) }

func main() {
	if os.Args[1] == "reject" {
		rafttrace.CheckWithoutAssumptions(test{}, "trace.ndjson")
	} else {
		rafttrace.CheckCertified(test{}, "trace.ndjson")
	}
}
