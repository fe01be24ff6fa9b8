package main

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/confchange"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// Changes of the members. raft goes by a configuration once the host has applied its entry,
// and the header of the trace says so.

// traceConfiguration is who takes part, as a trace has it.
type traceConfiguration struct {
	Voters    []string `json:"voters"`
	NewVoters []string `json:"newVoters"`
	Learners  []string `json:"learners"`
}

// toTraceConfiguration: while two sets of voters rule together, raft calls the old one
// outgoing. Voters that are to be learners afterwards are both in the trace.
func toTraceConfiguration(state *pb.ConfState) *traceConfiguration {
	c := &traceConfiguration{Voters: serverNames(state.Voters), NewVoters: []string{}}
	if len(state.VotersOutgoing) > 0 {
		c.Voters, c.NewVoters = serverNames(state.VotersOutgoing), c.Voters
	}
	c.Learners = serverNames(slices.Concat(state.Learners, state.LearnersNext))
	return c
}

func serverNames(ids []uint64) []string {
	names := []string{}
	for _, id := range ids {
		names = append(names, serverName(id))
	}
	slices.Sort(names)
	return names
}

// changed is the configuration that a change makes of another, by raft's own rules.
func changed(state *pb.ConfState, change pb.ConfChangeV2) (*pb.ConfState, error) {
	changer := confchange.Changer{Tracker: tracker.MakeProgressTracker(1, 0), LastIndex: 1}
	config, progress, err := confchange.Restore(changer, *state)
	if err != nil {
		return nil, err
	}
	changer.Tracker.Config, changer.Tracker.Progress = config, progress
	if change.LeaveJoint() {
		config, progress, err = changer.LeaveJoint()
	} else if autoLeave, joint := change.EnterJoint(); joint {
		config, progress, err = changer.EnterJoint(autoLeave, change.Changes...)
	} else {
		config, progress, err = changer.Simple(change.Changes...)
	}
	if err != nil {
		return nil, err
	}
	changer.Tracker.Config, changer.Tracker.Progress = config, progress
	next := changer.Tracker.ConfState()
	return &next, nil
}

// changeOf is the change that an entry holds; nil for any other entry.
func changeOf(entry *pb.Entry) (*pb.ConfChangeV2, error) {
	if entry.Type != pb.EntryConfChangeV2 && entry.Type != pb.EntryConfChange {
		return nil, nil
	}
	if entry.Type == pb.EntryConfChange {
		old := pb.ConfChange{}
		err := old.Unmarshal(entry.Data)
		change := old.AsV2()
		return &change, err
	}
	change := pb.ConfChangeV2{}
	err := change.Unmarshal(entry.Data)
	return &change, err
}

// changeMembers asks a leader for other members. It never asks for a change on which raft would
// panic when it is applied: a host must prevent that. A rejected change becomes an empty entry.
func (c *cluster) changeMembers() error {
	c.after(c.random.between(1, 2*c.dials.changeEvery), c.changeMembers)
	s := c.someServer()
	if s == nil || s.node.BasicStatus().RaftState != raft.StateLeader {
		return nil
	}
	change := c.someChange(s)
	if _, err := changed(s.members, change); err != nil {
		return nil
	}
	c.changes++
	change.Context = fmt.Appendf(nil, "change %d", c.changes)
	c.count("change asked for")
	return s.call(func() error { return s.node.ProposeConfChange(change) })
}

func (c *cluster) someChange(s *server) pb.ConfChangeV2 {
	if len(s.members.VotersOutgoing) > 0 {
		// It ends the joint phase, which raft was not asked to end by itself.
		return pb.ConfChangeV2{}
	}
	change := pb.ConfChangeV2{Transition: pick(c.random,
		pb.ConfChangeTransitionAuto, pb.ConfChangeTransitionJointImplicit, pb.ConfChangeTransitionJointExplicit)}
	for range pick(c.random, 1, 1, 2, 3) {
		change.Changes = append(change.Changes, pb.ConfChangeSingle{
			Type:   pick(c.random, pb.ConfChangeAddNode, pb.ConfChangeAddNode, pb.ConfChangeAddLearnerNode, pb.ConfChangeRemoveNode),
			NodeID: uint64(c.random.between(1, len(c.servers))),
		})
	}
	return change
}

// applyChanges gives the node the changes among the entries that the host has applied.
func (s *server) applyChanges(entries []pb.Entry) error {
	for i := range entries {
		change, err := changeOf(&entries[i])
		if err != nil {
			return err
		}
		if change != nil {
			s.members = s.node.ApplyConfChange(change)
			s.cluster.count("change applied")
		}
	}
	return nil
}
