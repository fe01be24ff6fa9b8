//! Changes of the members. The entry's context holds the resulting members, for the trace.
use crate::{choices, flags, server::Server, show::name};
use protobuf::Message as _;
use raft::prelude::*;
use serde_json::{Value, json};
use std::{cell::RefCell, collections::HashMap};

// The members after each entry that leaves a joint configuration, by index and term.
thread_local!(static AFTER_LEAVING: RefCell<HashMap<(u64, u64), Value>> = RefCell::default());

pub fn begin_run() {
    AFTER_LEAVING.take();
}

fn names(ids: &[u64]) -> Value {
    Value::from_iter((1..=9).filter(|id| ids.contains(id)).map(name))
}

fn kind_of(id: u64, voters: &[u64], learners: &[u64]) -> ConfChangeType {
    match (voters.contains(&id), learners.contains(&id)) {
        (true, _) => ConfChangeType::AddNode,
        (_, true) => ConfChangeType::AddLearnerNode,
        _ => ConfChangeType::RemoveNode,
    }
}

impl Server {
    /// Proposes a simple or a joint change. In a joint phase it proposes the end of that phase.
    pub fn change(&mut self, voters: Vec<u64>, learners: Vec<u64>) {
        use ConfChangeTransition::*;
        let now = self.node.store().machine.members.clone();
        if !now.voters_outgoing.is_empty() {
            if !now.auto_leave {
                _ = self.node.propose_conf_change(vec![], ConfChangeV2::default());
            }
            return;
        }
        let mut changed = Vec::from_iter(
            (1..=9).filter(|&id| kind_of(id, &voters, &learners) != kind_of(id, &now.voters, &now.learners)),
        );
        if changed.is_empty() {
            changed.push(voters[0]); // An operator repeats a change that was already made.
        }
        let single = |&node_id: &u64| ConfChangeSingle {
            node_id,
            change_type: kind_of(node_id, &voters, &learners),
            ..Default::default()
        };
        let mut transition = self.choices.pick("transition", &[Auto, Auto, Implicit, Explicit]);
        // A server that is the only voter of both sets confirms no read until it leaves the joint phase.
        let is_alone = voters.len() == 1 && voters == now.voters;
        if is_alone && transition == Explicit && flags::avoids("single-voter-joint-read") {
            transition = Implicit;
        }
        let change = ConfChangeV2 { transition, changes: changed.iter().map(single).collect(), ..Default::default() };
        let is_simple = change.enter_joint().is_none();
        let result = if is_simple {
            json!({"voters": names(&voters), "learners": names(&learners)})
        } else {
            let learners = Vec::from_iter(learners.iter().copied().filter(|id| !now.voters.contains(id)));
            json!({"voters": names(&now.voters), "newVoters": names(&voters), "learners": names(&learners)})
        };
        if is_simple && self.choices.has(choices::OLD_STYLE_OF_CHANGE) {
            let ConfChangeSingle { node_id, change_type, .. } = change.changes[0];
            _ = self.node.propose_conf_change(
                result.to_string().into(),
                ConfChange { node_id, change_type, ..Default::default() },
            );
        } else {
            _ = self.node.propose_conf_change(result.to_string().into(), change);
        }
    }

    /// An entry that ends a joint phase is empty. Its leader sees it first, and has applied the joint configuration then.
    pub fn members_after(&self, entry: &Entry) -> Value {
        if !entry.context.is_empty() {
            return serde_json::from_slice(&entry.context).unwrap();
        }
        let joint = &self.node.store().machine.members;
        let left = || json!({"voters": names(&joint.voters), "learners": names(&[&joint.learners[..], &joint.learners_next].concat())});
        AFTER_LEAVING.with_borrow_mut(|known| known.entry((entry.index, entry.term)).or_insert_with(left).clone())
    }

    /// The crate leaves it to the program to stop a leader that was removed. Such a leader serves stale
    /// reads, and panics.
    pub fn apply_change(&mut self, entry: &Entry) {
        let node = &mut self.node;
        let members = match entry.entry_type {
            EntryType::EntryConfChange => node.apply_conf_change(&ConfChange::parse_from_bytes(&entry.data).unwrap()),
            _ => node.apply_conf_change(&ConfChangeV2::parse_from_bytes(&entry.data).unwrap()),
        };
        let mut members = members.unwrap();
        for ids in
            [&mut members.voters, &mut members.voters_outgoing, &mut members.learners, &mut members.learners_next]
        {
            ids.sort_unstable();
        }
        node.mut_store().machine.members = members;
        if node.raft.state == raft::StateRole::Leader && !node.raft.promotable() && flags::avoids("removed-leader") {
            node.raft.become_follower(node.raft.term, raft::INVALID_ID);
        }
    }
}
