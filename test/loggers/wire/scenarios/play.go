// Makes the calls that script.txt lists. scenarios.costly.test.ts describes them.
package main

import (
	"cases/rafttrace"
	"io/ioutil"
	"strconv"
	"strings"
)

type fields = map[string]interface{}

type Put struct{ Key string }

type Position struct {
	Epoch  int `json:"epoch"`
	Offset int `json:"offset"`
}

type Entry struct {
	Term      int         `json:"term"`
	Operation interface{} `json:"operation"`
}

func logWrites(file string) error {
	both := []string{"a", "b"}
	own, err := rafttrace.OpenWire(file, both, "", rafttrace.Header{"stores": []string{"term", "vote", "entries", "snapshots"}})
	if err != nil {
		return err
	}
	for _, write := range [][]rafttrace.Change{
		{rafttrace.StoredTerm(2), rafttrace.StoredVote("a"), rafttrace.StoredVoteTerm(2)},
		{rafttrace.StoredEntries(1, 1, 1), rafttrace.DeletedFrom(2)},
		{rafttrace.StoredEntries(2, 2).WithVoters(both)},
		{rafttrace.StoredSnapshot(2, 2).WithVoters(both)},
	} {
		if err := own.Stored("a", write...); err != nil {
			return err
		}
	}
	return own.Close()
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func number(text string) int {
	value, _ := strconv.Atoi(text)
	return value
}

func names(text string) []string {
	return strings.FieldsFunc(text, func(letter rune) bool { return letter == ',' })
}

func buildMessage(kind string, term, index int, command string) fields {
	switch kind {
	case "ask":
		return fields{"type": "RequestVoteRequest", "term": term, "lastLogIndex": 0, "lastLogTerm": 0}
	case "vote":
		return fields{"type": "RequestVoteResponse", "term": term, "voteGranted": true}
	case "ack":
		return fields{"type": "AppendEntriesResponse", "term": term, "success": true, "matchIndex": index}
	}
	message := fields{"type": "AppendEntriesRequest", "term": term, "prevLogIndex": index, "prevLogTerm": 0, "leaderCommit": 0}
	if index > 0 {
		message["prevLogTerm"] = term
	}
	message["entries"] = []fields{{"term": term, "command": command}}
	return message
}

func main() {
	script, err := ioutil.ReadFile("script.txt")
	must(err)
	var wire *rafttrace.WireTrace
	var handlers *rafttrace.Trace
	for _, line := range strings.Split(string(script), "\n") {
		words := strings.Split(line, "\t")
		call, a, b, c, d, e, f := words[0], words[1], words[2], words[3], words[4], words[5], words[6]
		more := rafttrace.Header{}
		if d != "" {
			more["firstIndex"] = number(d)
		}
		switch call {
		case "wire":
			wire, err = rafttrace.OpenWire(a, names(b), c, more)
		case "handlers":
			wire = nil
			handlers, err = rafttrace.Open(a, names(b), c, more)
		case "sent":
			err = wire.Sent(a, rafttrace.To(b, buildMessage(c, number(d), number(e), f)))
		case "received":
			err = wire.Received(a, rafttrace.From(b, buildMessage(c, number(d), number(e), f)))
		case "applied":
			err = wire.Applied(a, number(b), c)
		case "writes":
			err = logWrites(a)
		case "restarted":
			_, err = wire.Restarted(a)
		case "endSetUp":
			if wire != nil {
				err = wire.EndSetUp(names(a)...)
			} else {
				err = handlers.EndSetUp(names(a)...)
			}
		case "beginForced":
			err = wire.BeginForced()
		case "endForced":
			err = wire.EndForced(names(a)...)
		case "call":
			log := []fields{}
			if e != "" {
				log = append(log, fields{"term": 1, "command": e})
			}
			err = handlers.Call(a, rafttrace.State{CurrentTerm: number(b), Role: c, VotedFor: d, Log: log})
		case "object":
			entry := Entry{1, Put{"k"}}
			for _, message := range []fields{{"entries": []Entry{entry}}, {"records": []*Entry{&entry}}, {"entry": entry}} {
				must(wire.Sent("a", rafttrace.To("b", message)))
			}
			must(wire.Applied("a", 1, entry.Operation))
			err = wire.Sent("a", rafttrace.To("b", fields{"lastEntry": Position{1, 2}}))
		}
		must(err)
	}
}
