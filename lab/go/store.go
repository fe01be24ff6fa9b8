// The state and helpers that your service builds on. You need not change this file.

package main

import (
	"fmt"
	"strconv"
	"strings"
)

type ClientRequest struct {
	Client string
	// A client counts its requests from 1. It sends the next one only after a reply. A retry has the same number.
	Number    int
	Operation string // "put" or "append"
	Key       string
	Value     string
}

type Store struct {
	Raft *Raft
	Data map[string]string // the value of each key
}

// Propose gives the request to OnClientCommand of your Raft.
func (s *Store) Propose(r ClientRequest) {
	s.Raft.OnClientCommand(fmt.Sprintf("%s %d %s %s %s", r.Client, r.Number, r.Operation, r.Key, r.Value))
}

// Execute changes Data. It returns the result for the client: the key's previous value, or "".
func (s *Store) Execute(request ClientRequest) string {
	previous := s.Data[request.Key]
	if request.Operation == "append" {
		s.Data[request.Key] += request.Value
	} else {
		s.Data[request.Key] = request.Value
	}
	return previous
}

// Reply may be called by any server. The reply is lost unless the client has asked this server.
func (s *Store) Reply(request ClientRequest, result string) {
	host := s.Raft.Node.serviceHost
	host.replies = append(host.replies, map[string]any{"client": request.Client, "number": request.Number, "result": result})
}

// parseClientRequest gives false for a command of the other stages.
func parseClientRequest(command string) (ClientRequest, bool) {
	words := strings.Split(command, " ")
	if len(words) != 5 || words[2] != "put" && words[2] != "append" {
		return ClientRequest{}, false
	}
	number, err := strconv.Atoi(words[1])
	return ClientRequest{words[0], number, words[2], words[3], words[4]}, err == nil
}

// serviceHost keeps the service and the string Machine of its Raft in step. That string has all
// commands that are not requests, and in a second line the service's snapshot.
type serviceHost struct {
	raft     *Raft
	service  *Service
	snapshot string
	replies  []map[string]any
}

// current gives the service. It is restored first if the Raft has loaded a snapshot.
func (h *serviceHost) current() *Service {
	_, snapshot, _ := strings.Cut(h.raft.Machine, "\n")
	if h.service == nil || snapshot != h.snapshot {
		h.service, h.snapshot = NewService(Store{h.raft, map[string]string{}}), snapshot
		if snapshot != "" {
			h.service.OnRestore(decode[ServiceSnapshot]([]byte(snapshot)))
		}
	}
	return h.service
}

func (h *serviceHost) apply(command string) {
	commands, _, _ := strings.Cut(h.raft.Machine, "\n")
	request, isRequest := parseClientRequest(command)
	if !isRequest {
		h.raft.Machine = commands + command + h.raft.Machine[len(commands):]
		return
	}
	h.current().OnApply(request)
	h.snapshot = string(encode(h.service.OnSnapshot()))
	h.raft.Machine = commands + "\n" + h.snapshot
}
