//! A replaced leader wakes from a backoff, and sends its new log in its old term.
//! Server 1 is real, and the test plays the other two. Time is virtual, and no socket is opened.
#![cfg(test)]
mod store;

use openraft::error::{InstallSnapshotError, RPCError, RaftError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::*;
use openraft::*;
use std::collections::BTreeSet;
use std::io::Cursor;
use std::sync::{Arc, Mutex};
use tokio::time::{Duration, sleep};

declare_raft_types!(pub Types: R = (), Node = EmptyNode);
type Reply<T, E = error::Infallible> = Result<T, RPCError<u64, EmptyNode, RaftError<u64, E>>>;

/// Peers that vote in term 1, and get no entries. It records the terms of each request and its entries.
#[derive(Clone, Default)]
struct Peers(Arc<Mutex<Vec<(u64, u64)>>>);

impl RaftNetworkFactory<Types> for Peers {
    type Network = Self;
    async fn new_client(&mut self, _: u64, _: &EmptyNode) -> Self {
        self.clone()
    }
}

impl RaftNetwork<Types> for Peers {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Reply<AppendEntriesResponse<u64>> {
        let terms = request.entries.iter().map(|entry| (request.vote.leader_id.term, entry.log_id.leader_id.term));
        self.0.lock().unwrap().extend(terms);
        Err(Unreachable::new(&std::io::Error::other("cut off")).into())
    }
    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Reply<VoteResponse<u64>> {
        Ok(VoteResponse { vote: request.vote, vote_granted: request.vote.leader_id.term == 1, last_log_id: None })
    }
    async fn install_snapshot(
        &mut self,
        _: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Reply<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        unreachable!("the log is too short for a snapshot")
    }
}

async fn run(replaces_entry: bool) {
    let (peers, store) = (Peers::default(), store::Store::default());
    let raft = Raft::new(1, Arc::new(Config::default()), peers.clone(), store.clone(), store).await.unwrap();
    raft.initialize(BTreeSet::from([1, 2, 3])).await.unwrap();
    sleep(Duration::from_millis(400)).await;
    assert!(peers.0.lock().unwrap().contains(&(1, 1)), "server 1 did not lead term 1");

    let entry = Entry { log_id: LogId::new(CommittedLeaderId::new(2, 2), 1), payload: EntryPayload::Blank };
    let request = AppendEntriesRequest {
        vote: Vote::new_committed(2, 2),
        prev_log_id: Some(LogId::default()),
        entries: if replaces_entry { vec![entry] } else { vec![] },
        leader_commit: None,
    };
    assert!(raft.append_entries(request).await.unwrap().is_success());
    sleep(Duration::from_millis(200)).await;
    assert!(!peers.0.lock().unwrap().contains(&(1, 2)), "BROKEN RULE: a request of term 1 has an entry of term 2");
}

#[tokio::test(start_paused = true)]
async fn old_term() {
    run(true).await
}

#[tokio::test(start_paused = true)]
async fn control_log_stays() {
    run(false).await
}
