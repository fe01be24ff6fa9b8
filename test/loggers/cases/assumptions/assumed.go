package main

import (
	"cases/rafttrace"
	"log"
)

type test struct{}

func (test) Helper()                                   {}
func (test) Fatalf(format string, args ...interface{}) { log.Fatalf(format, args...) }

func main() {
	rafttrace.Check(test{}, "trace.ndjson")
}
