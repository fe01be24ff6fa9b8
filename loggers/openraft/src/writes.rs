//! Logs the writes of a chaos test, each after its flush and before openraft hears of it.

use crate::messages::{Supported, name_sets};
use crate::network::Node;
use openraft::EntryPayload;
use openraft::type_config::alias::SnapshotMetaOf;
use openraft::vote::{RaftLeaderId, RaftVote};
use raft_trace::{Stored, TraceHeader};

/// Give it to `ChaosTest::header`, if the test wraps both the log and the state machine. The check then sees the disks.
pub fn all_writes(header: TraceHeader) -> TraceHeader {
    header.stores(&["term", "vote", "entries", "snapshots"])
}

impl<C: Supported> Node<C> {
    pub(crate) fn log_vote(&self, vote: &C::Vote) {
        let (term, candidate) = (self.shared.cluster.find_term(vote), vote.leader_id().node_id().to_string());
        self.log_write(&[Stored::Term(term), Stored::Vote((term > 0).then_some(&candidate))]);
    }

    pub(crate) fn log_entries(&self, entries: &[C::Entry]) {
        let describe = |entry: &C::Entry| {
            let (index, term) = self.shared.cluster.locate(Some(&entry.log_id));
            let members = if let EntryPayload::Membership(members) = &entry.payload { Some(members) } else { None };
            (index, [term], members.map(|members| name_sets(members.get_joint_config())))
        };
        // The header of the trace stands for the entry of `initialize`.
        let named: Vec<_> = entries.iter().filter(|entry| entry.log_id.index > 0).map(describe).collect();
        let voters: Vec<_> = named.iter().map(|(.., sets)| sets.as_deref().map(borrow_sets)).collect();
        let changes = named.iter().zip(&voters).map(|((index, terms, _), sets)| match sets {
            Some(sets) => Stored::Voters { index: *index, term: terms[0], sets },
            None => Stored::Entries { first: *index, terms },
        });
        self.log_write(&changes.collect::<Vec<_>>());
    }

    pub(crate) fn log_snapshot(&self, meta: &SnapshotMetaOf<C>) {
        let (index, term) = self.shared.cluster.locate(meta.last_log_id.as_ref());
        let sets = name_sets(meta.last_membership.membership().get_joint_config());
        if index > 0 {
            self.log_write(&[Stored::Snapshot { index, term, sets: &borrow_sets(&sets) }]);
        }
    }
}

fn borrow_sets(sets: &[Vec<String>]) -> Vec<Vec<&str>> {
    sets.iter().map(|set| set.iter().map(String::as_str).collect()).collect()
}
