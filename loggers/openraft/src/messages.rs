//! Translates openraft's messages into those of a wire trace.

use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, VoteRequest, VoteResponse};
use openraft::type_config::alias::*;
use openraft::vote::{RaftLeaderId, RaftVote, leader_id_adv, leader_id_std};
use openraft::{EntryPayload, Membership, NodeId, RaftTypeConfig};
use raft_trace::{Content, Entry};
use std::collections::BTreeSet;
use std::sync::OnceLock;

type Members<C> = Membership<NodeIdOf<C>, NodeOf<C>>;
type DefaultEntry<C> = openraft::Entry<CommittedLeaderIdOf<C>, EntryPayload<<C as RaftTypeConfig>::D, Members<C>>>;

/// A type configuration with openraft's own entries, memberships and leader ids, whose commands can be cloned.
pub trait Supported:
    RaftTypeConfig<D: Clone, LeaderId: NumberedLeader, Entry = DefaultEntry<Self>, Membership = Members<Self>>
{
}

impl<C: RaftTypeConfig<D: Clone, LeaderId: NumberedLeader, Entry = DefaultEntry<C>, Membership = Members<C>>> Supported
    for C
{
}

/// A leader id that can be written as a term with at most one leader.
pub trait NumberedLeader: RaftLeaderId {
    /// Keeps the order of leaders. `servers` is sorted.
    fn to_term(leader: &Self::Committed, servers: &[Self::NodeId]) -> u64;
}

impl<Id: NodeId> NumberedLeader for leader_id_std::LeaderId<u64, Id> {
    fn to_term(leader: &Self::Committed, _: &[Id]) -> u64 {
        leader.term
    }
}

impl<Id: NodeId> NumberedLeader for leader_id_adv::LeaderId<u64, Id> {
    fn to_term(leader: &Self, servers: &[Id]) -> u64 {
        match leader.term {
            0 => 0,
            term => term * servers.len() as u64 + servers.partition_point(|id| *id < leader.node_id) as u64,
        }
    }
}

/// A message without its two ends.
pub(crate) struct Body {
    pub term: u64,
    pub content: Content,
    pub is_pre_vote: bool,
    /// The position of each entry that changes the members, and its voter sets.
    pub changes: Vec<(usize, Vec<Vec<String>>)>,
    /// The voter sets of a snapshot.
    pub snapshot_voters: Option<Vec<Vec<String>>>,
}

/// What the test has said about its cluster.
pub(crate) struct Cluster<C: Supported> {
    pub servers: Vec<C::NodeId>,
    pub first_voters: BTreeSet<C::NodeId>,
    pub do_voters_change: bool,
    pub describe_command: fn(&C::D) -> String,
    /// The first reason why the trace can get no verdict. A panic in one of openraft's tasks could go unseen.
    pub problem: OnceLock<String>,
}

impl<C: Supported> Cluster<C> {
    pub fn find_server(&self, id: &C::NodeId) -> usize {
        self.servers.binary_search(id).unwrap_or_else(|_| {
            let problem =
                format!("the server {id} is unknown: give the Network all servers, also those that join later");
            panic!("{}", self.problem.get_or_init(|| problem))
        })
    }

    pub fn translate_append(&self, request: &AppendEntriesRequest<C>) -> Body {
        let (mut entries, mut changes) = (vec![], vec![]);
        for entry in &request.entries {
            let index = entry.log_id.index;
            if let EntryPayload::Membership(members) = &entry.payload {
                let sets = members.get_joint_config();
                self.compare_voters(index, sets);
                // The entry of `initialize` has no leader. The header of the trace stands for it.
                if index == 0 {
                    continue;
                }
                changes.push((entries.len(), name_sets(sets)));
            }
            entries.push(Entry { term: self.locate(Some(&entry.log_id)).1, command: self.translate_command(entry) });
        }
        let (prev_log_index, prev_log_term) = self.locate(request.prev_log_id.as_ref());
        let (leader_commit, _) = self.locate(request.leader_commit.as_ref());
        let content = Content::AppendEntriesRequest { prev_log_index, prev_log_term, entries, leader_commit };
        Body { changes, ..self.make_body(&request.vote, content) }
    }

    pub fn translate_append_reply(&self, asked: &C::Vote, reply: &AppendResult<C>) -> Body {
        let vote = if let Err(AppendError::HigherVote(vote)) = reply { vote } else { asked };
        let match_index = reply.as_ref().ok().map(|last| self.locate(last.as_ref()).0);
        self.make_body(vote, Content::AppendEntriesResponse { success: reply.is_ok(), match_index })
    }

    pub fn translate_vote(&self, request: &VoteRequest<C>) -> Body {
        let (last_log_index, last_log_term) = self.locate(request.last_log_id.as_ref());
        self.make_body(&request.vote, Content::RequestVoteRequest { last_log_index, last_log_term })
    }

    pub fn translate_vote_reply(&self, reply: &VoteResponse<C>) -> Body {
        self.make_body(&reply.vote, Content::RequestVoteResponse { vote_granted: reply.vote_granted })
    }

    pub fn translate_snapshot(&self, vote: &C::Vote, last: Option<&LogIdOf<C>>, members: &Members<C>) -> Body {
        let (last_included_index, last_included_term) = self.locate(last);
        let content = Content::InstallSnapshotRequest { last_included_index, last_included_term };
        Body { snapshot_voters: Some(name_sets(members.get_joint_config())), ..self.make_body(vote, content) }
    }

    /// A reply with the leader's own vote acknowledges the whole snapshot.
    pub fn translate_snapshot_reply(&self, asked: &C::Vote, last: Option<&LogIdOf<C>>, replied: &C::Vote) -> Body {
        let success = replied == asked;
        self.make_body(
            replied,
            Content::AppendEntriesResponse { success, match_index: success.then(|| self.locate(last).0) },
        )
    }

    pub fn translate_command(&self, entry: &C::Entry) -> Option<String> {
        match &entry.payload {
            EntryPayload::Normal(command) => Some((self.describe_command)(command)),
            EntryPayload::Blank | EntryPayload::Membership(_) => None,
        }
    }

    /// With wrong voters in the header, the check would accuse a correct Raft.
    fn compare_voters(&self, index: u64, sets: &[BTreeSet<C::NodeId>]) {
        let first = &self.first_voters;
        if (index == 0 || !self.do_voters_change) && sets.iter().any(|set| set != first) {
            let advice = "use Network::with_changing_voters, and give it the voters of `initialize`";
            self.problem.get_or_init(|| format!("entry {index} has the voters {sets:?}, not {first:?}: {advice}"));
        }
    }

    fn make_body(&self, vote: &C::Vote, content: Content) -> Body {
        Body { term: self.find_term(vote), content, is_pre_vote: false, changes: vec![], snapshot_voters: None }
    }

    pub fn find_term(&self, vote: &C::Vote) -> u64 {
        C::LeaderId::to_term(&vote.leader_id().to_committed(), &self.servers)
    }

    /// The index and the term of an entry.
    pub fn locate(&self, entry: Option<&LogIdOf<C>>) -> (u64, u64) {
        entry
            .filter(|id| id.index > 0)
            .map_or((0, 0), |id| (id.index, C::LeaderId::to_term(&id.leader_id, &self.servers)))
    }
}

pub(crate) fn name_sets(sets: &[BTreeSet<impl ToString>]) -> Vec<Vec<String>> {
    sets.iter().map(|set| set.iter().map(ToString::to_string).collect()).collect()
}
