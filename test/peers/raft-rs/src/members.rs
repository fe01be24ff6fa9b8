//! Changes of the members. The entry's context holds the resulting members, for the trace.
use crate::{name, store::Store};
use protobuf::Message as _;
use raft::prelude::*;
use serde_json::{json, Value};

/// Proposes a simple or a joint change. In a joint phase it proposes the end of that phase.
pub fn change(node: &mut RawNode<Store>, voters: Vec<u64>, learners: Vec<u64>) {
    let now = node.raft.prs().conf().to_conf_state();
    let names = |ids: &[u64]| Value::from_iter((1..=7).filter(|id| ids.contains(id)).map(name));
    let mut change = ConfChangeV2::default();
    let mut result = json!({"voters": names(&now.voters), "learners": names(&[&now.learners[..], &now.learners_next].concat())});
    if now.voters_outgoing.is_empty() {
        for node_id in 1..=7 {
            let kind = |voters: &[u64], learners: &[u64]| match (voters.contains(&node_id), learners.contains(&node_id)) {
                (true, _) => ConfChangeType::AddNode,
                (_, true) => ConfChangeType::AddLearnerNode,
                _ => ConfChangeType::RemoveNode,
            };
            let change_type = kind(&voters, &learners);
            if change_type != kind(&now.voters, &now.learners) {
                change.changes.push(ConfChangeSingle { node_id, change_type, ..Default::default() });
            }
        }
        result = match change.changes.len() {
            0 => return,
            1 => json!({"voters": names(&voters), "learners": names(&learners)}),
            _ => {
                change.transition = ConfChangeTransition::Explicit;
                let learners: Vec<u64> = learners.into_iter().filter(|id| !now.voters.contains(id)).collect();
                json!({"voters": names(&now.voters), "newVoters": names(&voters), "learners": names(&learners)})
            }
        };
    }
    _ = node.propose_conf_change(result.to_string().into(), change);
}

/// The crate leaves it to the program to stop a leader that was removed. Such a leader would panic.
pub fn apply(node: &mut RawNode<Store>, entry: &Entry) {
    node.apply_conf_change(&ConfChangeV2::parse_from_bytes(&entry.data).unwrap()).unwrap();
    if node.raft.state == raft::StateRole::Leader && !node.raft.promotable() {
        node.raft.become_follower(node.raft.term, raft::INVALID_ID);
    }
}
